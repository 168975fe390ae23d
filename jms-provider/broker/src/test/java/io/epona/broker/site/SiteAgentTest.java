package io.epona.broker.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.recovery.BrokerRecovery;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.broker.settings.SiteSettings;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.broker.storage.effect.GeneratedMessageEncoder;
import io.epona.broker.storage.effect.GeneratedMessageEncoder.MessageContent;
import io.epona.broker.storage.effect.HistoryRecordEncoder;
import io.epona.broker.storage.effect.LargeTransactionRecordEncoder;
import io.epona.broker.storage.effect.LargeTransactionRecordEncoder.PendingFields;
import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteStore;
import io.epona.broker.users.Users;
import io.epona.journal.DurabilityLevel;
import io.epona.journal.DurabilityListener;
import io.epona.journal.Journal;
import io.epona.journal.JournalConfig;
import io.epona.journal.JournalOpenException;
import io.epona.journal.SegmentJournal;
import io.epona.protocol.Durability;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Agents on real journals. The test writes the effects of a core, so that it can look at the recovered state. */
class SiteAgentTest {
    private static final int SEGMENT_LENGTH = 64 * 1024;
    private static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);
    private static final CoreSettings SETTINGS = new CoreSettings(
            Limits.defaults(),
            CoreSettings.DEFAULT_GRACE_MS,
            true,
            Durability.FSYNC,
            DestinationSettings.DEFAULT,
            Users.none(),
            CoreSettings.XaSettings.DEFAULT);

    @TempDir
    Path directory;

    private final List<Journal> journals = new ArrayList<>();
    private long nowMs = 1_800_000_000_000L;
    private long nowNs;
    private long stepNs;
    private long lastId;
    private Site east;
    private Site west;

    private final class Site implements DurabilityListener {
        private final BrokerState state = BrokerState.empty(
                SETTINGS,
                new DestinationPolicyResolver(DestinationSettings.DEFAULT),
                new DeadlineHeap<>(),
                _ -> {},
                () -> nowMs);
        private final BrokerRecovery recovery = new BrokerRecovery(state);
        private final Journal journal;
        private final SiteAgent agent;
        private boolean isRecovered;

        Site(String name) throws JournalOpenException {
            this(name, false);
        }

        Site(String name, boolean startsAsStandby) throws JournalOpenException {
            journal = SegmentJournal.open(
                    JournalConfig.builder(directory.resolve(name))
                            .segmentLength(SEGMENT_LENGTH)
                            .build(),
                    recovery,
                    this);
            journals.add(journal);
            agent = new SiteAgent(
                    new SiteSettings(startsAsStandby, Long.MAX_VALUE, 0),
                    journal,
                    state.shards(),
                    state.effects(),
                    state.branches(),
                    state.history(),
                    state.site(),
                    recovery,
                    () -> EffectsSchemaVersions.SUPPORTED,
                    () -> nowMs,
                    SiteAgentTest.this::readClock,
                    () -> ++lastId);
        }

        void finishRecovery() {
            isRecovered = true;
            recovery.finish(nowMs);
            state.open(journal);
            state.versions().activate(EffectsSchemaVersions.SUPPORTED, state.effects());
        }

        void turn() throws JournalOpenException {
            nowNs += TimeUnit.MILLISECONDS.toNanos(50);
            agent.tick();
            if (agent.phase() == SitePhase.SERVING) {
                if (!isRecovered) {
                    finishRecovery();
                }
                agent.beforeCycle();
                journal.flush(DurabilityLevel.FSYNC);
            }
        }

        void ask(Site other) {
            agent.onResponse(other.agent.onRequest(agent.nextRequest()));
        }

        boolean is(SiteRole role) {
            return agent.status().role() == role;
        }

        @Override
        public void onDurable(long position) {
            // The test polls.
        }

        @Override
        public void onFailed(Throwable cause) {
            throw new AssertionError(cause);
        }
    }

    private long readClock() {
        nowNs += stepNs;
        return nowNs;
    }

    @BeforeEach
    void bootstrapStandby() throws JournalOpenException {
        east = new Site("east");
        west = new Site("west", true);
        runUntil(() -> west.is(SiteRole.STANDBY), east, west);
    }

    @AfterEach
    void closeJournals() {
        journals.forEach(Journal::close);
    }

    private static void runUntil(BooleanSupplier condition, Site... sites) throws JournalOpenException {
        long deadlineNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadlineNs < 0, () -> "timed out: " + sites[0].agent.status());
            for (int i = 0; i < sites.length; i++) {
                if (sites.length > 1) {
                    sites[i].ask(sites[1 - i]);
                }
                sites[i].turn();
            }
        }
    }

    private void catchUp() throws JournalOpenException {
        east.turn();
        runUntil(() -> west.agent.status().mark().equals(east.agent.status().mark()), east, west);
    }

    @Test
    void shouldServeARestoredJournalOnlyByForceAndWithoutAPrimary() throws Exception {
        Site backup = new Site("restored");
        backup.finishRecovery();
        SiteStore.override(east.state.siteState().restored(), backup.journal);
        backup.journal.close();
        Site restored = new Site("restored");
        restored.agent.onUnreachable(LinkFailure.silence("down"));
        assertWaits(restored, "cause=down");
        restored.ask(east);
        assertWaits(restored, "otherRole=primary");
        assertThrows(RequestRejectedException.class, restored.agent::promote);
        restored.ask(west);
        assertWaits(restored, "otherRole=standby");

        restored.agent.promote();

        runUntil(() -> restored.is(SiteRole.PRIMARY), restored);
    }

    @Test
    void shouldShipToAStandbyThatCannotBeDialedAndFetchesRarely() throws JournalOpenException {
        catchUp();
        east.agent.onUnreachable(LinkFailure.silence("down"));
        east.state.effects().numbersGiven(1, 0);
        east.turn();
        long wanted = east.state.site().lastMark().sequence();

        for (int fetch = 0; fetch < 4; fetch++) {
            for (int turn = 0; turn < 12; turn++) {
                east.turn();
            }
            runUntil(() -> east.journal.syncedPosition() >= east.journal.appendPosition(), east);
            west.ask(east);
            west.turn();
        }

        assertTrue(west.state.site().lastMark().sequence() >= wanted);
    }

    private static void assertWaits(Site site, String reason) throws JournalOpenException {
        site.turn();
        assertEquals(SitePhase.WAITING, site.agent.phase());
        String message = site.agent.status().problem().message();
        assertTrue(message.contains(reason), message);
    }

    @Test
    void shouldKeepAnEmptiedSiteWaitingUntilItFindsThePrimary() throws JournalOpenException {
        Site emptied = new Site("emptied");
        emptied.agent.onUnreachable(LinkFailure.silence("down"));
        assertWaits(emptied, "has no role");
        emptied.ask(new Site("other"));
        assertWaits(emptied, "not a standby yet");
        Site bootstrappedElsewhere = new Site("seeding", true);
        runUntil(() -> bootstrappedElsewhere.is(SiteRole.SEEDING), bootstrappedElsewhere);
        emptied.ask(bootstrappedElsewhere);
        assertWaits(emptied, "otherRole=seeding");

        runUntil(() -> emptied.is(SiteRole.STANDBY), emptied, east);
    }

    @Test
    void shouldServeAnOldSnapshotOnlyWithoutTheStandby() throws Exception {
        east.journal.close();
        try (Stream<Path> files = Files.list(directory.resolve("east"))) {
            Path copy = Files.createDirectory(directory.resolve("snapshot"));
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
        east = new Site("east");
        runUntil(() -> east.isRecovered, east, west);
        east.state.effects().numbersGiven(1, 0);
        catchUp();
        Site snapshot = new Site("snapshot");

        snapshot.ask(west);

        String message =
                assertThrows(JournalOpenException.class, snapshot::turn).getMessage();
        assertTrue(message.contains("promote the standby, or stop it"), message);
        snapshot.journal.close();
        nowMs += HOUR_MS;
        Site alone = new Site("snapshot");
        alone.agent.onUnreachable(LinkFailure.silence("down"));
        alone.turn();
        assertEquals(SitePhase.SERVING, alone.agent.phase());

        alone.journal.close();
        Site served = new Site("snapshot");
        served.ask(west);
        assertTrue(served.agent.status().mark().sequence()
                < west.agent.status().mark().sequence());
        served.turn();
        assertEquals(SitePhase.SERVING, served.agent.phase());
    }

    @Test
    void shouldSealOnlyAfterTheEventLoopHasExitedAndFailIfItNeverDoes() throws Exception {
        catchUp();
        east.ask(west);
        east.agent.switchOver();
        try (SiteAgentRunner runner = new SiteAgentRunner(east.agent)) {
            String message = assertThrows(JournalOpenException.class, () -> runner.finish(_ -> false))
                    .getMessage();
            assertTrue(message.contains("the event loop has not stopped"), message);
            assertEquals(SitePhase.STOPPING, east.agent.phase());

            // The standby is silent, so the seal times out.
            stepNs = TimeUnit.MINUTES.toNanos(1);
            runner.finish(timeoutMs -> timeoutMs > TimeUnit.MINUTES.toMillis(1));
            assertEquals(SitePhase.RESTART, east.agent.phase());
        }
    }

    @Test
    void shouldAnswerAFetchThatIsStillParkedWhenTheCoreStops() throws Exception {
        catchUp();
        east.journal.close();
        east = new Site("east");
        runUntil(() -> east.isRecovered, east, west);
        SiteRequest fromStart =
                new SiteRequest(west.agent.status(), Optional.of(new SiteRequest.Fetch(MarkId.NONE, LogOffset.NONE)));
        // The event loop stops before it learns that the read has ended.
        east.agent.attach((_, _) -> {});
        BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
        try (SiteAgentRunner runner = new SiteAgentRunner(east.agent)) {
            runner.serveOn(loopOf(tasks), () -> {});
            FutureTask<Optional<SiteResponse>> response = new FutureTask<>(() -> {
                try {
                    return runner.call(agent -> agent.onRequest(fromStart));
                } finally {
                    runner.abort();
                }
            });
            new Thread(response).start();
            tasks.remove().run();
            tasks.poll(10, TimeUnit.SECONDS).run();
            assertFalse(response.isDone());

            east.agent.seal();
            runner.finish(_ -> true);

            assertTrue(response.get(10, TimeUnit.SECONDS)
                            .orElseThrow()
                            .chunk()
                            .orElseThrow()
                            .length()
                    > 0);
        }
    }

    private static BrokerEventLoop loopOf(BlockingQueue<Runnable> tasks) {
        return new BrokerEventLoop() {
            @Override
            public Timer schedule(long delayMs, Runnable task) {
                tasks.add(task);
                return () -> tasks.remove(task);
            }

            @Override
            public void requestCycle() {
                // No core runs.
            }
        };
    }

    @Test
    void shouldFenceAReturningPrimaryBeforeItServesBesideItsReplacement() throws Exception {
        east.journal.close();
        Site replacement = forceNewDeployment();
        east = new Site("east");
        east.ask(replacement);
        assertWaits(east, "another deployment");
        nowNs += TimeUnit.MINUTES.toNanos(1);
        east.agent.onUnreachable(LinkFailure.silence("down"));
        assertWaits(east, "cause=down");

        runUntil(() -> east.is(SiteRole.FENCED), east, replacement);

        assertFalse(east.isRecovered);
        assertEquals(SitePhase.SERVING, replacement.agent.phase());
        assertTrue(east.agent.status().problem().message().contains("epona journal export"));
        east.agent.reseed();
        assertEquals(SitePhase.RESEED, east.agent.phase());
    }

    private Site forceNewDeployment() throws Exception {
        nowMs += HOUR_MS;
        Site site = new Site("forced");
        site.agent.promote();
        runUntil(() -> site.is(SiteRole.PRIMARY), site);
        nowNs += TimeUnit.MINUTES.toNanos(1);
        return site;
    }

    @Test
    void shouldLetTheLastForcedPromotionWinBetweenTwoDeployments() throws Exception {
        Site replacement = forceNewDeployment();
        runUntil(() -> east.agent.phase() == SitePhase.STOPPING, east, replacement);
        east.journal.close();
        east = new Site("east");
        east.ask(replacement);
        replacement.ask(east);
        assertThrows(RequestRejectedException.class, east.agent::promote);
        nowNs += TimeUnit.MINUTES.toNanos(1);
        nowMs -= HOUR_MS;

        east.agent.promote();

        runUntil(() -> replacement.is(SiteRole.FENCED) && east.isRecovered, east, replacement);
        assertEquals(SitePhase.SERVING, east.agent.phase());
    }

    @Test
    void shouldNeitherFenceNorDelayAPrimaryThatAnotherDeploymentNamesByMistake() throws Exception {
        Site unrelated = forceNewDeployment();
        east.journal.close();
        east = new Site("east");
        east.agent.onUnreachable(LinkFailure.silence("down"));
        unrelated.ask(east);
        east.turn();
        east.ask(west);
        unrelated.ask(east);

        assertEquals(SitePhase.SERVING, east.agent.phase());
        assertEquals(SitePhase.SERVING, unrelated.agent.phase());
    }

    @Test
    void shouldNotFenceAPrimaryThatNamesAnotherDeploymentByMistake() throws Exception {
        Site unrelated = forceNewDeployment();
        east.ask(unrelated);
        west.ask(east);
        east.ask(unrelated);

        assertEquals(SitePhase.SERVING, east.agent.phase());
        assertEquals(SitePhase.SERVING, unrelated.agent.phase());
    }

    @Test
    void shouldEndTheHoldsOnlyAtTheFirstStartAfterAPromotionWhateverTheClock() throws Exception {
        assertNewlyForcedUntilItServes(west, HOUR_MS);

        east.state.effects().numbersGiven(1, 0);
        east.turn();
        east.journal.close();
        east = new Site("east");
        runUntil(() -> east.is(SiteRole.FENCED), east, west);
        assertNewlyForcedUntilItServes(east, -HOUR_MS);
    }

    private void assertNewlyForcedUntilItServes(Site site, long clockErrorMs) throws Exception {
        nowNs += TimeUnit.MINUTES.toNanos(1);
        nowMs += clockErrorMs;
        site.agent.promote();
        nowMs -= clockErrorMs;
        assertTrue(site.state.site().isNewlyForced());
        runUntil(() -> site.isRecovered, site);
        assertFalse(site.state.site().isNewlyForced());
    }

    @Test
    void shouldForgetARolledBackLargeTransactionWithItsSegment() throws JournalOpenException {
        long rolledBack = 1;
        long open = 2;
        writePendingMessage(rolledBack);
        writePendingMessage(open);
        fillThreeSegments(open);
        assertEquals(1, west.state.large().find(rolledBack).count());

        // As compaction does it.
        writePendingMessage(open);
        east.journal.dropBefore(2L * SEGMENT_LENGTH);
        catchUp();

        assertNull(west.state.large().find(rolledBack));
        assertEquals(1, west.state.large().find(open).count());
    }

    @Test
    void shouldForgetTheHistoryMetadataOfDroppedMessagesAndDeletedQueues() throws JournalOpenException {
        long dropped = 1;
        long kept = 2;
        HistoryRecordEncoder encoder = new HistoryRecordEncoder(east.state.effects());
        encoder.rescheduled(new long[] {dropped}, new long[] {nowMs});
        encoder.deleted(true, "dropped", dropped);
        encoder.committed(dropped, dropped, new int[] {1});
        east.state.effects().consumersDetached(new ConnectionId(1, 1), 1);
        fillThreeSegments(dropped);
        encoder.deleted(true, "kept", kept);
        encoder.committed(kept, kept, new int[] {1});
        MessageHistoryMetadata history = west.state.history();
        assertEquals(nowMs, history.dueMs(dropped, 0));
        assertEquals(1, west.recovery.unknownQueues().size());

        east.journal.dropBefore(2L * SEGMENT_LENGTH);
        catchUp();

        assertEquals(0, history.dueMs(dropped, 0));
        assertEquals(0, history.deletedUpTo(true, "dropped"));
        assertNull(history.commitOf(dropped));
        assertEquals(List.of(), west.recovery.unknownQueues());
        assertEquals(kept, history.deletedUpTo(true, "kept"));
        assertEquals(kept, history.commitOf(kept).lastMessage());
    }

    private void fillThreeSegments(long lastMessage) throws JournalOpenException {
        while (east.journal.appendPosition() < 3L * SEGMENT_LENGTH) {
            for (int i = 0; i < 200; i++) {
                east.state.effects().numbersGiven(lastMessage, 0);
            }
            catchUp();
        }
    }

    private void writePendingMessage(long transaction) {
        new LargeTransactionRecordEncoder(east.state.effects())
                .added(
                        new PendingFields(transaction, 1, 1, false),
                        new GeneratedMessageEncoder()
                                .encode(new MessageContent(true, "orders", "ID:1", Map.of(), ""), nowMs));
    }
}
