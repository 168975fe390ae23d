package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.buffer.NioBuffer;
import io.epona.journal.SimulatedBackupDisk;
import io.epona.journal.disk.StorageDirectory;
import io.epona.protocol.backup.BackupRange;
import io.epona.protocol.backup.BackupSnapshot;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.MessageEncoder;
import io.epona.testing.Extended;
import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.driver.RestartKind;
import io.epona.tools.backup.BackupProgress;
import io.epona.tools.backup.BackupReader;
import io.epona.tools.backup.BackupSummary;
import io.epona.tools.backup.BackupWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups of a simulated broker, with faults of the broker and of the target disk at chosen moments. */
@Extended
class BackupSimulationTest implements BackupProgress {
    private static final long SEED = 1;
    private static final int BODY_LENGTH = 20_000;
    private static final long LEASE_MS = 60_000;
    private static final int SNAPSHOT_LIMIT = 16;

    private final SimulatedBackupDisk target = new SimulatedBackupDisk();
    private final List<String> warnings = new ArrayList<>();
    private BrokerSimulation simulation = start(Set.of());
    private long transferredLength;

    private static BrokerSimulation start(Set<ModelTestFeature> features) {
        return new BrokerSimulation(new BrokerSetup(SEED, features, Map.of()), new WireCoverage());
    }

    @Override
    public void onProgress(Phase phase, long doneLength, long totalLength) {
        assertTrue(doneLength <= totalLength);
    }

    @Override
    public void onWarning(String warning) {
        warnings.add(warning);
    }

    @Test
    void shouldFetchOnlyWhatWasAppendedSinceTheLastBackup() throws IOException {
        send(40);
        BackupSummary first = backUp();
        assertEquals(first.length(), transferredLength);

        send(20);
        BackupSummary second = backUp();

        assertEquals(second.length() - first.length(), transferredLength);
        assertEquals(60, verify(target.syncedPart()));
    }

    @Test
    void shouldDeleteTheFilesOfDroppedSegments() throws IOException {
        churn(2);
        backUp();
        Set<String> before = segmentFiles();

        churn(40);
        backUp();

        assertTrue(before.stream().noneMatch(segmentFiles()::contains), segmentFiles()::toString);
    }

    @Test
    void shouldLeaveTheOldOrTheNewBackupAfterAPowerLossAtAnyMoment() throws IOException {
        send(20);
        backUp();
        send(20);
        churn(30);
        List<StorageDirectory> crashes = target.recordCrashes(new Random(SEED));

        backUp();

        Set<Long> counts = new TreeSet<>();
        for (StorageDirectory crashed : crashes) {
            counts.add(verify(crashed));
            new BackupWriter(crashed, source(() -> {}), this).run();
            assertEquals(40, verify(crashed));
        }
        assertEquals(Set.of(20L, 40L), counts);
    }

    @Test
    void shouldContinueABackupWithoutTrustingWhatAFailedFsyncHasLeft() throws IOException {
        send(20);
        backUp();
        int segmentCount = segmentFiles().size();

        // The directory is synced before and after the manifest.
        for (int synced = 0; synced < segmentCount + 3; synced++) {
            SimulatedBackupDisk failing = new SimulatedBackupDisk();
            failing.failFsyncAfter(synced);
            assertFails(
                    "Input/output error", () -> new BackupWriter(failing.directory(), source(() -> {}), this).run());

            new BackupWriter(failing.directory(), source(() -> {}), this).run();

            assertEquals(20, verify(failing.syncedPart()), "synced=" + synced);
        }
    }

    @Test
    void shouldRecogniseAnInterruptedFirstBackup() throws IOException {
        send(20);
        List<StorageDirectory> crashes = target.recordCrashes(new Random(SEED));
        backUp();

        assertFails("no complete backup here", () -> verify(crashes.get(crashes.size() / 2)));
    }

