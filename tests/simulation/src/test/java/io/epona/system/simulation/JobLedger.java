package io.epona.system.simulation;

import io.epona.system.simulation.gateway.ProtocolClient.Delivery;
import io.epona.system.simulation.world.AcceptedSocket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * Checks that dead-lettering depends on the job. A delivery may count if a worker has begun the job, or has left when
 * it was next in line. Those that were prefetched behind it only mark the job as redelivered.
 */
final class JobLedger {
    static final int MAX_DELIVERIES = 4;

    /** The manual's allowance for a job that was next in line. */
    private static final int EXTRA_DELIVERIES = 5;

    private static final int POISON_ONE_IN = 11;

    private final Workload workload;
    private final Map<Integer, Job> jobs = new HashMap<>();
    private final List<Subscription> subscriptions = new ArrayList<>();

    private static final class Job {
        private final long sentMs;
        private int begunCount;
        private int failuresWithoutFaults;

        Job(long sentMs) {
            this.sentMs = sentMs;
        }
    }

    /** @param prefetched what its worker has not begun, as far as that has arrived */
    private record Subscription(long openedMs, AcceptedSocket gateway, Queue<Delivery> prefetched) {
        boolean mayHaveHadNext(int id, Job job, long deadMs) {
            boolean isNext = prefetched.isEmpty()
                    || MessageBodies.idOf(prefetched.element().properties()) == id;
            return (isNext || gateway.hasLostBroker()) && openedMs <= deadMs && !gateway.hasEndedBefore(job.sentMs);
        }
    }

    JobLedger(Workload workload) {
        this.workload = workload;
    }

    /** Whether every worker fails at this job. */
    boolean isPoison(int id) {
        return id % POISON_ONE_IN == 0;
    }

    void onSent(int id) {
        jobs.put(id, new Job(workload.scheduler.nowMs()));
    }

    void onSubscribed(AcceptedSocket gateway, Queue<Delivery> prefetched) {
        subscriptions.add(new Subscription(workload.scheduler.nowMs(), gateway, prefetched));
    }

    /** Ignores other messages than jobs. */
    void onReceived(int id) {
        if (jobs.containsKey(id)) {
            jobs.get(id).begunCount++;
        }
    }

    void onFailed(int id) {
        if (workload.isDraining() && ++jobs.get(id).failuresWithoutFaults > MAX_DELIVERIES + EXTRA_DELIVERIES) {
            workload.observer.fail("poison message is never dead-lettered: message=m" + id, null);
        }
    }

    void onDeadLettered(int id, long deadMs) {
        Job job = jobs.get(id);
        long nextCount = subscriptions.stream()
                .filter(subscription -> subscription.mayHaveHadNext(id, job, deadMs))
                .count();
        String counts = "message=m" + id + " begun=" + job.begunCount + " nextInLine=" + nextCount;
        workload.observer.count(isPoison(id) ? "poison message dead-lettered" : "job dead-lettered", counts);
        if (job.begunCount + nextCount < MAX_DELIVERIES) {
            workload.observer.fail("job is dead-lettered for deliveries that were only prefetched: " + counts, null);
        }
    }
}
