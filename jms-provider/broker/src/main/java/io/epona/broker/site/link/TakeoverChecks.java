package io.epona.broker.site.link;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.site.LocalSite;
import io.epona.broker.site.SiteAgent;
import io.epona.broker.site.SiteProblem;
import io.epona.protocol.ErrorCode;

/** The preconditions of a takeover that need a wait or a socket, which the agent does not have. */
final class TakeoverChecks {
    private static final long POLL_MS = 50;
    private static final long FIRST_ATTEMPT_TIMEOUT_MS = 8_000;

    /**
     * How long a shard's switchover waits for the scrub. It must be less than the time for which the command waits for
     * that shard.
     */
    private static final long SCRUB_TIMEOUT_MS = 10_000;

    private TakeoverChecks() {}

    /** Blocks until the agent can tell whether the primary responds, and requires free client ports. */
    static void beforePromotion(LocalSite site) throws NoAgentException, RequestRejectedException {
        Deadline deadline = Deadline.in(FIRST_ATTEMPT_TIMEOUT_MS);
        while (!site.query(SiteAgent::hasAskedPartner).orElseThrow(NoAgentException::new)) {
            if (deadline.hasPassed() || !LinkThreads.pause(POLL_MS)) {
                throw new RequestRejectedException(
                        ErrorCode.ILLEGAL_STATE, "site is still trying to reach the primary, try again");
            }
        }
        // An invalid file is no obstacle in an emergency, since the last valid one stays in force.
        SiteProblem host = site.checkHost().orElseThrow(NoAgentException::new);
        if (host.kind() == SiteProblem.Kind.CANNOT_LISTEN) {
            throw new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE, "cannot force a promotion, the site cannot listen: " + host.detail());
        }
    }

    /** Blocks while the standby verifies its journal. The primary still serves. */
    static void beforeSwitchover(LocalSite site) throws NoAgentException, RequestRejectedException {
        beforeSwitchover(site, Deadline.in(SCRUB_TIMEOUT_MS));
    }

    /** Blocks while the standby verifies its journal, and rejects the switchover if that takes beyond the deadline. */
    static void beforeSwitchover(LocalSite site, Deadline deadline) throws NoAgentException, RequestRejectedException {
        site.run(agent -> agent.scrub().request());
        while (site.query(agent -> agent.scrub().isRequested()).orElseThrow(NoAgentException::new)) {
            if (deadline.hasPassed() || !LinkThreads.pause(POLL_MS)) {
                throw rejection("the standby is still verifying its journal; repeat the command");
            }
        }
        SiteProblem damage = site.query(agent -> agent.scrub().outcome()).orElseThrow(NoAgentException::new);
        if (damage.exists()) {
            throw rejection(damage.message());
        }
        SiteProblem host = site.checkHost().orElseThrow(NoAgentException::new);
        if (host.exists()) {
            throw rejection(host.message());
        }
    }

    private static RequestRejectedException rejection(String reason) {
        return new RequestRejectedException(ErrorCode.ILLEGAL_STATE, "cannot switch over, " + reason);
    }
}
