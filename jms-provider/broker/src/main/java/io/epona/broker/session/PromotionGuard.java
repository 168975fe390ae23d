package io.epona.broker.session;

import io.epona.broker.effects.ProducerAdvancedEncoder;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.producer.DuplicateSendDetector;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.broker.storage.site.SiteState;
import io.epona.broker.storage.site.SiteStore;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.shard.ShardPromotion;
import java.time.Instant;

/**
 * Rejects a resume across a forced promotion by a client before wire version 27. Such a client would not report the
 * loss to its application, would resend messages that the old site may have delivered, and would claim deliveries by
 * message numbers that may have been reused. Event loop only.
 *
 * <p>Its connections that were opened after the promotion must still resume after a restart. Each is therefore
 * journaled as an internal producer, whose sequence is the time of the promotion.
 */
public final class PromotionGuard {
    /** Derives the internal producer's id from the connection's. */
    private static final long KEY_MASK = 0x5052_4F4D_4F54_4544L;

    private final SiteStore site;
    private final DuplicateSendDetector producers;
    private final JournalEffectWriter effects;

    public PromotionGuard(SiteStore site, DuplicateSendDetector producers, JournalEffectWriter effects) {
        this.site = site;
        this.producers = producers;
        this.effects = effects;
    }

    /** The last promotion of shards, which precedes the {@code Welcome}. */
    public ShardPromotion shardPromotion() {
        return site.cutState().promotion();
    }

    /** The state for the {@code Welcome}, from which newer clients detect a promotion themselves. */
    public SiteState siteState() {
        return site.state();
    }

    /**
     * Admits a new connection, or checks that a resuming one was admitted.
     *
     * @param isShardLink whether the client may be connecting to a further shard for the first time, which looks like a
     *     resume
     */
    public void onHello(ConnectionId connection, int version, boolean isResuming, boolean isShardLink) {
        if (!isResuming) {
            admit(connection, version);
        } else if (!isShardLink) {
            requireAdmitted(connection, version);
        }
        producers.adopt(keyOf(connection));
    }

    /** Records that a connection has no state from before the promotion. */
    void admit(ConnectionId connection, int version) {
        if (isAdmitted(connection, version)) {
            return;
        }
        if (!effects.reserve().admit(DiskUse.SITE_STATE, 1, ProducerAdvancedEncoder.BLOCK_LENGTH)) {
            producers.advance(keyOf(connection), forcedMs());
        } else {
            effects.producerAdvanced(keyOf(connection), forcedMs());
            producers.advance(keyOf(connection), forcedMs(), effects.lastPosition());
        }
    }

    /** Ends a connection that may predate the promotion, with an error code that no client version retries. */
    void requireAdmitted(ConnectionId connection, int version) {
        if (!isAdmitted(connection, version)) {
            throw new ProtocolViolationException(
                    ErrorCode.CLOSED_BY_ADMINISTRATOR,
                    ErrorCode.WORK_MAY_BE_LOST.label()
                            + " standby site was promoted by force, confirmed work may be lost; this client cannot resume, connect again: promoted="
                            + Instant.ofEpochMilli(forcedMs()) + " wireVersion=" + version);
        }
    }

    void onClosed(ConnectionId connection, boolean isOrderly) {
        if (!isOrderly) {
            producers.abandon(keyOf(connection));
        } else if (producers.forget(keyOf(connection))) {
            effects.producerForgotten(keyOf(connection));
        }
    }

    private boolean isAdmitted(ConnectionId connection, int version) {
        return version >= Protocol.SITE_EPOCH_VERSION || producers.lastSequence(keyOf(connection)) >= forcedMs();
    }

    private long forcedMs() {
        return site.state().epoch().forced().timeMs();
    }

    private static long keyOf(ConnectionId connection) {
        return (31 * connection.high() + connection.low()) ^ KEY_MASK;
    }
}
