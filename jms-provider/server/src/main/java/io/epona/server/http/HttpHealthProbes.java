package io.epona.server.http;

import io.epona.broker.EponaBroker;
import io.epona.broker.replica.ClusterView;
import java.util.List;
import java.util.Map;

/** The liveness, readiness and cluster membership probes, for supervisors, load balancers and rolling restarts. */
final class HttpHealthProbes {
    /** An event loop that does not respond within this time is considered stuck. */
    private static final long DEAD_MS = 10_000;

    private static final long BUSY_MS = 2_000;

    private final LocalNodeState local;

    HttpHealthProbes(LocalNodeState local) {
        this.local = local;
    }

    List<HttpRoute> routes() {
        return List.of(
                new HttpRoute("GET", "/health/live", this::live, HttpRouteCategory.HEALTH),
                new HttpRoute("GET", "/health/ready", this::ready, HttpRouteCategory.HEALTH),
                new HttpRoute("GET", "/health/member", this::member, HttpRouteCategory.HEALTH));
    }

    /** A broker is live during startup, since recovery can take long. So is a node that is not the leader. */
    private HttpHandlerResponse live(HttpHandlerRequest request) {
        return local.isStuck(DEAD_MS) || local.hasFailed() ? unavailable("broker does not respond") : status("live");
    }

    private HttpHandlerResponse ready(HttpHandlerRequest request) {
        boolean isServing =
                local.broker().filter(broker -> broker.responds(BUSY_MS)).isPresent();
        if (!isServing) {
            return unavailable(local.unavailability());
        } else if (local.broker().filter(EponaBroker::isWaitingForDiskSpace).isPresent()) {
            return unavailable("journal waits for disk space");
        }
        return local.view().filter(view -> view.self().isLagging()).isPresent()
                ? unavailable("no quorum replicates the leader's log: " + local.role())
                : status("ready");
    }

    /**
     * Reports whether the node counts towards the quorum. A single broker must be ready, unless it is a standby or
     * fenced. The other site plays no part, or its outage would stop a rolling update here.
     */
    private HttpHandlerResponse member(HttpHandlerRequest request) {
        if (!local.isClustered()) {
            return local.passiveSite()
                    .filter(_ -> !local.isSiteWaiting())
                    .map(site -> local.isStuck(BUSY_MS)
                            ? unavailable("site does not respond: role=" + site.role())
                            : status(site.role()))
                    .orElseGet(() -> ready(request));
        } else if (local.isStuck(BUSY_MS)) {
            return unavailable("node does not respond: " + local.role());
        }
        return local.view()
                .map(ClusterView::self)
                .filter(self -> self.role().isHealthy() && !self.isLagging() && !local.hasFailed())
                .map(self -> status(self.role().label()))
                .orElseGet(() -> unavailable("node is not a healthy member: " + local.role()));
    }

    private static HttpHandlerResponse status(String status) {
        return HttpHandlerResponse.json(Map.of("status", status));
    }

    private static HttpHandlerResponse unavailable(String problem) {
        return HttpHandlerResponse.error(HttpException.UNAVAILABLE, problem);
    }
}
