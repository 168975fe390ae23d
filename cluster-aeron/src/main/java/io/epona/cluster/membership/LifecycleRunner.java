package io.epona.cluster.membership;

import io.epona.cluster.base.ClusterNodeThreads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs a {@link NodeLifecycle} on the system's clock: its steps on the calling thread, and each job on a thread of its
 * own.
 */
public final class LifecycleRunner implements NodeLifecycle.Host {
    private final List<Thread> jobs = new ArrayList<>();
    private volatile Thread thread;

    /** Blocks until the node may start. No job touches its files after this has returned or thrown. */
    public void admit(ClusterJoinCoordinator coordinator) throws IOException {
        thread = Thread.currentThread();
        try {
            while (!coordinator.isAdmitted()) {
                LockSupport.parkNanos(coordinator.doWork());
            }
        } finally {
            thread = null;
            jobs.forEach(ClusterNodeThreads::join);
            coordinator.close();
        }
    }

    /** Blocks until the node has left the cluster. */
    public void participate(ClusterParticipation participation) {
        thread = Thread.currentThread();
        participation.scanner().start();
        while (!participation.hasEnded()) {
            try {
                LockSupport.parkNanos(participation.doWork());
            } catch (Throwable e) {
                participation.onFault(e);
            }
        }
        participation.scanner().close();
        participation.reportEnd();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void execute(Runnable job) {
        jobs.removeIf(each -> !each.isAlive());
        Thread worker = ClusterNodeThreads.daemon("epona-node-job", job);
        jobs.add(worker);
        worker.start();
    }

    @Override
    public void wake() {
        LockSupport.unpark(thread);
    }
}
