package io.epona.server.cluster;

import io.epona.broker.replica.ClusterView;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Reads a view by which a command may decide to take a node out. */
final class FreshClusterView {
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private FreshClusterView() {}

    /**
     * A follower or a link that has just failed still counts for a few seconds. So this waits until each has either
     * worked since the call began, or counts no more.
     *
     * @param minWaitMs does not apply if the node cannot stop
     */
    static ClusterView without(int node, LeaderConnection leader, ClusterChoice choice, long minWaitMs)
            throws CommandFailedException, JMSException, IOException {
        long startNs = System.nanoTime();
        while (true) {
            long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            ClusterView view = choice.requireChosen(leader.view());
            int last = view.members().size() - 1;
            if (node < 0 || node > last) {
                throw new CommandFailedException(
                        CliExitCode.USAGE, "no such node: node=" + node + " allowed=0.." + last, null);
            } else if (!view.canStop(node) || elapsedMs >= minWaitMs && view.isFreshWithout(node, elapsedMs)) {
                return view;
            }
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
    }
}
