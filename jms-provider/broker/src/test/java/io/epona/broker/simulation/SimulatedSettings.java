package io.epona.broker.simulation;

import io.epona.broker.message.page.SimulatedScratchFile;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueMemorySettings;
import io.epona.broker.recovery.compaction.LogLengthLimit;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.settings.Addressing;
import io.epona.broker.settings.AutoDeletion;
import io.epona.broker.settings.ConsumerLimits;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.DuplicateDetection;
import io.epona.broker.settings.Limits;
import io.epona.broker.settings.MessageGrouping;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.settings.Retention;
import io.epona.broker.settings.Tracking;
import io.epona.broker.users.PermissionRules;
import io.epona.broker.users.Users;
import io.epona.broker.users.UsersFile;
import io.epona.journal.DurabilityLevel;
import io.epona.journal.JournalConfig;
import io.epona.protocol.Durability;
import io.epona.protocol.Protocol;
import io.epona.protocol.scram.ScramKeys;
import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.model.DestinationTopologyModel;
import io.epona.testing.production.Login;
import io.epona.testing.production.ProductionConditions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.concurrent.EpochClock;

/**
 * The settings of a simulated broker that make no difference to the model, drawn from their extremes.
 *
 * @param diskLatencyNs of each write or fsync; on a slow disk the event loop leaves them to the writer
 * @param pipelineOneIn how seldom the journal's pipeline gets to run
 */
