package io.epona.jms.link;

import io.epona.jms.session.ErrorCodeAndText;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.ShardPromotion;
import java.time.Instant;
import java.util.function.Consumer;

/**
 * Follows the site that one connection uses, and notices when that is superseded or was promoted by force. Event loop
 * only.
 */
final class SiteTracker {
    private static final AsyncLogger LOG = AsyncLogger.of(SiteTracker.class);

    private final KnownEpochs known;
    private final String entryAddress;
    private final ShardListener shards;
    private final Consumer<ErrorCodeAndText> leave;

    /** The epoch of the connection's site; null before the first handshake. */
    private volatile AnnouncedEpoch current;

    /** @param leave closes the link, and discards its unread frames */
    SiteTracker(KnownEpochs known, String entryAddress, ShardListener shards, Consumer<ErrorCodeAndText> leave) {
        this.leave = leave;
        this.known = known;
        this.entryAddress = entryAddress;
        this.shards = shards;
    }

    /** Why a site must not be used; usually null. */
    ErrorCodeAndText refusalOf(AnnouncedEpoch epoch) {
        if (isReplaced(epoch)) {
            return new ErrorCodeAndText(
                    ErrorCode.SITE_SUPERSEDED,
                    "the shards have been promoted at another site: epoch=" + epoch.number());
        }
        AnnouncedEpoch latest = known.latest(entryAddress, epoch);
        return epoch.isBefore(latest)
                ? new ErrorCodeAndText(
                        ErrorCode.SITE_SUPERSEDED,
                        "another site has been promoted: epoch=" + epoch.number() + " seenEpoch=" + latest.number())
                : null;
    }

    /**
     * Why the current site must no longer be used, as when another connection has found its successor; usually null.
     */
    ErrorCodeAndText refusal() {
        return refusalOf(current);
    }

    private boolean isReplaced(AnnouncedEpoch epoch) {
        return known.isReplaced(entryAddress, epoch.deploymentId(), epoch.forcedMs());
    }

    void onShardsPromoted(ShardPromotion promotion) {
        known.add(entryAddress, promotion);
    }

    /**
     * Closes the link if a promotion has replaced its site. Called before any connection of the runtime uses a promoted
     * shard.
     */
    void leaveIfReplaced(ShardPromotion promotion) {
        if (isReplaced(current)) {
            leave.accept(refusal());
            shards.onReplaced(promotion);
        }
    }

    /** The time of the last forced promotion of the current site. The handshake must be complete; any thread. */
    long forcedMs() {
        return current.forcedMs();
    }

    void close() {
        known.deregister(this);
    }

    /**
     * Returns the warning for the application if there was a forced promotion since the last handshake, otherwise null.
     */
    ErrorCodeAndText accept(AnnouncedEpoch epoch) {
        boolean isResumed = current != null;
        // A new connection has lost nothing, but it may replace one that gave up before the promotion.
        AnnouncedEpoch previous = isResumed ? current : known.latest(entryAddress, epoch);
        current = epoch;
        known.add(entryAddress, epoch);
        if (epoch.deploymentId() != 0) {
            known.register(this);
        }
        if (epoch.forcedMs() == previous.forcedMs()) {
            return null;
        }
        String text = "standby site was promoted by force, confirmed work may be lost: epoch=" + epoch.number()
                + " promoted=" + Instant.ofEpochMilli(epoch.forcedMs())
                + (shards.map() == null ? "" : " shard=" + shards.shard());
        LOG.warn("{} {}", ErrorCode.WORK_MAY_BE_LOST.label(), text);
        return isResumed ? new ErrorCodeAndText(ErrorCode.WORK_MAY_BE_LOST, text) : null;
    }
}
