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

    /** A follower has left its cluster this long after its last notice. */
    private static final long NODE_STOP_NS = TimeUnit.SECONDS.toNanos(8);

    /** By then the other followers find it unreachable, and it has not started again. */
    private static final long NOTICE_NS = TimeUnit.SECONDS.toNanos(2);

    /** By the bit of each node, the time of its last notice. */
    private final Map<Long, Long> noticeNs = new HashMap<>();

    private final LongSupplier nanoTime;
    private SiteStatus status = SiteStatus.UNKNOWN;
    private NodeStop lastNotice = NodeStop.NONE;
    private long heardNs;
    private long nodeStoppedNs;

    private boolean hasBeenAsked;
    private boolean hasResponded;
    private boolean isRejecting;

    /** Why the last attempt to reach it has failed, or what it has reached instead. */
    private SiteProblem failure = SiteProblem.Kind.UNREACHABLE.with("");

    /** When it has last responded, or has become reachable. */
    private long respondedNs;
    /** Set while only its requests arrive. A standby then gets no records, and a primary could not follow after a switchover. */
    private SiteProblem oneWay = SiteProblem.NONE;

    PartnerSite(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        heardNs = nanoTime.getAsLong();
        nodeStoppedNs = heardNs;
    }

    /** Notes the status in a request or response. Returns a problem if that is not from this site's partner, and so is ignored. */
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

    /** On a standby, the recent notices as one. Followers that stop together do not know of each other. */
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

    /** Whether it runs, but has a role that this site cannot learn. */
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

    /** Whether the last attempt to reach it has got a response. */
    boolean hasResponded() {
        return hasResponded;
    }

    boolean hasBeenAsked() {
        return hasBeenAsked;
    }

    /** The last that was heard, or {@link SiteStatus#UNKNOWN}. */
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

    /** Whether it is reachable, and has this role. */
    boolean is(SiteRole role) {
        return isReachable() && status.role() == role;
    }

    /** The last mark that it has applied or spooled; 0 unless it is a reachable standby of this epoch. */
    long standbySequence(SiteEpoch epoch) {
        return is(SiteRole.STANDBY) && status.state().epoch().equals(epoch)
                ? Math.max(status.mark().sequence(), status.shard().stored().sequence())
                : 0;
    }

    /** The problem that a standby reports, if only it can know that. */
    SiteProblem ownProblem() {
        SiteProblem.Kind kind = status.problem().kind();
        return kind == SiteProblem.Kind.UNREACHABLE
                        || kind == SiteProblem.Kind.NO_PRIMARY
                        || kind == SiteProblem.Kind.SETTINGS_DIFFER
                ? SiteProblem.NONE
                : status.problem().ofOtherSite();
    }

    /** The outcome of this site's own last attempt, whether or not the other site's requests arrive. */
    SiteProblem lastFailure() {
        return hasResponded ? SiteProblem.NONE : failure;
    }

    SiteProblem problem() {
        return isReachable() ? oneWay : failure;
    }
}
