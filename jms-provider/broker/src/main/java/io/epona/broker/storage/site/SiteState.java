package io.epona.broker.storage.site;

import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.effects.SiteStateSetDecoder;
import io.epona.broker.effects.SiteStateSetEncoder;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.report.PromotionRow;
import io.epona.protocol.shard.ShardCut;
import org.agrona.DirectBuffer;

/**
 * The durable identity and role of a site.
 *
 * @param deploymentId shared by a primary and its standby; 0 until the standby is bootstrapped
 * @param siteId random, and new with each bootstrap
 * @param restorableSequence on a standby, the first mark up to which its log is a consistent state; the promotion of a
 *     fenced site sets it to the last mark
 */
public record SiteState(long deploymentId, long siteId, SiteRole role, SiteEpoch epoch, long restorableSequence) {
    public static final SiteState NONE = new SiteState(0, 0, SiteRole.NONE, SiteEpoch.NONE, 0);

    /** The record type. */
    public static final int TYPE = SiteStateSetEncoder.TEMPLATE_ID;

    public SiteState as(SiteRole newRole, SiteEpoch newEpoch) {
        return new SiteState(deploymentId, siteId, newRole, newEpoch, restorableSequence);
    }

    /**
     * The state of a restored copy. It keeps only the start of the epoch, so that its own deployment begins later on
     * any clock.
     */
    public SiteState restored() {
        return NONE.as(SiteRole.NONE, SiteEpoch.NONE.withStart(epoch.startedMs()));
    }

    /**
     * The state after a forced promotion.
     *
     * @param otherNumber the number of the other site's last known epoch
     */
    public SiteState promoted(MarkId last, long otherNumber, long nowMs) {
        // A fenced site has gone its own way since the promotion that fenced it.
        boolean isFenced = role == SiteRole.FENCED;
        MarkId common = isFenced ? epoch.forced().mark() : last;
        long number = Math.max(epoch.number(), otherNumber) + 1;
        SiteEpoch next = new SiteEpoch(number, siteId, nowMs, new SiteEpoch.ForcedPromotion(nowMs, common));
        return restorableFrom(isFenced ? last.sequence() : 0).as(SiteRole.PRIMARY, next);
    }

    public SiteState restorableFrom(long sequence) {
        return new SiteState(deploymentId, siteId, role, epoch, Math.max(restorableSequence, sequence));
    }

    public PromotionRow promotionRow() {
        return new PromotionRow(
                deploymentId, epoch.number(), epoch.forced().mark().sequence());
    }

    /** This site's part of a cut at a mark. */
    public ShardCut.Part cutPart(int shard, long sequence) {
        return new ShardCut.Part(shard, deploymentId, sequence, epoch.forced().timeMs());
    }

    /** Decodes the body of a record of this {@link #TYPE}. */
    public static SiteState decode(DirectBuffer buffer, int offset) {
        return of(new SiteStateSetDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder()));
    }

    static SiteState of(SiteStateSetDecoder effect) {
        SiteEpoch.ForcedPromotion forced = new SiteEpoch.ForcedPromotion(
                effect.forcedMs(), new MarkId(effect.forcedSequence(), effect.forcedRunId()));
        return new SiteState(
                effect.deploymentId(),
                effect.siteId(),
                SiteRole.of(effect.role()),
                new SiteEpoch(effect.epoch(), effect.primarySiteId(), effect.startedMs(), forced),
                effect.restorableSequence());
    }

    DirectBuffer encode() {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(new byte[MessageHeaderEncoder.ENCODED_LENGTH + SiteStateSetEncoder.BLOCK_LENGTH]);
        new SiteStateSetEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .deploymentId(deploymentId)
                .siteId(siteId)
                .epoch(epoch.number())
                .primarySiteId(epoch.primarySiteId())
                .startedMs(epoch.startedMs())
                .forcedMs(epoch.forced().timeMs())
                .forcedSequence(epoch.forced().mark().sequence())
                .forcedRunId(epoch.forced().mark().incarnation())
                .restorableSequence(restorableSequence)
                .role((short) role.ordinal());
        return buffer;
    }
}
