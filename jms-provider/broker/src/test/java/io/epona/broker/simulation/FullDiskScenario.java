package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.settings.Limits;
import io.epona.broker.settings.SiteSettings;
import io.epona.broker.site.SiteAgent;
import io.epona.journal.Journal;
import io.epona.journal.JournalConfig;
import io.epona.journal.SegmentJournal;
import io.epona.journal.SimulatedReaders;
import io.epona.journal.job.JobRetry;
import io.epona.protocol.Protocol;
import io.epona.testing.driver.BrokerResponse;
import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelMessageProperties;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.driver.ObservedDelivery;
import io.epona.testing.driver.RestartKind;
import io.epona.testing.driver.SeededTestMessageBody;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.agrona.concurrent.EpochClock;

/**
 * A broker on a small disk, and what clients and operators do once they have filled it. Keeps a ledger of the confirmed
 * messages. The simulated journal does not wait for space, so a write beyond the reserve fails the test.
 */
final class FullDiskScenario {
    static final int SEGMENT_LENGTH = 256 * 1024;

    private static final ModelSessionId PLAIN = new ModelSessionId(0, ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE);
    private static final ModelSessionId TRANSACTED = new ModelSessionId(1, ModelSessionId.Mode.TRANSACTED);
    private static final ModelDestinationName PROBE = ModelDestinationName.queue("probe");
    private static final int WINDOW = 200;
    private static final int SETTLE_MS = 1_000;

    private final SplittableRandom random;
    private final BrokerSimulation simulation;
    private final WireClients clients;
    private final WireAdmin admin;
    private final long diskLength;
    private final int wholeFrameLimit;
    private final Map<ModelDestinationName, List<String>> ledger = new HashMap<>();
    private int lastMessage;
    private int lastConsumer;
    private int lastQueue;
    private long expirationMs;
    private BiFunction<Integer, ModelMessage, ModelMessage> variation = (_, message) -> message;

    FullDiskScenario(long seed, int segments) {
        this(seed, segments, false);
    }

    /** @param isFollowerSmall whether the small disk is that of a cluster's follower, while the leaders' have room */
    FullDiskScenario(long seed, int segments, boolean isFollowerSmall) {
        this(seed, segments, isFollowerSmall, 0);
    }

    /** @param minRemainder the least space beyond the segments; with too little, the other files take one of those */
    FullDiskScenario(long seed, int segments, boolean isFollowerSmall, int minRemainder) {
        this(seed, segments, isFollowerSmall, minRemainder, Protocol.MAX_FRAME_LENGTH);
    }

    /** @param wholeFrameLimit a longer message gets an external body */
    FullDiskScenario(long seed, int segments, boolean isFollowerSmall, int minRemainder, int wholeFrameLimit) {
        this.wholeFrameLimit = wholeFrameLimit;
        Set<ModelTestFeature> features = isFollowerSmall ? Set.of(ModelTestFeature.REPLICATION) : Set.of();
        random = new SplittableRandom(seed);
        simulation =
                new BrokerSimulation(new BrokerSetup(seed, features, Map.of()), new WireCoverage(), this::settings);
        clients = new WireClients(simulation);
        admin = new WireAdmin(simulation);
        diskLength = (long) segments * SEGMENT_LENGTH + Math.max(minRemainder, random.nextInt(SEGMENT_LENGTH));
        if (isFollowerSmall) {
            // Like a real node, it sets a segment aside: a new leader may have one that the last had dropped.
            simulation.broker.cluster().addSmallNode(diskLength - SEGMENT_LENGTH);
        } else {
            simulation.broker.limitDisks(diskLength);
        }
        admin.create(PROBE);
    }

