package io.epona.system.simulation;

import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.VirtualScheduler;
import jakarta.jms.JMSException;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Sends bursts of messages to random destinations; in a transacted mode, each burst is a transaction. */
final class ProducerWorker implements Worker {
    /** Its calls fail if anything delays them by a second. */
    static final String BYSTANDER_OPTIONS = "&sendTimeoutMs=1000&requestTimeoutMs=1000";

    private final Workload workload;
    private final Random random;
    private final Mode mode;
    private final List<Target> targets;
    private int remainingBursts;
    private boolean hasOwnGroups;

    ProducerWorker(Workload workload) {
        this(
                workload,
                Scenario.oneOf(workload.random, workload.scenario.modes(Mode.AUTO, Mode.AUTO, Mode.AUTO)),
                workload.scenario.targets());
    }

    private ProducerWorker(Workload workload, Mode mode, List<Target> targets) {
        this.workload = workload;
        this.random = workload.random;
        this.mode = mode;
        this.targets = targets;
        this.remainingBursts = 10 + random.nextInt(30);
    }

    /**
     * Sends to a queue without consumers, and to one that refuses, in groups of its own, so that nothing may delay it.
     */
    static ProducerWorker bystander(Workload workload) {
        // A move pauses senders, so its queues must be ones that stay where they are.
        List<Target> targets = Stream.of(Target.SINK, Target.REFUSING)
                .map(target -> workload.placement.isMovable(target) ? Target.REVOCABLE : target)
                .toList();
        ProducerWorker bystander = new ProducerWorker(workload, Mode.AUTO, targets);
        bystander.hasOwnGroups = true;
        return bystander;
    }

    @Override
    public Mode mode() {
        return mode;
    }

    @Override
    public void work(RecordingSession session) throws JMSException {
        if (hasOwnGroups) {
            session.useOwnGroups();
        }
        do {
            Coroutine.delay(random.nextLong(VirtualScheduler.ms(random.nextInt(4) == 0 ? 500 : 5)));
            boolean isSent = sendBurst(session);
            if (isSent && random.nextInt(8) > 0) {
                session.commit();
            } else {
                session.rollBack();
            }
            // Only now, because draining begins when all producers are done, and a commit may wait long for a full
            // queue.
            remainingBursts--;
        } while (!isDone()
                && session.isUsable()
                && random.nextInt(10) > (workload.scenario.has(Feature.SHORT_LIVED) ? 7 : 0));
    }

    private boolean sendBurst(RecordingSession session) {
        boolean isAsync = workload.uses(Feature.ASYNC_SENDS, 2);
        Target target = Scenario.oneOf(random, targets);
        workload.beforeCall();
        for (int left = 1 + random.nextInt(isAsync && !mode.isTransacted() ? 20 : 4); left > 0; left--) {
            target = random.nextBoolean() ? target : Scenario.oneOf(random, targets);
            if (!session.sendOrForge(SendStyle.draw(workload, target, mode.isTransacted(), isAsync))) {
                return false;
            }
        }
        return true;
    }

    @Override
    public boolean isDone() {
        return remainingBursts <= 0;
    }

    @Override
    public String toString() {
        return "producer " + mode;
    }
}
