package io.epona.jms.link;

import io.epona.jms.session.ErrorCodeAndText;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import java.time.Instant;

/** Follows the site that one connection uses, and notices when that is superseded or was promoted by force. Event loop only. */
final class SiteTracker {
    private static final AsyncLogger LOG = AsyncLogger.of(SiteTracker.class);

    private final KnownEpochs known;
    private final String entryAddress;
    private final ShardListener shards;

    /** Null before the first handshake. */
    private AnnouncedEpoch current;

    SiteTracker(KnownEpochs known, String entryAddress, ShardListener shards) {
        this.known = known;
        this.entryAddress = entryAddress;
        this.shards = shards;
    }

    /** Why a site must not be used; usually null. */
    ErrorCodeAndText refusalOf(AnnouncedEpoch epoch) {
        AnnouncedEpoch latest = known.latest(entryAddress, epoch);
        return epoch.isBefore(latest)
                ? new ErrorCodeAndText(
                        ErrorCode.SITE_SUPERSEDED,
                        "another site has been promoted: epoch=" + epoch.number() + " seenEpoch=" + latest.number())
                : null;
    }

    /** The same for the current site, whose successor another connection may have found. */
    ErrorCodeAndText refusal() {
        return refusalOf(current);
    }

    /** Returns the warning for the application if there was a forced promotion since the last handshake, otherwise null. */
    ErrorCodeAndText accept(AnnouncedEpoch epoch) {
        boolean isResumed = current != null;
        // A new connection has lost nothing, but it may replace one that gave up before the promotion.
        AnnouncedEpoch previous = isResumed ? current : known.latest(entryAddress, epoch);
        current = epoch;
        known.add(entryAddress, epoch);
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
