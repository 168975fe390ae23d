package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.effects.BodyDeletedDecoder;
import io.epona.broker.settings.DestinationProperties;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BranchVerb;
import io.epona.testing.AlsoExtended;
import io.epona.testing.Extended;
import io.epona.testing.Full;
import io.epona.testing.SeedTests;
import io.epona.testing.driver.BrokerDriver;
import io.epona.testing.driver.BrokerResponse;
import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ClientDriver;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.scenario.ModelTestRunner;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * The model-based test: random operations on the real core and the real journal over a simulated disk, checked after
 * each one against the reference model and by the broker's audit.
 *
 * <p>{@code -Depona.seed=n} runs one seed, {@code -Depona.minutes=n} fresh ones for so long.
 */
class CoreSimulationTest {
    /** {@link CoreSimulationMoreSeedsTest} runs some more. */
    static final int SEED_COUNT = 200;

    static final int OPERATIONS = 300;
    static final int SHRINK_TRIALS = 150;
    private static final Pattern FRAME = Pattern.compile("<sbe:message name=\"(\\w+)\" id=\"(\\d+)\"");

    /**
     * The parts of a message, and the rejection of claimed deliveries, which {@code ResumeSimulationTest} and others
     * cover. Fragments end in the transport and never reach the core; {@code ClientBrokerSimulationTest} and
     * {@code FragmentTest} cover them. The model has one broker, so the frames of shards are left to
     * {@code ClientBrokerSimulationTest} and {@code FuzzingClientsTest}. So are those of the acknowledgement timeout,
     * which the real client applies, those of a send rate quota, and the search for a leader.
     */
    private static final Set<String> NOT_ON_THE_WIRE = Set.of(
            "Message",
            "Values",
            "HeldRefused",
            "CheckAckTimeout",
            "SuspendConsumer",
            "Recall",
            "ReportDemand",
            "RequestIsolation",
            "IsolationGranted",
            "KeepGroup",
            "StartFetch",
            "TimeOutDeliveries",
            "BranchPreparing",
            "CheckBranchAges",
            "BranchAge",
            "SendRateLimit",
            "ClientGone",
            "QueryLeadership",
            "Leadership",
            "Fragment",
            "FragmentsGranted",
            "FragmentsReceived",
            "ShardMapChanged",
            "ShardMapApplied",
            "SetShardMap",
            "SetShardTask",
            "ReconcileShard",
            "TakeCut",
            "CutTaken",
            "CutToken",
            "ShardsPromoted",
            "ResolveBranch",
            "ShareUse",
            "ResolveHold",
            "TakeBacklog",
            "BacklogTaken",
            "PutBacklog",
            "BacklogPut",
            "BacklogTransfer",
            "EndBackupHold",
            "CreateSubscription");

    private final WireCoverage coverage = new WireCoverage();
    private final ModelTestRunner check = new ModelTestRunner(
            setup -> new SimulationDriver(setup, coverage),
            EnumSet.allOf(ModelTestFeature.class),
            OPERATIONS,
            SHRINK_TRIALS);

    @TestFactory
    @AlsoExtended
    Stream<DynamicTest> shouldDoWhatTheModelPredictsWithEveryRequestAndProperty() {
        return SeedTests.withCoverage(check.seedTests(5, SEED_COUNT), this::assertCoverage);
    }

    private void assertCoverage() throws IOException {
        assertEquals(List.of(), unusedFrames(), "add an operation that uses them");
        assertEquals(propertyKeys(), coverage.properties, "add them to RandomDestinationProperties");
        assertEquals(EnumSet.complementOf(EnumSet.of(BranchVerb.NULL_VAL)), coverage.verbs);
        assertNotEquals(0, coverage.compressedCount, "no compressed message was delivered");
        assertEquals(Set.of(false, true), coverage.batchRecords, "batches must be both added and relocated");
        assertEquals(Set.of(false, true), coverage.selectiveBatchRecords, "so must those with selections");
        assertTrue(coverage.hasLimitWithinBatch, "no batch reached the limit of its destination");
        assertTrue(coverage.hasFineNumbers, "no broker changed to fine message numbers");
        assertTrue(coverage.recordTypes.contains(BodyDeletedDecoder.TEMPLATE_ID), "no external body was deleted");
        assertTrue(coverage.isCompactedWhileServing, "no sparse chunk was compacted");
        assertTrue(coverage.isCompactedInRecovery, "no sparse chunk was compacted during recovery");
        assertTrue(coverage.isPagedOutAfterRecovery, "no recovery left a chunk on disk");
        assertTrue(coverage.isPagedIn, "no chunk was paged in");
        assertTrue(coverage.hasSortedBacklog, "no scattered backlog was sorted");
        assertTrue(coverage.hasKeyIndex, "no queue indexed its messages for selectors");
    }