record SimulatedSettings(
        CoreSettings core, JournalConfig journal, long diskLatencyNs, int pipelineOneIn, int compactionFactor) {
    static final int SLOW_PIPELINE_ONE_IN = 200;

    /** Longer than compaction on a slow disk keeps the loop busy, while clients wait for their turn to resume. */
    static final int GRACE_MS = 2_000;

    /** The client's side of the verifier, by iteration count. It is slow to derive. */
    private static final Map<Integer, ScramKeys> KEYS = new ConcurrentHashMap<>();

    private static final int KIB = 1024;
    private static final int MIB = 1024 * KIB;
    private static final Users USERS = readUsers();

    SimulatedSettings(CoreSettings core, JournalConfig journal, long diskLatencyNs, int pipelineOneIn) {
        this(core, journal, diskLatencyNs, pipelineOneIn, LogLengthLimit.DEFAULT_AMPLE_FACTOR);
    }

    private static Users readUsers() {
        try {
            return Users.of(
                    UsersFile.read(ProductionConditions.usersFile()),
                    false,
                    PermissionRules.read(ProductionConditions.permissionsFile()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The keys of every user. */
    static ScramKeys keys(byte[] salt, int iterations) {
        return KEYS.computeIfAbsent(iterations, count -> ScramKeys.derive(Login.PASSWORD.toCharArray(), salt, count));
    }

    /** The defaults of a broker, but with segments that suit a disk in the heap. */
    static SimulatedSettings defaults(EpochClock clock, long diskLatencyNs) {
        CoreSettings core = new CoreSettings(
                Limits.defaults(),
                GRACE_MS,
                true,
                Durability.FSYNC,
                DestinationSettings.DEFAULT,
                Users.none(),
                CoreSettings.XaSettings.DEFAULT);
        JournalConfig journal = JournalConfig.builder(Path.of("simulated"))
                .segmentLength(4 * MIB)
                .clock(() -> Instant.ofEpochMilli(clock.time()))
                .build();
        return new SimulatedSettings(core, journal, diskLatencyNs, 1);
    }

    static SimulatedSettings draw(BrokerSetup setup, EpochClock clock) {
        SplittableRandom random = new SplittableRandom(setup.seed()).split();
        Durability level = random.nextInt(6) == 0 ? Durability.OS : Durability.FSYNC;
        Limits limits = new Limits(
                memory(setup, random),
                oneOf(random, 64 * KIB, 2 * MIB),
                oneOf(random, 1, 1_000, 30_000, MIB),
                100,
                setup.messageLimit());
        JournalConfig journal = JournalConfig.builder(Path.of("simulated"))
                .level(level == Durability.OS ? DurabilityLevel.OS : DurabilityLevel.FSYNC)
                // Only with the largest size does compaction drop an unreferenced segment at once, as it does by
                // default.
                .segmentLength(oneOf(random, 64 * KIB, 64 * KIB, 128 * KIB, 256 * KIB, 256 * KIB))
                .writeBufferLength(oneOf(random, 4 * KIB, 4 * KIB, 64 * KIB))
                .hotTailLength(oneOf(random, 0, 0, 16 * KIB, 256 * KIB))
                .readCacheLength(256 * KIB)
                .saturationLength(oneOf(random, 64 * KIB, 32 * MIB))
                .spareSegments(random.nextInt(3))
                .clock(() -> Instant.ofEpochMilli(clock.time()))
                .build();
        int diskLatencyNs = oneOf(random, 0, 400_000);
        int pipelineOneIn = oneOf(random, 1, 4, SLOW_PIPELINE_ONE_IN);
        int chunkCapacity = oneOf(random, 4, 8, 32, QueueEntryChunk.CAPACITY);
        CoreSettings core = new CoreSettings(
                limits,
                GRACE_MS,
                true,
                level,
                destinations(setup),
                setup.hasLogins() ? USERS : Users.none(),
                new CoreSettings.XaSettings(DestinationTopologyModel.FOREVER_MS, DestinationTopologyModel.FOREVER_MS),
                CoreSettings.MAX_HEARTBEAT_MS,
                // The model does not predict rejections for lack of heap, so the largest bodies need more.
                setup.has(ModelTestFeature.MAXIMUM_BODIES) ? 1024L * MIB : ProductionConditions.HEAP_BUDGET,
                CoreSettings.REJECTION_LIMIT,
                queueMemory(chunkCapacity, random),
                // Half of the trials give ordinary messages an external body.
                oneOf(random, 600, 20_000, Protocol.MAX_FRAME_LENGTH, Protocol.MAX_FRAME_LENGTH));
        return new SimulatedSettings(
                core.withDuplicateIdLimit(setup.duplicateIdLimit()),
                journal,
                diskLatencyNs,
                pipelineOneIn,
                oneOf(random, 2, 5, 5, 8));
    }

    /** Mostly a cache of one chunk or a few, and now and then a disk without room for all pages. */
    private static QueueMemorySettings queueMemory(int chunkCapacity, SplittableRandom random) {
        int space = oneOf(random, 2 * KIB, Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);
        return new QueueMemorySettings(
                chunkCapacity,
                oneOf(random, 0, 0, KIB),
                random.nextInt(4) == 0 ? null : () -> new SimulatedScratchFile(space));
    }

    /**
     * A broker that is far beyond its memory keeps a replaced value over a restart, which the model does not predict.
     */
    private static int memory(BrokerSetup setup, SplittableRandom random) {
        boolean isKeyed = setup.has(ModelTestFeature.LAST_VALUES);
        boolean isBulky = setup.has(ModelTestFeature.LARGE_BODIES) || setup.has(ModelTestFeature.BYTE_LIMITS);
        int drawn = oneOf(random, isKeyed ? 200_000 : 60_000, MIB, 64 * MIB);
        return setup.has(ModelTestFeature.MAXIMUM_BODIES) || isKeyed && isBulky ? 64 * MIB : drawn;
    }

    private static int oneOf(SplittableRandom random, int... values) {
        return values[random.nextInt(values.length)];
    }

    private static DestinationSettings destinations(BrokerSetup setup) {
        DestinationSettings settings =
                DestinationSettings.DEFAULT.autoCreated(!setup.has(ModelTestFeature.NO_AUTO_CREATE));
        DestinationProperties values = DestinationProperties.NONE.with(setup.patternSettings());
        return values.isEmpty()
                ? settings
                : settings.with(new DestinationSettings.Rule(
                        NamePattern.of("#"),
                        values.over(DeliveryPolicy.DEFAULT),
                        values.over(DestinationLimits.NONE),
                        values.over(Retention.NONE),
                        values.over(Tracking.DEFAULT),
                        values.over(DuplicateDetection.DEFAULT),
                        values.over(Addressing.DEFAULT),
                        values.over(AutoDeletion.DEFAULT),
                        values.over(ConsumerLimits.NONE),
                        values.over(MessageGrouping.DEFAULT)));
    }
}
