package io.epona.consensus;

import io.aeron.CommonContext;
import io.aeron.Image;
import io.aeron.Subscription;
import io.epona.shaded.io.aeron.cluster.client.ClusterEvent;
import io.epona.shaded.io.aeron.cluster.service.ClusteredServiceAgent;
import io.epona.shaded.io.aeron.cluster.service.ClusteredServiceContainer;
import java.util.concurrent.TimeUnit;

/**
 * Gives a deadline to a follower's service when it joins the leader's log. If the leader has just closed that, Aeron's
 * service would wait for ever, and the consensus module for the service. Confined to the module's thread.
 */
public final class CorrectedServiceAgent extends ClusteredServiceAgent {
    /** In place of an id in the service's acknowledgement of a join. */
    static final long JOIN_FAILED = -2;

    /** The consensus module has the stream already, so the driver links it at once or never. */
    private static final long JOIN_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Called by Aeron. */
    public CorrectedServiceAgent(ClusteredServiceContainer.Context context) {
        super(context);
    }

    @Override
    public Image awaitImage(int sessionId, Subscription subscription) {
        long startNs = nanoClock.nanoTime();
        while (subscription.channel().startsWith(CommonContext.UDP_CHANNEL)
                && subscription.imageBySessionId(sessionId) == null) {
            if (nanoClock.nanoTime() - startNs > JOIN_TIMEOUT_NS) {
                while (!consensusModuleProxy.ack(logPosition, clusterTime, ackId, JOIN_FAILED, serviceId)) {
                    idle();
                }
                ackId++;
                throw new ClusterEvent("leader's log has ended before the service could join it");
            }
            idle();
        }
        return super.awaitImage(sessionId, subscription);
    }
}
