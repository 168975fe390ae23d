package io.epona.broker.simulation;

import io.epona.journal.JournalOpenException;
import io.epona.journal.SimulatedBackupDisk;
import io.epona.testing.model.ModelViolation;
import io.epona.tools.backup.BackupProgress;
import io.epona.tools.backup.BackupReader;
import io.epona.tools.backup.BackupSummary;
import io.epona.tools.backup.BackupWriter;
import java.io.IOException;

/** The backups of a trial of the model-based test. Those between two restores go to one directory, incrementally. */
final class SimulatedBackups implements BackupProgress {
    /** Keeps a backup of a long log cheap. */
    private static final int CHURNS_PER_BACKUP = 8;

    private final SimulatedNode broker;
    private SimulatedBackupDisk disk = new SimulatedBackupDisk();
    private int churnsLeft;

    SimulatedBackups(SimulatedNode broker) {
        this.broker = broker;
    }

    void backUp(WireConnection wire) {
        churnsLeft = 0;
        run(wire);
    }

    /**
     * The broker goes on writing and compacting during the copy. The model is not told, since nothing that follows the
     * snapshot may be in the restored broker.
     */
    void backUpAndRestore(WireConnection wire) {
        churnsLeft = CHURNS_PER_BACKUP;
        run(wire);
        try {
            broker.restore(BackupReader.open(disk.syncedPart(), this));
        } catch (IOException | JournalOpenException e) {
            throw new AssertionError("restore fails: " + e, e);
        }
        changeDirectory();
    }

    /** A restored broker or cluster has another id, and so has another site. */
    void changeDirectory() {
        disk = new SimulatedBackupDisk();
    }

    private BackupSummary write(WireConnection wire) throws IOException {
        return new BackupWriter(disk.directory(), new WireBackupSource(wire, () -> churn(wire)), this).run();
    }

    /**
     * A pipeline that seldom gets a turn can be minutes behind. A backup that it has timed out must succeed once it has
     * caught up.
     */
    private BackupSummary writeOrRetry(WireConnection wire) throws IOException {
        try {
            return write(wire);
        } catch (IOException e) {
            if (!broker.isPipelineSlow() || !e.getMessage().contains("journal was not synced in time")) {
                throw e;
            }
            broker.drainPipeline();
            return write(wire);
        }
    }

    private void run(WireConnection wire) {
        try {
            BackupSummary summary = writeOrRetry(wire);
            ModelViolation.unless(summary.findings().isEmpty(), "backup is inconsistent", summary::toString);
        } catch (IOException e) {
            throw new AssertionError("backup fails: " + e, e);
        }
    }

    private void churn(WireConnection wire) {
        if (churnsLeft > 0 && broker.random().nextBoolean()) {
            churnsLeft--;
            WireBackupSource.churn(
                    wire, broker.random().nextInt(broker.journal().segmentLength()));
            broker.drainPipeline();
        }
    }

    @Override
    public void onProgress(Phase phase, long doneLength, long totalLength) {
        ModelViolation.unless(doneLength <= totalLength, "progress exceeds the total", phase::name);
    }

    @Override
    public void onWarning(String warning) {
        throw new AssertionError("backup was disturbed: " + warning);
    }
}
