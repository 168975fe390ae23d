package io.epona.tools.offline;

import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.SiteEpoch;
import io.epona.broker.storage.site.SiteMark;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteState;
import io.epona.broker.storage.site.SiteStore;
import io.epona.journal.Journal;
import io.epona.journal.JournalConfig;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalOpenException;
import io.epona.tools.inspect.SiteRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;

/**
 * Decides the site's state in a copy of a journal that lacks some of the original's records, and so must not pass for
 * it at the other site.
 */
public final class CopiedSite {
    /**
     * The size of any segment that must be created to append to the copy. The broker's own setting is not known here.
     */
    private static final int SEGMENT_LENGTH = 64 * 1024;

    private CopiedSite() {}

    /**
     * Takes a restored backup out of its deployment, whose standby and clients know a later state. Its marks stay, and
     * those of a new deployment count on from them. Every backup is flagged as restored, since the original has gone on
     * delivering, and may have got a standby later. Blocks.
     *
     * @param directory the directory of the segments
     */
    public static void leaveDeployment(Path directory, SiteState original) throws IOException {
        JournalConfig config = JournalConfig.builder(directory)
                .segmentLength(SEGMENT_LENGTH)
                .spareSegments(0)
                .build();
        try (BlockingJournalWriter writer = BlockingJournalWriter.open(config, _ -> {})) {
            EffectsSchemaVersions.flagAsRestored(writer.journal());
            if (original.role() != SiteRole.NONE) {
                SiteStore.override(original.restored(), writer.journal());
            }
            writer.sync();
        } catch (JournalOpenException | JournalFailedException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Fences a standby that has lost records. It would otherwise follow from its last mark, and a switchover would make
     * the loss the primary's.
     *
     * @return what the operator must know
     */
    static Optional<String> afterRepair(SiteRecords site, Journal copy) {
        SiteState state = site.state();
        if (state.role() == SiteRole.STANDBY || site.isRoleUnknown()) {
            SecureRandom ids = new SecureRandom();
            SiteEpoch epoch = state.epoch();
            // The promotion of a fenced site takes this as the last common mark.
            SiteEpoch.ForcedPromotion diverged = new SiteEpoch.ForcedPromotion(
                    epoch.forced().timeMs(), site.lastMark().id());
            SiteStore.override(
                    new SiteState(
                            state.deploymentId() == 0 ? ids.nextLong(1, Long.MAX_VALUE) : state.deploymentId(),
                            ids.nextLong(1, Long.MAX_VALUE),
                            SiteRole.FENCED,
                            new SiteEpoch(epoch.number(), epoch.primarySiteId(), epoch.startedMs(), diverged),
                            0),
                    copy);
            return Optional.of(
                    "the copy is fenced, because it differs from the primary; seed it again, or promote it if the primary is lost: role="
                            + site.passiveRole().orElseThrow());
        }
        if (state.role() != SiteRole.PRIMARY) {
            return Optional.empty();
        }
        cutOffStandby(site.lastMark(), copy);
        return Optional.of(
                "the copy is a primary, and its standby cannot follow it; promote the standby instead, which may have the lost records, or reseed it");
    }

    /**
     * Appends a mark that skips a sequence number, at which the standby of a repaired primary stops following. The
     * standby would otherwise keep a message queued that the primary has lost, and later drop its record with the
     * primary's segment.
     */
    private static void cutOffStandby(SiteMark last, Journal copy) {
        MarkId afterGap = new MarkId(last.sequence() + 2, new SecureRandom().nextLong(1, Long.MAX_VALUE));
        new SiteStore()
                .append(new SiteMark(afterGap, last.timeMs(), last.droppedSequence(), 0, true, last.shard()), copy);
    }
}