    private List<String> unusedFrames() throws IOException {
        try (InputStream schema = Protocol.class.getResourceAsStream("/sbe/epona-wire.xml")) {
            return FRAME.matcher(new String(schema.readAllBytes(), StandardCharsets.UTF_8))
                    .results()
                    .filter(frame -> !coverage.templates.contains(Integer.parseInt(frame.group(2))))
                    .map(frame -> frame.group(1))
                    .filter(name -> !NOT_ON_THE_WIRE.contains(name))
                    .toList();
        }
    }

    /** The broker lists all valid keys when it rejects one. */
    private static Set<String> propertyKeys() {
        String rejection = assertThrows(
                        IllegalArgumentException.class, () -> DestinationProperties.NONE.with(Map.of("none", "")))
                .getMessage();
        return new TreeSet<>(List.of(rejection.replaceAll(".*allowed=", "").split(",")));
    }

    @Test
    @Full
    void shouldCountTheAgeOfADelayedMessageFromItsDueTimeAfterACrash() {
        check.run(911_409);
    }

    @Test
    @Full
    void shouldKeepAPurgeThatWasSyncedInTheBackground() {
        check.run(1_069_099_093_581_767_100L);
    }

    @Test
    @Full
    void shouldDrainADelayedMessageAfterTheClockWasSetBack() {
        check.run(4_129_942_914_651_723_856L);
    }

    @Test
    @Full
    void shouldBoundTheLogAfterARetentionLimitWasRaised() {
        check.run(911_264);
    }

    @Test
    @Full
    void shouldAllowADeliveryBeforeAPostponedScheduleReplacesItsValue() {
        check.run(7_000_006_207L);
    }

    @Test
    @Full
    void shouldNotRouteAPostponedScheduleAgainWhileItWaits() {
        check.run(9_100_005_633L);
        check.run(9_100_009_308L);
    }

    @Test
    @Full
    void shouldAcceptASendBelowTheLimitWhileMemoryIsExhaustedAndCountsAreInexact() {
        check.run(9_200_000_883L);
    }

    @Test
    @Full
    void shouldAllowPassingAGroupBetweenTheEndAndTheCommitOfABranch() {
        check.run(563_334_500_086L);
    }

    @Test
    @Full
    void shouldReplayScheduledMessagesThatArrivedWhileNumbersWereAheadOfTheClock() {
        check.run(35_239_890_053L);
    }

    @Test
    @Extended
    void shouldRepeatATrialExactlyFromItsSeed() {
        for (long seed = 1; seed <= 5; seed++) {
            assertEquals(check.trace(seed), check.trace(seed), "seed=" + seed);
        }
    }

    @Test
    @Extended
    void shouldShrinkALostMessageToAFewOperations() {
        ModelTestRunner lossy = new ModelTestRunner(
                this::lossyDriver, Set.of(ModelTestFeature.VIRTUAL_TIME), OPERATIONS, SHRINK_TRIALS);

        String failure = assertThrows(AssertionError.class, () -> lossy.run(1)).getMessage();

        assertTrue(failure.startsWith("rerun with -Depona.seed=1\n"), failure);
        assertTrue(failure.lines().count() < 10, failure);
    }

    /** Its clients confirm long bursts of messages without sending them. */
    private BrokerDriver lossyDriver(BrokerSetup setup) {
        BrokerDriver real = new SimulationDriver(setup, coverage);
        ClientDriver clients = proxy(
                ClientDriver.class,
                (_, method, arguments) -> "send".equals(method.getName())
                                && arguments[1] instanceof List<?> messages
                                && messages.size() > 6
                        ? Collections.nCopies(messages.size(), BrokerResponse.ACCEPTED)
                        : method.invoke(real.clients(), arguments));
        return proxy(
                BrokerDriver.class,
                (_, method, arguments) ->
                        "clients".equals(method.getName()) ? clients : method.invoke(real, arguments));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
