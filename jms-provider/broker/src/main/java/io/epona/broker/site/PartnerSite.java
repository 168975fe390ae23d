package io.epona.broker.site;

import io.epona.broker.storage.site.SiteEpoch;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteState;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The last known status of the deployment's other site. Confined to the journal's owner. */
final class PartnerSite {
    /** A site counts as reachable for this long after it was heard. */
    static final long TIMEOUT_MS = 3_000;

    /** A site that refuses connections, and has sent no request for this long, is down. */
    private static final long STOPPED_MS = 500;

    /** The time after its last notice of a shutdown by which a follower has left its cluster. */
    private static final long NODE_STOP_NS = TimeUnit.SECONDS.toNanos(8);

    /**
     * How long a follower's notice of its shutdown is passed on. After that time the other followers find it
     * unreachable, and it has not started again yet.
     */
    private static final long NOTICE_NS = TimeUnit.SECONDS.toNanos(2);

    /** The time of each node's last notice of its shutdown, by the node's bit in {@link NodeStop}. */
    private final Map<Long, Long> noticeNs = new HashMap<>();

    private final LongSupplier nanoTime;
    private SiteStatus status = SiteStatus.UNKNOWN;
    private NodeStop lastNotice = NodeStop.NONE;
    private long heardNs;
    private long nodeStoppedNs;

    private boolean hasBeenAsked;
    private boolean hasResponded;
    private boolean isRejecting;

    /** Why the last attempt to reach the other site has failed, or has reached the wrong site. */
    private SiteProblem failure = SiteProblem.Kind.UNREACHABLE.with("");

    /** When the other site has last responded, or has become reachable. */
    private long respondedNs;
    /**
     * The problem while the other site can connect to this one, but not the reverse. A standby then gets no records,
     * and a primary could not follow after a switchover.
     */
    private SiteProblem oneWay = SiteProblem.NONE;

    PartnerSite(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        heardNs = nanoTime.getAsLong();
        nodeStoppedNs = heardNs;
    }

    /**
     * Notes the status in a request or response. Returns a problem if that is not from this site's partner, and so is
     * ignored.
     */
    SiteProblem onStatus(SiteStatus heard, SiteState own) {
        SiteProblem mismatch = mismatch(heard.state(), own);
        if (mismatch.exists()) {
            failure = mismatch;
        } else {
            if (!isReachable()) {
                respondedNs = nanoTime.getAsLong();
                oneWay = SiteProblem.NONE;
            }
            status = heard;
            heardNs = nanoTime.getAsLong();
        }
        return mismatch;
    }

    private SiteProblem mismatch(SiteState other, SiteState own) {
        if (other.role() == SiteRole.NONE) {
            return (own.role().isWritable() ? SiteProblem.Kind.NO_STANDBY : SiteProblem.Kind.NO_PRIMARY).with("");
        } else if (other.deploymentId() != own.deploymentId() && other.deploymentId() != 0 && own.deploymentId() != 0) {
            return SiteProblem.Kind.OTHER_DEPLOYMENT.with("deployment=" + Long.toHexString(own.deploymentId())
                    + " other=" + Long.toHexString(other.deploymentId()));
        } else if (other.siteId() == own.siteId()) {
            return SiteProblem.Kind.SAME_SITE.with("site=" + Long.toHexString(own.siteId()));
        }
        // A fenced site returns from its reseed with another id.
        boolean isThird = isReachable()
                && status.role() != SiteRole.FENCED
                && other.siteId() != status.state().siteId()
                && !other.epoch().supersedes(own.epoch());
        return isThird && own.role() == SiteRole.PRIMARY
                ? SiteProblem.Kind.SECOND_STANDBY.with(
                        "standby=" + Long.toHexString(status.state().siteId()))
                : SiteProblem.NONE;
    }

    void onRequest(SiteRequest request) {
        if (request.stop().exists()) {
            lastNotice = request.stop();
            noticeNs.put(Long.lowestOneBit(lastNotice.stopping()), nanoTime.getAsLong());
            nodeStoppedNs = nanoTime.getAsLong() + NODE_STOP_NS;
        }
    }

    /**
     * On a standby, merges the recent shutdown notices of the primary's followers, since followers that stop together
     * do not know of each other.
     */
    NodeStop nodeStop() {
        noticeNs.values().removeIf(timeNs -> nanoTime.getAsLong() - timeNs > NOTICE_NS);
        long stopping = noticeNs.keySet().stream().mapToLong(Long::longValue).sum();
        return new NodeStop(stopping, lastNotice.reachable(), lastNotice.quorum());
    }

    /** Whether the primary site may be about to lose its quorum. */
    boolean isNodeStopping() {
        return nanoTime.getAsLong() - nodeStoppedNs < 0;
    }

    void onResponded() {
        isRejecting = false;
        onAsked("");
    }

    void onUnreachable(LinkFailure attempt) {
        isRejecting = attempt.kind() == LinkFailure.Kind.REJECTION;
        onAsked(attempt.reason());
    }

    /**
     * Whether the other site rejects this site's connections and sends no requests, so that it runs with an unknown
     * role.
     */
    boolean isRejecting() {
        return isRejecting && !isReachable();
    }

    private void onAsked(String reason) {
        hasBeenAsked = true;
        hasResponded = reason.isEmpty();
        if (hasResponded) {
            respondedNs = nanoTime.getAsLong();
        }
        oneWay = TimeUnit.NANOSECONDS.toMillis(heardNs - respondedNs) >= TIMEOUT_MS
                ? SiteProblem.Kind.ONE_WAY.with("cause=" + reason)
                : SiteProblem.NONE;
        failure = SiteProblem.Kind.UNREACHABLE.with(reason.isEmpty() ? "" : "cause=" + reason);
    }

    /** Whether the last attempt to reach the other site has got a response. */
    boolean hasResponded() {
        return hasResponded;
    }

    boolean hasBeenAsked() {
        return hasBeenAsked;
    }

    /** The other site's last known status, or {@link SiteStatus#UNKNOWN}. */
    SiteStatus status() {
        return status;
    }

    long silentMs() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - heardNs);
    }

    boolean isReachable() {
        return status.role() != SiteRole.NONE && silentMs() < TIMEOUT_MS;
    }

    boolean isAway() {
        return !isReachable() || !hasResponded && silentMs() >= STOPPED_MS;
    }

    /** Whether the other site is reachable, and has this role. */
    boolean is(SiteRole role) {
        return isReachable() && status.role() == role;
    }

    /** The last mark that the other site has applied or spooled; 0 unless it is a reachable standby of this epoch. */
    long standbySequence(SiteEpoch epoch) {
        return is(SiteRole.STANDBY) && status.state().epoch().equals(epoch)
                ? Math.max(status.mark().sequence(), status.shard().stored().sequence())
                : 0;
    }

    /** The problem that the other site reports, except for the kinds that this site detects by itself. */
    SiteProblem ownProblem() {
        SiteProblem.Kind kind = status.problem().kind();
        return kind == SiteProblem.Kind.UNREACHABLE
                        || kind == SiteProblem.Kind.NO_PRIMARY
                        || kind == SiteProblem.Kind.SETTINGS_DIFFER
                ? SiteProblem.NONE
                : status.problem().ofOtherSite();
    }

    /** The failure of this site's last attempt to reach the other, if any, even if the other site's requests arrive. */
    SiteProblem lastFailure() {
        return hasResponded ? SiteProblem.NONE : failure;
    }

    SiteProblem problem() {
        return isReachable() ? oneWay : failure;
    }
}
