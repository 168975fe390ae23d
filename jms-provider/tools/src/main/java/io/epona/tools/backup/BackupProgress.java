package io.epona.tools.backup;

/** Receives the progress of a backup, a verification or a restore, on the thread that runs it. */
public interface BackupProgress {
    /** The steps, each of which goes through the whole log. */
    enum Phase {
        COPYING,
        CHECKING_FILES,
        CHECKING_RECOVERY
    }

    void onProgress(Phase phase, long doneLength, long totalLength);

    /** Something has gone wrong that the operation has recovered from. */
    default void onWarning(String warning) {}
}