    private SimulatedSettings settings(EpochClock clock) {
        SimulatedSettings defaults = SimulatedSettings.defaults(clock, random.nextBoolean() ? 0 : 400_000);
        JournalConfig journal = JournalConfig.builder(defaults.journal().directory())
                .segmentLength(SEGMENT_LENGTH)
                .writeBufferLength(64 * 1024)
                .hotTailLength(0)
                .spareSegments(random.nextInt(4))
                .clock(defaults.journal().clock())
                .build();
        CoreSettings usual = defaults.core();
        CoreSettings core = new CoreSettings(
                usual.limits(),
                usual.resumeGraceMs(),
                usual.isDurable(),
                usual.durability(),
                usual.destinations(),
                usual.users(),
                usual.xa(),
                usual.maxHeartbeatMs(),
                usual.heapBudget(),
                usual.rejectionLimit(),
                usual.queueMemory(),
                wholeFrameLimit);
        return new SimulatedSettings(core, journal, defaults.diskLatencyNs(), 1 + random.nextInt(4));
    }

    BrokerSimulation simulation() {
        return simulation;
    }

    Journal journal() {
        return simulation.broker.journal();
    }

    /** Seeds a standby whose disk is larger by so many segments. */
    SimulatedSites addStandby(int extraSegments) {
        SimulatedSites sites = simulation.broker.addSite(SiteSettings.DEFAULT);
        simulation.restart(RestartKind.GRACEFUL, Set.of());
        sites.second.limitDisks(diskLength + (long) extraSegments * SEGMENT_LENGTH);
        sites.second.start();
        sites.catchUp(sites.first);
        return sites;
    }

    void switchOver(SimulatedSites sites) {
        sites.catchUp(sites.first);
        assertEquals(Optional.empty(), sites.first.command(SiteAgent::switchOver));
        simulation.startClientsAt(sites.second);
        sites.catchUp(sites.second);
    }

    void setMemberBehind(boolean isBehind) {
        simulation.broker.cluster().setMemberBehind(isBehind);
    }

    /** Changes the messages that are sent from now on, given their numbers. */
    void vary(BiFunction<Integer, ModelMessage, ModelMessage> newVariation) {
        variation = newVariation;
    }

    private ModelMessage message(ModelDestinationName destination, int length) {
        SeededTestMessageBody body = new SeededTestMessageBody(1, length);
        String id = "m" + ++lastMessage;
        return variation.apply(
                lastMessage,
                new ModelMessage(id, destination, true, 4, 0, expirationMs, ModelMessageProperties.NONE, body));
    }