    @Test
    void shouldKeepThePreviousBackupWhenTheTargetDiskIsFullAndResumeLater() throws IOException {
        send(10);
        BackupSummary first = backUp();
        send(60);
        target.leaveRoom(40L * BODY_LENGTH);

        assertFails("No space left on device", this::backUp);

        assertEquals(10, verify(target.directory()));
        target.leaveRoom(Long.MAX_VALUE);
        BackupSummary second = backUp();
        assertEquals(70, second.messageCount());
        assertTrue(transferredLength < second.length() - first.length(), "transferred=" + transferredLength);
    }

    @Test
    void shouldFindDamageInEachFileAndReplaceItInTheNextBackup() throws IOException {
        send(30);
        backUp();

        for (String file : segmentFiles()) {
            target.damage(file);
            assertFails(file, () -> verify(target.directory()));
            backUp();
            assertEquals(30, verify(target.directory()));
        }
        assertEquals(segmentFiles().size(), warnings.size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldContinueAfterACrashOrFailoverDuringTheCopy(boolean isClustered) throws IOException {
        simulation = start(isClustered ? Set.of(ModelTestFeature.REPLICATION) : Set.of());
        send(20);
        backUp();
        send(20);
        AtomicInteger reads = new AtomicInteger();

        backUp(() -> {
            if (Set.of(3, 8).contains(reads.incrementAndGet())) {
                simulation.restart(RestartKind.POWER_LOSS, Set.of());
                send(1);
            }
        });

        assertEquals(42, verify(target.syncedPart()));
        assertEquals(2, warnings.size(), warnings::toString);
    }

    @Test
    void shouldGiveUpIfEverySnapshotIsLost() {
        assertFails(
                "backup was interrupted 5 times", () -> backUp(() -> simulation.restart(RestartKind.KILL, Set.of())));
    }

    @Test
    void shouldNotReplaceTheBackupOfAnotherBroker() throws IOException {
        send(5);
        backUp();
        simulation = start(Set.of());

        assertFails("backup of another broker", this::backUp);

        assertEquals(5, verify(target.directory()));
    }

    /** The restored broker's log is shorter than the backup's, has overtaken it, or is compacted beyond its end. */
    @ParameterizedTest
    @CsvSource({"0,0", "30,0", "0,40"})
    void shouldNotReplaceABackupWithABrokerRestoredFromAnOlderOne(int sentSinceRestore, int churns) throws Exception {
        send(5);
        backUp();
        StorageDirectory older = target.syncedPart();
        send(10);
        backUp();
        simulation.broker.restore(BackupReader.open(older, this));
        simulation.replace(0);
        simulation.admin().wire.connect();
        send(sentSinceRestore);
        churn(churns);

        assertFails("from before a restore", this::backUp);

        assertEquals(15, verify(target.directory()));
        assertEquals(
                5 + sentSinceRestore,
                new BackupWriter(new SimulatedBackupDisk().directory(), source(() -> {}), this)
                        .run()
                        .messageCount());
    }

    @Test
    void shouldHoldCompactionForASnapshotUntilItsLeaseExpires() throws IOException {
        WireBackupSource source = source(() -> {});
        BackupSnapshot snapshot = source.begin();
        churn(40);
        assertEquals(snapshot.start(), simulation.broker.journal().oldestPosition());

        simulation.broker.idle(LEASE_MS);

        assertNotEquals(snapshot.start(), simulation.broker.journal().oldestPosition());
        assertFails("snapshot is gone", () -> source.read(new BackupRange(snapshot.id(), snapshot.start(), 1, false)));
    }

    @Test
    void shouldLetCompactionFollowTheCopyAndNeverServeADroppedSegment() throws IOException {
        WireBackupSource source = source(() -> {});
        BackupSnapshot earlier = source.begin();
        churn(40);
        BackupSnapshot snapshot = source.begin();
        source.end(earlier.id());

        source.read(new BackupRange(snapshot.id(), snapshot.end() - 1, 1, false));
        churn(40);

        assertTrue(simulation.broker.journal().oldestPosition() <= snapshot.end());
        assertFails("has dropped", () -> source.read(new BackupRange(snapshot.id(), snapshot.start(), 1, false)));
        source.end(snapshot.id());
        simulation.settle();
        assertTrue(simulation.broker.journal().oldestPosition() > snapshot.end());
    }

    @Test
    void shouldRejectRangesOutsideTheSnapshot() throws IOException {
        WireBackupSource source = source(() -> {});
        BackupSnapshot snapshot = source.begin();
        long id = snapshot.id();

        assertFails("outside the snapshot", () -> source.read(new BackupRange(id, snapshot.end(), 1, false)));
        assertFails("outside the snapshot", () -> source.read(new BackupRange(id, -1, 1, false)));
        assertFails("outside the snapshot", () -> source.read(new BackupRange(id, snapshot.start(), -1, true)));
        send(1);
        BackupRange last = new BackupRange(id, snapshot.end() - 1, Integer.MAX_VALUE, false);
        assertEquals(1, source.read(last).content().length);
        simulation.checkHealth();
    }

    @Test
    void shouldLimitTheSnapshots() throws IOException {
        WireBackupSource source = source(() -> {});
        List<BackupSnapshot> snapshots = new ArrayList<>();
        for (int i = 0; i < SNAPSHOT_LIMIT; i++) {
            snapshots.add(source.begin());
        }

        assertFails("too many backups", source::begin);

        source.end(snapshots.getFirst().id());
        assertFalse(snapshots.contains(source.begin()));
    }

    private void send(int count) {
        WireSession session = simulation.client(0).session(ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE);
        for (int i = 0; i < count; i++) {
            long sequence = session.nextSequence();
            session.send(message(), sequence);
            assertTrue(session.outcome(sequence).isAccepted());
        }
    }

    private static byte[] message() {
        NioBuffer buffer = NioBuffer.growable(1024);
        MessageEncoder message = new MessageEncoder().wrapAndApplyHeader(buffer, 0, WireConnection.HEADER);
        message.flags().clear().persistent(true).hasBody(true);
        message.bodyKind(BodyKind.BYTES)
                .destinationKind(DestinationKind.QUEUE)
                .destination("orders")
                .messageId("")
                .correlationId("")
                .jmsType("")
                .replyTo("")
                .putProperties(new byte[0], 0, 0)
                .putBody(new byte[BODY_LENGTH], 0, BODY_LENGTH);
        return WireMessages.bytes(buffer, message.limit());
    }

    /** Appends garbage of about half as many segments, and lets compaction work. */
    private void churn(int count) {
        for (int i = 0; i < count; i++) {
            WireBackupSource.churn(
                    simulation.admin().wire, simulation.broker.journal().segmentLength() / 2 - 1024);
        }
        simulation.broker.idle(SimulatedSettings.GRACE_MS);
        simulation.broker.drainPipeline();
    }

    private WireBackupSource source(Runnable beforeRead) {
        return new WireBackupSource(simulation.admin().wire, beforeRead);
    }

    private BackupSummary backUp() throws IOException {
        return backUp(() -> {});
    }

    private BackupSummary backUp(Runnable beforeRead) throws IOException {
        BackupWriter writer = new BackupWriter(target.directory(), source(beforeRead), this);
        BackupSummary summary = writer.run();
        transferredLength = writer.transferredLength();
        return summary;
    }

    /** Returns the number of messages. */
    private long verify(StorageDirectory backup) throws IOException {
        return BackupReader.open(backup, this).verify().messageCount();
    }

    private Set<String> segmentFiles() {
        try {
            Set<String> names = new TreeSet<>(target.directory().list());
            names.remove("backup.manifest");
            return names;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static void assertFails(String expected, Executable action) {
        String message = assertThrows(IOException.class, action).getMessage();
        assertTrue(message.contains(expected), message);
    }
}
