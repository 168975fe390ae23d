package io.epona.broker.site.link;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.site.LocalSite;
import io.epona.broker.site.SiteAgent;
import io.epona.broker.site.SitePhase;
import io.epona.protocol.ErrorCode;
import java.util.Optional;

/** The preconditions of a takeover that need a wait or a socket, which the agent does not have. */
final class TakeoverChecks {
    private static final long POLL_MS = 50;
    private static final long FIRST_ATTEMPT_TIMEOUT_MS = 8_000;

    private TakeoverChecks() {}

    /** Blocks until the agent can tell whether the primary responds. */
    static void beforePromotion(LocalSite site) throws NoAgentException, RequestRejectedException {
        Deadline deadline = Deadline.in(FIRST_ATTEMPT_TIMEOUT_MS);
        while (!site.query(SiteAgent::hasAskedPartner).orElseThrow(NoAgentException::new)) {
            if (deadline.hasPassed() || !LinkThreads.pause(POLL_MS)) {
                throw new RequestRejectedException(
                        ErrorCode.ILLEGAL_STATE, "site is still trying to reach the primary, try again");
            }
        }
    }

    /** Tries the client ports on the agent's thread, so that the site cannot start to listen on them meanwhile. */
    static void beforeSwitchover(LocalSite site) throws NoAgentException, RequestRejectedException {
        Optional<String> problem = site.query(
                        agent -> agent.phase() == SitePhase.PASSIVE ? site.probePorts() : Optional.<String>empty())
                .orElseThrow(NoAgentException::new);
        if (problem.isPresent()) {
            throw new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE, "cannot switch over, the standby cannot listen: " + problem.get());
        }
    }
}
