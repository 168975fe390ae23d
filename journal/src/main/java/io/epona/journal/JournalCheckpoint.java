package io.epona.journal;

/**
 * Describes the checkpoint file of a log.
 *
 * @param length the size of the file
 * @param startPosition the position from which recovery would replay; -1 if the header is damaged
 * @param endPosition the position that the log must reach for the checkpoint to be valid; -1 if the header is damaged
 * @param createdMs when it was started, in Unix milliseconds; 0 if the header is damaged
 * @param isOutdated whether the log has been truncated past its start; the next checkpoint replaces it
 * @param defect a description of the damage, empty if there is none
 */
public record JournalCheckpoint(
        long length, long startPosition, long endPosition, long createdMs, boolean isOutdated, String defect) {
    /** Whether it is damaged, so that recovery would ignore it. */
    public boolean isDamaged() {
        return !defect.isEmpty();
    }

    /** Whether recovery would start from it, provided that the log reaches its end position. */
    public boolean isUsable() {
        return !isOutdated && !isDamaged();
    }
}
