package io.epona.protocol.backup;

import io.epona.protocol.wire.BackupBegunDecoder;
import io.epona.protocol.wire.BackupBegunEncoder;

/**
 * A broker's state at one instant: a range of its log that is fsynced and, in a cluster, committed.
 *
 * @param id names the snapshot in later requests; no other broker process knows it
 * @param origin the id of the cluster, 0 if it has none yet; or that of a single broker's journal
 * @param start the base position of the oldest segment
 * @param end where the last record ends
 * @param timeMs the instant by the broker's clock, in Unix milliseconds
 */
public record BackupSnapshot(long id, boolean isClustered, long origin, long start, long end, long timeMs) {
    public static BackupSnapshot decode(BackupBegunDecoder frame) {
        return new BackupSnapshot(
                frame.snapshot(), frame.clustered() != 0, frame.origin(), frame.start(), frame.end(), frame.timeMs());
    }

    public BackupBegunEncoder encode(BackupBegunEncoder frame) {
        return frame.snapshot(id)
                .clustered((short) (isClustered ? 1 : 0))
                .origin(origin)
                .start(start)
                .end(end)
                .timeMs(timeMs);
    }
}
