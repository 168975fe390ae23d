package io.epona.broker.site.link;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.SiteEndpoint;
import io.epona.broker.site.LocalSite;
import io.epona.broker.site.SiteAgent;
import io.epona.broker.site.SiteAgentRunner;
import io.epona.broker.site.SitePhase;
import io.epona.broker.site.SiteRequest;
import io.epona.broker.site.SiteResponse;
import io.epona.broker.site.SiteStatus;
import io.epona.broker.storage.site.SiteRole;
import io.epona.protocol.ErrorCode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Passes authorized commands to the agent, audits them, and waits for their outcome. Thread-safe. */
final class RoleCommands {
    private static final long POLL_MS = 50;

    private final LocalSite site;
    private final SiteEndpoint partner;
    private final LinkThreads threads;

    RoleCommands(LocalSite site, SiteEndpoint partner, LinkThreads threads) {
        this.site = site;
        this.partner = partner;
        this.threads = threads;
    }

    ShardStepHandler newShardSteps(SiteCaller caller) {
        return new ShardStepHandler(site, caller, partner, threads);
    }

    /**
     * Returns the site's status. A standby's ports and files are checked first, so that an operator sees the effect of
     * a repair at once.
     */
    SiteStatus status() throws NoAgentException {
        site.checkHostOfStandby();
        return site.query(SiteAgent::status).orElseThrow(NoAgentException::new);
    }

    /** Makes this site the primary. Does nothing if it already is, so that a repeated command does not switch back. */
    RoleChange switchOver(SiteCaller caller, Deadline deadline) throws NoAgentException, RequestRejectedException {
        SiteStatus before = status();
        if (before.phase().isTransient()) {
            // Clients would otherwise wait while this site reopens its journal.
            throw new NoAgentException();
        } else if (before.role() == SiteRole.STANDBY) {
            TakeoverChecks.beforeSwitchover(site, deadline.halfway());
            caller.audit("switchover requested", "epoch", epochOf(before));
            requestHandOver(before, deadline);
        } else if (before.isPassive() || before.role() == SiteRole.NONE) {
            throw rejection("only a standby that is seeded can take over: role="
                    + before.role().label());
        }
        return new RoleChange(before, awaitServing(deadline), List.of());
    }

    private void requestHandOver(SiteStatus own, Deadline deadline) throws RequestRejectedException {
        SiteConnection primary;
        try {
            primary = AgentSearch.connect(partner, threads, deadline);
        } catch (IOException e) {
            throw rejection("cannot switch over without the primary, " + e.getMessage());
        }
        boolean isDecided;
        try (primary) {
            primary.call(FrameType.HAND_OVER, new BlockWriter().block(SiteCodec.encode(own)));
            isDecided = awaitDecision(primary, own, deadline);
        } catch (IOException _) {
            // The primary reopens its journal after either outcome.
            isDecided = false;
        }
        while (!isDecided && epochOf(site.lastStatus()) <= epochOf(own) && pause(deadline)) {
            try (SiteConnection again = AgentSearch.connect(partner, threads, deadline)) {
                isDecided = awaitDecision(again, own, deadline);
            } catch (IOException _) {
                isDecided = false;
            }
        }
    }

    /** Returns whether the primary has given up its role in time. */
    private static boolean awaitDecision(SiteConnection primary, SiteStatus own, Deadline deadline)
            throws IOException, RequestRejectedException {
        while (pause(deadline)) {
            SiteStatus status = primary.status();
            if (epochOf(status) > epochOf(own)) {
                return true;
            } else if (status.phase() == SitePhase.SERVING) {
                throw rejection("switchover was cancelled, and the other site serves again; see its log: epoch="
                        + epochOf(status));
            }
        }
        return false;
    }

    /**
     * Starts the switchover that the standby has asked for, unless it is under way. A delayed request of an earlier
     * epoch is rejected.
     */
    SiteStatus handOver(SiteCaller caller, SiteStatus standby) throws NoAgentException, RequestRejectedException {
        SiteStatus status = call(agent -> {
            SiteResponse own = agent.onRequest(new SiteRequest(standby, Optional.empty()));
            if (own.refusal().exists()) {
                throw rejection("cannot switch over, " + own.refusal().message());
            } else if (!isHandingOver(agent.phase())) {
                if (epochOf(own.status()) != epochOf(standby)) {
                    throw rejection("cannot switch over, the sites' epochs differ: epoch=" + epochOf(own.status())
                            + " standbyEpoch=" + epochOf(standby));
                }
                agent.switchOver();
            }
            return agent.status();
        });
        caller.audit("switchover started", "epoch", epochOf(status));
        return status;
    }

    private static boolean isHandingOver(SitePhase phase) {
        return phase == SitePhase.STOPPING || phase == SitePhase.SEALED || phase == SitePhase.DEMOTED;
    }

    RoleChange promote(SiteCaller caller, Deadline deadline) throws NoAgentException, RequestRejectedException {
        TakeoverChecks.beforePromotion(site);
        RoleChange started = call(agent -> {
            SiteStatus before = agent.status();
            agent.promote();
            return new RoleChange(before, agent.status(), agent.preparedBranches());
        });
        caller.audit(
                "promotion forced",
                "epoch",
                epochOf(started.before()),
                "mark",
                started.before().mark().sequence());
        return new RoleChange(started.before(), awaitServing(deadline), started.preparedBranches());
    }

    SiteStatus reseed(SiteCaller caller) throws NoAgentException, RequestRejectedException {
        SiteStatus before = call(agent -> {
            SiteStatus status = agent.status();
            agent.reseed();
            return status;
        });
        caller.audit("reseed started", "role", before.role().label(), "epoch", epochOf(before));
        return before;
    }

    /**
     * Waits until the site serves and has a role, or until the deadline, and returns its status. A serving agent
     * responds only once the client ports are open, and a site's first role is journaled after that.
     */
    private SiteStatus awaitServing(Deadline deadline) {
        SiteStatus status;
        do {
            status = site.query(SiteAgent::status).orElse(SiteStatus.UNKNOWN);
        } while ((status.phase() != SitePhase.SERVING || status.role() == SiteRole.NONE) && pause(deadline));
        return status;
    }

    private <T> T call(SiteAgentRunner.Call<T> call) throws NoAgentException, RequestRejectedException {
        return site.call(call).orElseThrow(NoAgentException::new);
    }

    private static boolean pause(Deadline deadline) {
        return !deadline.hasPassed() && LinkThreads.pause(POLL_MS);
    }

    private static long epochOf(SiteStatus status) {
        return status.state().epoch().number();
    }

    private static RequestRejectedException rejection(String reason) {
        return new RequestRejectedException(ErrorCode.ILLEGAL_STATE, reason);
    }
}