    /** Sends one message to each destination in turn, and returns whether all were accepted. */
    boolean send(List<ModelDestinationName> destinations, int count, int length) {
        List<ModelMessage> messages = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            messages.add(message(destinations.get(i % destinations.size()), length));
        }
        List<BrokerResponse> responses = clients.send(PLAIN, messages);
        for (int i = 0; i < count; i++) {
            if (responses.get(i).isAccepted()) {
                ledgerOf(messages.get(i).destination()).add(messages.get(i).id());
            }
        }
        return responses.stream().allMatch(BrokerResponse::isAccepted);
    }

    /** Whether a search by id finds a message. They are numbered from 1, in the order of their sends. */
    boolean isStored(ModelDestinationName destination, int number) {
        var body = new SeededTestMessageBody(1, 0);
        return admin.isStored(
                new ModelMessage("m" + number, destination, true, 4, 0, 0, ModelMessageProperties.NONE, body));
    }

    private List<String> ledgerOf(ModelDestinationName destination) {
        return ledger.computeIfAbsent(destination, _ -> new ArrayList<>());
    }

    /** Sends until the log has grown by this much. */
    void store(List<ModelDestinationName> destinations, int length, long total) {
        long end = journal().appendPosition() + total;
        while (journal().appendPosition() < end) {
            assertTrue(send(destinations, Math.max(destinations.size(), 8_000 / (length + 100)), length));
        }
    }

    /** Sends until the broker keeps rejecting. */
    void fill(List<ModelDestinationName> destinations, int length) {
        do {
            boolean isAccepted = true;
            while (isAccepted) {
                isAccepted = send(destinations, Math.max(destinations.size(), 16_000 / (length + 100)), length);
            }
            settle();
        } while (!journal().isFull());
    }

    /** Runs until compaction has ended. The simulated pipeline has no timers of its own. */
    void settle() {
        long capacityEnd;
        do {
            capacityEnd = journal().appendPosition() + journal().freeLength();
            for (int i = 0; i < 3; i++) {
                simulation.broker.idle(SETTLE_MS);
                simulation.broker.drainPipeline();
            }
        } while (capacityEnd != journal().appendPosition() + journal().freeLength());
        simulation.checkHealth();
    }

    void subscribe(ModelDestinationName topic, int count) {
        subscribe(topic, count, ModelSelector.ALL);
    }

    void subscribe(ModelDestinationName topic, int count, ModelSelector selector) {
        for (int i = 0; i < count; i++) {
            ModelConsumerSpec.Kind kind = ModelConsumerSpec.Kind.SHARED_DURABLE;
            String name = topic.name() + i;
            clients.open(new ModelConsumerSpec(++lastConsumer, PLAIN, topic, selector, kind, name, false, 0, 0));
            clients.close(lastConsumer, List.of());
        }
    }

    void retain(ModelDestinationName topic) {
        admin.create(topic);
        assertTrue(admin.setProperties(topic, Map.of("retentionMs", "1h")).isAccepted());
    }

    /** Publishes to a topic without subscriptions at a steady rate. Each message must be accepted. */
    void publishHistory(ModelDestinationName topic, int segments) {
        for (int i = 0; i < 16 * segments; i++) {
            assertTrue(send(List.of(topic), 1, SEGMENT_LENGTH / 17), journal()::describeSpace);
            simulation.setClock(simulation.nowMs() + 50);
            simulation.broker.idle(50);
            simulation.broker.drainPipeline();
        }
        ledger.remove(topic);
    }

    /** Sends and consumes about so many segments. Each message must be accepted. */
    void stream(ModelDestinationName queue, int segments) {
        for (int i = 0; i < 2 * segments; i++) {
            assertTrue(send(List.of(queue), 4, SEGMENT_LENGTH / 9), journal()::describeSpace);
            drain(queue, 4);
        }
    }

    private int open(ModelSessionId session, ModelDestinationName queue) {
        ModelConsumerSpec.Kind kind = ModelConsumerSpec.Kind.PLAIN;
        var spec = new ModelConsumerSpec(++lastConsumer, session, queue, ModelSelector.ALL, kind, "", false, 0, 0);
        assertTrue(clients.open(spec).isAccepted());
        return lastConsumer;
    }

    private List<ObservedDelivery> receive(int consumer, int count) {
        clients.pull(consumer, count);
        return clients.takeDeliveries();
    }

    /** Receives all of a queue and rolls it back, again and again. */
    void rollBack(ModelDestinationName queue, int rounds) {
        admin.setProperties(queue, Map.of("maxDeliveries", "0"));
        int consumer = open(TRANSACTED, queue);
        for (int round = 0; round < rounds; round++) {
            clients.rollBack(TRANSACTED, receive(consumer, ledgerOf(queue).size()));
        }
        clients.close(consumer, List.of());
    }

    /** Returns how many messages of a queue arrive without the redelivered flag. */
    long countFirstDeliveries(ModelDestinationName queue) {
        List<ObservedDelivery> all = receive(open(PLAIN, queue), ledgerOf(queue).size());
        assertEquals(ledgerOf(queue).size(), all.size());
        return all.stream().filter(delivery -> delivery.count() == 1).count();
    }

    /** Commits transactions that send. Each rejection is journaled. */
    void commitSends(int count) {
        for (int i = 0; i < count; i++) {
            ModelMessage message = message(PROBE, 10);
            clients.sendInTransaction(TRANSACTED, List.of(message));
            if (clients.commit(TRANSACTED, List.of()).isAccepted()) {
                ledgerOf(PROBE).add(message.id());
            } else {
                clients.rollBack(TRANSACTED, List.of());
            }
        }
    }

    /** Opens and closes consumers. Each attachment is journaled. */
    void poll(int count) {
        for (int i = 0; i < count; i++) {
            clients.close(open(PLAIN, PROBE), List.of());
        }
    }

    /** Creates queues, which compaction cannot free, and returns how many were accepted. */
    int createQueues(int count) {
        int accepted = 0;
        for (int i = 0; i < count; i++) {
            accepted += admin.create(ModelDestinationName.queue(++lastQueue + "q".repeat(200)))
                            .isAccepted()
                    ? 1
                    : 0;
        }
        return accepted;
    }

    /** Crashes the broker at some point of the compaction that a few requests cause, or restarts it. */
    void restart() {
        if (random.nextInt(4) == 0) {
            simulation.restart(RestartKind.GRACEFUL, Set.of());
        } else {
            simulation.armCrash();
            send(List.of(PROBE), 1, 10);
            simulation.disarmCrash();
        }
    }

    /**
     * Runs an action that delivers nothing, while all reads fail from some point on, for a moment or for long enough to
     * be reported.
     */
    void withReadErrors(SplittableRandom faults, Runnable action) {
        SimulatedReaders readers = simulation.broker.site().store().readers();
        long startMs = faults.nextInt(1 << faults.nextInt(7));
        long endMs = startMs + faults.nextInt(1 << faults.nextInt(4, 16));
        simulation.broker.loop().schedule(startMs, () -> readers.fail(true));
        simulation.broker.loop().schedule(endMs + 1, () -> readers.fail(false));
        action.run();
        simulation.broker.idle(endMs + 1);
        simulation.broker.idle(JobRetry.MAX_PAUSE_MS);
    }

    /** Keeps the files of dropped segments until the broker stops. */
    void delayRemovals() {
        ((SegmentJournal) journal()).pinSegments();
    }

    /**
     * Kills the broker while a queue has a consumer, and runs the new one for a part of that consumer's grace period.
     */
    void killAndAwaitConsumer() {
        simulation.broker.restart(RestartKind.KILL);
        simulation.broker.setPipelineHeld(false);
        simulation.broker.idle(SimulatedSettings.GRACE_MS / 2);
        simulation.broker.drainPipeline();
    }

    /**
     * Deletes a queue and compacts, while no dropped segment is removed. On a full disk, {@link #delayRemovals} cannot
     * do that.
     */
    void deleteWithoutRemovals(ModelDestinationName queue) {
        simulation.broker.setPipelineHeld(true);
        delete(queue);
        simulation.broker.idle(SETTLE_MS);
    }

    void attachConsumer(ModelDestinationName queue) {
        receive(open(PLAIN, queue), 1);
    }

    void kill() {
        simulation.restart(RestartKind.KILL, Set.of());
    }

    /** Consumes a queue with an acknowledgement for so many messages at a time, and compares it with the ledger. */
    void drain(ModelDestinationName queue, int groupSize) {
        List<String> ids = new ArrayList<>();
        int consumer = open(PLAIN, queue);
        for (var received = receive(consumer, WINDOW); !received.isEmpty(); received = receive(consumer, WINDOW)) {
            received.forEach(delivery -> ids.add(delivery.id()));
            for (int from = 0; from < received.size(); from += groupSize) {
                List<ObservedDelivery> group = received.subList(from, Math.min(received.size(), from + groupSize));
                assertTrue(clients.commit(PLAIN, group).isAccepted());
            }
        }
        clients.close(consumer, List.of());
        assertEquals(ledgerOf(queue), ids);
        ledger.remove(queue);
    }

    /** Fills the disk with messages that then expire all at once. */
    void fillAndExpire(ModelDestinationName queue, int length) {
        long dueMs = simulation.nowMs() + 1_000_000;
        expirationMs = dueMs;
        fill(List.of(queue), length);
        expirationMs = 0;
        ledger.remove(queue);
        simulation.setClock(dueMs + 1);
    }

    /** Sets a limit that drops all but the newest message. */
    void evict(ModelDestinationName queue) {
        assertTrue(admin.setProperties(queue, Map.of("maxMessages", "1", "atLimit", "dropOldest"))
                .isAccepted());
        ledgerOf(queue).subList(0, ledgerOf(queue).size() - 1).clear();
    }

    /**
     * Commits a transaction that is too large for the memory, so that its messages are journaled without their queues.
     */
    void commitLarge(ModelDestinationName destination, int length) {
        sendLarge(List.of(destination), length);
        commit();
    }

    /** Leaves such a transaction open, and returns the number of its messages. */
    int sendLarge(List<ModelDestinationName> destinations, int length) {
        int before = lastMessage;
        for (long total = 0; total < Limits.defaults().transactionMemory(true); total += 50L * length) {
            List<ModelMessage> messages = Stream.generate(
                            () -> message(destinations.get(lastMessage % destinations.size()), length))
                    .limit(50)
                    .toList();
            messages.forEach(message -> ledgerOf(message.destination()).add(message.id()));
            clients.sendInTransaction(TRANSACTED, messages);
            simulation.settle();
        }
        return lastMessage - before;
    }

    void commit() {
        assertTrue(clients.commit(TRANSACTED, List.of()).isAccepted());
    }

    /**
     * Alternates rejected commits with empty ones, so that each rejection is kept apart, until the client is paused for
     * long.
     */
    void commitUntilPaused() {
        AssertionError pause = assertThrows(AssertionError.class, () -> {
            for (int i = 0; i < 30_000; i++) {
                commitSends(1);
                clients.commit(TRANSACTED, List.of());
            }
        });
        assertTrue(pause.getMessage().startsWith("broker does not answer"), pause::toString);
    }

    /** Returns how many of so many non-persistent messages arrive. */
    int exchangeNonPersistent(int count) {
        int consumer = open(PLAIN, PROBE);
        for (int i = 0; i < count; i++) {
            var body = new SeededTestMessageBody(1, 10);
            var message = new ModelMessage("n" + i, PROBE, false, 4, 0, 0, ModelMessageProperties.NONE, body);
            clients.session(PLAIN).send(WireMessages.encode(message), 0);
        }
        settle();
        return receive(consumer, count).size();
    }

    void purge(ModelDestinationName queue) {
        BrokerResponse response = admin.purge(queue, ModelSelector.ALL, Integer.MAX_VALUE);
        assertEquals(new BrokerResponse(ledger.remove(queue).size(), null), response);
    }

    void delete(ModelDestinationName destination) {
        ledger.remove(destination);
        assertTrue(admin.delete(destination, true, Set.of()).isAccepted());
    }

    void assertAcceptsSends() {
        settle();
        assertFalse(journal().isFull(), journal()::describeSpace);
        assertTrue(send(List.of(PROBE), 1, 10));
    }

    /** Fails unless exactly the confirmed messages survive a power loss. */
    void assertLedgerBalances() {
        if (simulation.broker.cluster() != null) {
            long longest = simulation.broker.cluster().longestLog();
            assertTrue(longest <= diskLength, () -> "follower's disk overflows: bytes=" + (longest - diskLength));
        }
        simulation.restart(RestartKind.POWER_LOSS, Set.of());
        for (ModelDestinationName destination : List.copyOf(ledger.keySet())) {
            if (destination.isTopic()) {
                long count = ledger.remove(destination).size();
                assertEquals(
                        Set.of(count),
                        Set.copyOf(admin.subscriptions(destination).values()));
            } else {
                drain(destination, WINDOW);
            }
        }
        simulation.checkHealth();
    }
}
