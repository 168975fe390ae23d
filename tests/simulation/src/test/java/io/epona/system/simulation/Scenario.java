package io.epona.system.simulation;

import io.epona.broker.message.page.SimulatedScratchFile;
import io.epona.broker.message.queue.QueueMemorySettings;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.settings.ConsumerLimits;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.users.QuotaRules;
import io.epona.broker.users.Users;
import io.epona.journal.DurabilityLevel;
import io.epona.journal.JournalConfig;
import io.epona.protocol.Durability;
import io.epona.protocol.Protocol;
import io.epona.testing.production.ProductionConditions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * What a seed enables, and the settings that client and broker must agree on. One seed in four is <em>healthy</em>: it
 * has no faults, and there every call must succeed unless its own destination rejects it.
 */
record Scenario(
        Set<Feature> features,
        Set<Fault> faults,
        Durability durability,
        int heartbeatMs,
        int graceMs,
        int resumeTimeoutMs) {
    static final int KIB = 1024;
    static final int MIB = 1024 * KIB;
    /** Longer than any batch of a consumer that does not hang. */
    static final long ACK_TIMEOUT_MS = 60_000;

    /** For how long a session must have waited for the rest of its batch before a move recalls that. */
    static final long RECALL_MS = 10_000;

    /** Long enough for a hold to pass its deadline. */
    static final long OVERDUE_HOLD_MS = 20_000;

    static final long HANG_MS = 100_000;
    private static final int PAGED_CHUNK_CAPACITY = 16;
    /** Of a {@link Feature#SLOW_MACHINE}; a large message takes longer than three heartbeats. */
    static final int SLOW_BYTES_PER_S = 300 * KIB;

    static final int MAX_MESSAGE_LENGTH = 2 * MIB;
    /** Leaves room for the headers. */
    static final int MESSAGE_SIZE_LIMIT = MAX_MESSAGE_LENGTH + 64 * KIB;

    /** The offset of the second site's ports. */
    static final int SECOND_SITE = 100;

    private static final int HEALTHY_ONE_IN = 4;
    private static final int FIRST_PORT = 7667;
    private static final int LIMITED_QUEUE_LENGTH = 4;
    private static final long HOUR_MS = 3_600_000;

    static Scenario draw(long seed, Random random) {
        Set<Feature> features = Feature.draw(seed, random);
        Optional.ofNullable(System.getProperty("epona.feature")).stream()
                .flatMap(names -> Stream.of(names.split(",")))
                .map(Feature::valueOf)
                .forEach(features::add);
        Set<Fault> faults = subset(Fault.class, random, 2 + random.nextInt(6));
        if (random.nextBoolean()) {
            features.removeAll(EnumSet.of(Feature.LARGE_MESSAGES, Feature.SMALL_HEAP, Feature.LONG_OUTAGE));
        }
        if (random.nextBoolean()) {
            features.remove(Feature.NO_LOGINS);
        }
        if (random.nextBoolean()) {
            features.remove(Feature.TINY_DISK);
        }
        Durability durability = random.nextInt(6) == 0 ? Durability.OS : Durability.FSYNC;
        if (isHealthy(seed)) {
            faults.clear();
            features.removeAll(EnumSet.of(
                    Feature.BLOCKING_QUEUE,
                    Feature.SMALL_HEAP,
                    Feature.TINY_DISK,
                    Feature.TINY_TABLES,
                    Feature.LONG_OUTAGE));
            if (features.contains(Feature.SLOW_MACHINE)) {
                features.add(Feature.LARGE_MESSAGES);
                features.remove(Feature.CATCH_UP);
            }
        } else {
            faults.add(oneOf(random, List.of(Fault.PAUSE_BROKER, Fault.PAUSE_CLIENT, Fault.CUT, Fault.KILL_BROKER)));
            features.removeAll(EnumSet.of(Feature.SLOW_MACHINE, Feature.CATCH_UP));
        }
        if (features.contains(Feature.TINY_TABLES) && random.nextBoolean()) {
            // Several rejections must be under way when a socket is lost.
            features.addAll(EnumSet.of(Feature.ASYNC_SENDS, Feature.PERMISSIONS));
        }
        if (features.contains(Feature.SMALL_HEAP)) {
            features.remove(Feature.LARGE_MESSAGES);
        }
        removeInapplicable(features);
        limitGateways(features, random);
        if (durability == Durability.OS) { // It would undo confirmed acknowledgements.
            faults.remove(Fault.POWER_LOSS);
        }
        if (!features.contains(Feature.PERMISSIONS)) {
            faults.remove(Fault.REVOKE_PERMISSION);
        }
        boolean hasLongOutage = features.contains(Feature.LONG_OUTAGE);
        int longOutageTimeoutMs = features.contains(Feature.RESUME_FOREVER) ? 4_000 : 0;
        return new Scenario(
                features,
                faults,
                durability,
                hasLongOutage ? 1_000 : oneOf(random, List.of(300, 1_000)),
                oneOf(random, List.of(500, 5_000)),
                hasLongOutage ? longOutageTimeoutMs : oneOf(random, List.of(0, 4_000, 20_000)));
    }

    private static void removeInapplicable(Set<Feature> features) {
        if (!features.contains(Feature.SHARDS)) {
            features.remove(Feature.SHARD_MOVES);
        }
        if (features.contains(Feature.NO_LOGINS) && !features.contains(Feature.PERMISSIONS)) {
            features.remove(Feature.VERIFIED_SENDER);
        }
        if (features.contains(Feature.NO_LOGINS) || features.contains(Feature.CATCH_UP)) {
            features.remove(Feature.QUOTAS);
        }
    }

    private static void limitGateways(Set<Feature> features, Random random) {
        if (!features.contains(Feature.STOMP) && !features.contains(Feature.AMQP)) {
            features.removeAll(EnumSet.of(Feature.JOBS, Feature.LARGE_SENDERS));
        }
        // They take much real time, and need room in the broker.
        if (random.nextInt(3) > 0 || features.contains(Feature.SMALL_HEAP) || features.contains(Feature.TINY_DISK)) {
            features.remove(Feature.LARGE_SENDERS);
        }
    }

    static boolean isHealthy(long seed) {
        return seed % HEALTHY_ONE_IN == 0;
    }

    private static <E extends Enum<E>> Set<E> subset(Class<E> type, Random random, int oneIn) {
        Set<E> chosen = EnumSet.allOf(type);
        chosen.removeIf(_ -> random.nextInt(oneIn) != 0);
        return chosen;
    }

    static <T> T oneOf(Random random, List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    boolean hasAckTimeout(Source source) {
        return has(Feature.ACK_TIMEOUT)
                && (source == Source.SOLO || source == Source.COMPETED || source == Source.NEWS_READER);
    }

    /** Whether disks and heap have room for a backlog that nobody consumes. */
    boolean hasRoom() {
        return !has(Feature.TINY_DISK) && !has(Feature.SMALL_HEAP);
    }

    boolean isHealthy() {
        return faults.isEmpty();
    }

    List<GatewayProtocol> protocols() {
        return Stream.of(GatewayProtocol.values())
                .filter(protocol -> has(protocol.feature()))
                .toList();
    }

    /** Whether a send or a commit may be rejected, or time out in the broker, whatever its destination. */
    boolean mayRejectAnySend() {
        return Stream.of(Feature.SMALL_HEAP, Feature.TINY_DISK, Feature.LONG_OUTAGE)
                        .anyMatch(this::has)
                || Stream.of(Fault.FULL_DISK, Fault.SLOW_DISK, Fault.PAUSE_BROKER)
                        .anyMatch(faults::contains);
    }

    /** How long the broker remembers outcomes. It keeps those of producers for a minimum time. */
    private long retentionMs() {
        if (has(Feature.TINY_TABLES)) {
            return 1;
        }
        return has(Feature.LONG_OUTAGE) ? Protocol.MIN_PRODUCER_RETENTION_MS : HOUR_MS;
    }

    /** The destinations of ordinary producers. */
    List<Target> targets() {
        List<Target> targets = new ArrayList<>(List.of(Target.SINK, Target.SOLO));
        addIf(Feature.TOPIC, targets, Target.NEWS);
        addIf(Feature.COMPETING_CONSUMERS, targets, Target.COMPETED);
        addIf(Feature.REFUSING_QUEUE, targets, Target.REFUSING);
        addIf(Feature.BLOCKING_QUEUE, targets, Target.BLOCKING);
        addIf(Feature.JOBS, targets, Target.JOBS);
        addIf(Feature.PERMISSIONS, targets, Target.DENIED, Target.REVOCABLE);
        return targets;
    }

    /** The source of each ordinary consumer. */
    List<Source> consumedSources() {
        List<Source> sources = new ArrayList<>(List.of(Source.SOLO));
        addIf(Feature.TOPIC, sources, Source.NEWS_READER);
        addIf(Feature.COMPETING_CONSUMERS, sources, Source.COMPETED, Source.COMPETED);
        addIf(Feature.REFUSING_QUEUE, sources, Source.REFUSING);
        addIf(Feature.BLOCKING_QUEUE, sources, Source.BLOCKING);
        return sources;
    }

    /** The given modes, and the enabled kinds of transaction. */
    List<Mode> modes(Mode... untransacted) {
        List<Mode> modes = new ArrayList<>(List.of(untransacted));
        addIf(Feature.TRANSACTIONS, modes, Mode.TRANSACTED, Mode.TRANSACTED);
        addIf(Feature.XA, modes, Mode.XA, Mode.XA);
        return modes;
    }

    @SafeVarargs
    private <T> void addIf(Feature feature, List<T> list, T... values) {
        for (T value : values) {
            if (has(feature)) {
                list.add(value);
            }
        }
    }

    int brokerCount() {
        if (has(Feature.SHARD_MOVES)) {
            return 3;
        }
        return has(Feature.SHARDS) ? 2 : 1;
    }

    /** The port of a shard's first node; the second has the next. */
    static int port(int shard) {
        return FIRST_PORT + 2 * shard;
    }

    String address(int shard) {
        return "epona://127.0.0.1:" + port(shard) + (has(Feature.CLUSTER) ? ",127.0.0.1:" + (port(shard) + 1) : "")
                + (has(Feature.STANDBY) ? ",127.0.0.1:" + (port(shard) + SECOND_SITE) : "");
    }

    /** The URI of a shard, with these options besides the scenario's own. */
    String uri(int shard, String options) {
        return address(shard) + "?reportWarnings=1&heartbeatMs=" + heartbeatMs + "&resumeTimeoutMs=" + resumeTimeoutMs
                + (has(Feature.RESUME_FOREVER) ? "" : "&resumeForever=0")
                + (has(Feature.SHARED_SOCKETS) ? "" : "&connectionsPerSocket=1") + options;
    }

    /** Draws the options of an ordinary connection from their extremes. */
    String drawOptions(Random random) {
        String timeouts = isHealthy()
                ? "&connectTimeoutMs=600000&requestTimeoutMs=0&sendTimeoutMs=0"
                : "&connectTimeoutMs=" + oneOf(random, List.of(500, 5_000))
                        + "&requestTimeoutMs=" + oneOf(random, List.of(0, 600, 2_000, 30_000))
                        + "&sendTimeoutMs=" + oneOf(random, List.of(500, 3_000));
        // A window of 2 is small enough to be overdrawn at the workload's rate.
        return timeouts + "&prefetchMessages=" + oneOf(random, List.of(0, 1, 5, 2, 1_000))
                + "&maxPrefetchMessages=2000"
                + "&prefetchBytes=" + oneOf(random, List.of(2_000, MIB))
                + "&transactionReplayBytes=" + oneOf(random, List.of(1_000, 16 * MIB, 16 * MIB))
                + "&completionBacklogBytes=" + oneOf(random, List.of(2_000, 16 * MIB, 16 * MIB))
                + "&earlyBranchStarts=" + oneOf(random, List.of(0, 1, 1))
                + "&earlyBranchEnds=" + random.nextInt(2)
                + (has(Feature.ASYNC_ACKNOWLEDGE) ? "&asyncAcknowledge=1" : "")
                + (has(Feature.SHARDS) ? "&earlyShardCommits=" + random.nextInt(2) : "")
                + (has(Feature.COMPRESSION) && random.nextBoolean() ? "&compression=lz4" : "");
    }

    CoreSettings drawCoreSettings(Random random) {
        return drawCoreSettings(random, UnaryOperator.identity());
    }

    CoreSettings drawCoreSettings(Random random, UnaryOperator<Limits> adjustment) {
        DeliveryPolicy endless = new DeliveryPolicy(0, 0, 1, 0, 0, "", "");
        DestinationSettings destinations = drawConsumerLimits(endless, random)
                .with(Source.REFUSING.label(), endless, limit(DestinationLimits.AtLimit.REFUSE))
                .with(Source.BLOCKING.label(), endless, limit(DestinationLimits.AtLimit.BLOCK))
                .with(Source.JOBS.label(), new DeliveryPolicy(JobLedger.MAX_DELIVERIES, 0, 1, 0, 0, "DLQ.*", ""))
                .with("#", endless);
        Limits limits = new Limits(
                has(Feature.SMALL_HEAP) ? 64 * MIB : oneOf(random, List.of(60_000, 64 * MIB)),
                has(Feature.CATCH_UP) ? 256 * KIB : oneOf(random, List.of(64 * KIB, 2 * MIB)),
                oneOf(random, List.of(1, 30_000, MIB)),
                1_000,
                MESSAGE_SIZE_LIMIT);
        return new CoreSettings(
                adjustment.apply(limits),
                graceMs,
                true,
                durability,
                destinations,
                users(false),
                new CoreSettings.XaSettings(
                        isHealthy() ? HOUR_MS : oneOf(random, List.of(8_000, 300_000)), retentionMs()),
                CoreSettings.MAX_HEARTBEAT_MS,
                has(Feature.SMALL_HEAP) ? MIB : ProductionConditions.HEAP_BUDGET,
                has(Feature.TINY_TABLES) ? 2 : CoreSettings.REJECTION_LIMIT,
                // A small heap is meant to reject sends, which a paged backlog would not cause.
                has(Feature.SMALL_HEAP)
                        ? QueueMemorySettings.UNPAGED
                        : new QueueMemorySettings(PAGED_CHUNK_CAPACITY, 0, SimulatedScratchFile::new),
                // Large messages are then streamed, which a compressed one never is.
                has(Feature.COMPRESSION) ? Protocol.MAX_FRAME_LENGTH : oneOf(random, List.of(100 * KIB, MIB)));
    }

    /** The lower rate has the smallest prefetch window, and still drains a queue within the consumers' timeouts. */
    private DestinationSettings drawConsumerLimits(DeliveryPolicy policy, Random random) {
        DestinationSettings settings = DestinationSettings.DEFAULT;
        for (String name : List.of(Source.SOLO.label(), Source.COMPETED.label(), "news")) {
            int rate = has(Feature.DELIVERY_RATES) ? oneOf(random, List.of(8, 50)) : 0;
            settings = settings.with(new DestinationSettings.Rule(NamePattern.of(name), policy)
                    .with(new ConsumerLimits(rate, has(Feature.ACK_TIMEOUT) ? ACK_TIMEOUT_MS : 0)));
        }
        return settings;
    }

    private static DestinationLimits limit(DestinationLimits.AtLimit policy) {
        return new DestinationLimits(LIMITED_QUEUE_LENGTH, 0, 0, policy);
    }

    /** @param isRevoked whether a fault has taken a permission away */
    Users users(boolean isRevoked) {
        Users users = accounts().users(isRevoked).withVerifiedSenders(has(Feature.VERIFIED_SENDER));
        if (!has(Feature.QUOTAS)) {
            return users;
        }
        // A large message, or the backlog of the setup, must not put its user in debt for minutes.
        boolean isBulky = !hasRoom() || has(Feature.LARGE_MESSAGES) || has(Feature.LARGE_SENDERS);
        // The fault's reload also changes the rate.
        int rate = (isBulky ? MIB : 8 * KIB) / (isRevoked ? 2 : 1);
        return users.withQuotas(
                QuotaRules.parse(List.of(QuotaHolder.RULE, "* sendBytesPerSecond=" + rate), "simulated"));
    }

    Accounts accounts() {
        if (!has(Feature.NO_LOGINS)) {
            return Accounts.LOGINS;
        }
        return has(Feature.PERMISSIONS) ? Accounts.ANONYMOUS : Accounts.NONE;
    }

    long drawDiskSize(Random random) {
        return has(Feature.TINY_DISK) ? (12 + random.nextInt(20)) * 64L * KIB : ProductionConditions.DISK_SIZE;
    }

    JournalConfig.Builder drawJournalConfig(Random random) {
        return JournalConfig.builder(Path.of("simulated"))
                .level(durability == Durability.OS ? DurabilityLevel.OS : DurabilityLevel.FSYNC)
                .segmentLength(has(Feature.CATCH_UP) ? 256 * KIB : 64 * KIB)
                .writeBufferLength(oneOf(random, List.of(4 * KIB, 64 * KIB)))
                .hotTailLength(oneOf(random, List.of(0, 256 * KIB)))
                .readCacheLength(256 * KIB)
                .saturationLength(oneOf(random, List.of(64 * KIB, 32 * MIB)))
                .spareSegments(random.nextInt(3));
    }
}
