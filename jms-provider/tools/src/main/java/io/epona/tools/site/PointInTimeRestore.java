package io.epona.tools.site;

import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.site.SiteMark;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteStore;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalOpenException;
import io.epona.journal.JournalRecordView;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.tools.backup.BackupProgress;
import io.epona.tools.backup.BackupSummary;
import io.epona.tools.backup.DataDirectoryRestore;
import io.epona.tools.inspect.OfflineConsistencyCheck;
import io.epona.tools.offline.CopiedSite;
import io.epona.tools.offline.JournalRepairCopier;
import io.epona.tools.offline.RestoredShardAmender;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;

/** Makes a plain broker's data directory from a standby's log up to a mark. The standby may be running. */
public final class PointInTimeRestore {
    /** Stands for the time of the last mark. */
    public static final Instant LATEST = Instant.MAX;

    private final SiteLog log;
    private final Instant until;
    private final BackupProgress progress;

    private SiteMark first = SiteMark.NONE;
    private SiteMark reached = SiteMark.NONE;
    private long endPosition;
    private boolean isPastEnd;
    private boolean isShard;

    private PointInTimeRestore(SiteLog log, Instant until, BackupProgress progress) {
        this.log = log;
        this.until = until;
        this.progress = progress;
    }

    /**
     * Like {@link DataDirectoryRestore#run}, for the last mark up to a time. Blocks.
     *
     * @param journal the directory of the standby's segments
     * @param isAlone whether a shard may be restored, although the others would not reach the same point
     */
    public static BackupSummary run(Path journal, Instant until, boolean isAlone, Path data, BackupProgress progress)
            throws IOException {
        try (SiteLog log = new SiteLog(journal)) {
            PointInTimeRestore restore = new PointInTimeRestore(log, until, progress);
            restore.findMark(isAlone);
            return DataDirectoryRestore.create(data, target -> {
                try {
                    return restore.copyTo(target);
                } catch (JournalOpenException e) {
                    throw new IOException(e.getMessage(), e);
                }
            });
        } catch (JournalOpenException | JournalFailedException | IllegalStateException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private void findMark(boolean isAlone) throws IOException {
        log.survey();
        if (log.state().role() != SiteRole.STANDBY) {
            throw log.failure(
                    "only a standby whose seed is complete keeps earlier states",
                    " role=" + log.state().role().label());
        } else if (log.isDamaged()) {
            throw log.failure("journal is damaged, see epona journal verify", "");
        }
        log.read(this::note);
        Instant last = Instant.ofEpochMilli(log.lastMark().timeMs());
        if (endPosition == 0 || !isPastEnd && until.isAfter(last) && !until.equals(LATEST)) {
            throw log.failure(
                    "time is outside the standby's history",
                    " until=" + until + " earliest=" + Instant.ofEpochMilli(first.timeMs()) + " latest=" + last);
        } else if (isShard && !isAlone) {
            throw log.failure(
                    "this is a shard, whose state at a time may have only a part of a transaction across shards; give --alone to accept that",
                    "");
        }
    }

    private void note(JournalRecordView view) {
        isShard |= !isPastEnd && view.type() == EffectType.SHARD_MAP_SET.id();
        SiteMark mark = view.type() == SiteMark.TYPE ? SiteMark.decode(view.buffer(), view.offset()) : SiteMark.NONE;
        if (mark.sequence() > reached.sequence()
                && mark.sequence() >= log.state().restorableSequence()) {
            first = first.equals(SiteMark.NONE) ? mark : first;
            // If the clock has gone back, a later mark with an earlier time would include what is to be undone.
            isPastEnd |= Instant.ofEpochMilli(mark.timeMs()).isAfter(until);
            if (!isPastEnd) {
                reached = mark;
                endPosition = view.position();
            }
        }
    }

    private BackupSummary copyTo(Path target) throws IOException, JournalOpenException {
        long start = log.startPosition();
        long length = endPosition - start;
        DataDirectoryRestore.requireSpace(target, length + JournalRepairCopier.SPARE_LENGTH);
        try (JournalRepairCopier copy = new JournalRepairCopier(
                target, position -> progress.onProgress(BackupProgress.Phase.COPYING, position - start, length))) {
            log.read(view -> {
                // The marks show that this log, which starts at position 0, may lack what the primary had dropped.
                if (view.position() <= endPosition && SiteStore.isShipped(view.type())) {
                    copy.onRecord(view);
                }
            });
            copy.sync();
        }
        if (log.isDamaged()) {
            throw log.changed();
        }
        CopiedSite.leaveDeployment(target, log.state());
        if (isShard && RestoredShardAmender.markRestored(target, reached.timeMs())) {
            progress.onWarning(
                    "export from this shard, or let it replace the original: if it is started, it is reconciled with the others");
        }
        progress.onProgress(BackupProgress.Phase.CHECKING_RECOVERY, 0, length);
        OfflineConsistencyCheck.Recovery recovery =
                OfflineConsistencyCheck.recover(ReadOnlyJournalInspector.open(target), false);
        return new BackupSummary(
                "site-" + HexFormat.of().toHexDigits(log.state().siteId()),
                Instant.ofEpochMilli(reached.timeMs()),
                recovery.messageCount(),
                length,
                recovery.problems());
    }
}
