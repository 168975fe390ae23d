package io.epona.broker.destination;

import io.epona.broker.queue.MessageQueue;
import io.epona.broker.queue.QueueName;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationProperties;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochClock;

/** Queues and topics as producers see them, as far as somebody has sent there, and who waits at them. Event loop only. */
public final class Targets {
    private static final int MANY = 1_000;

    private final Policies policies;
    private final EpochClock clock;
    private final TargetTable queues = new TargetTable();
    private final TargetTable topics = new TargetTable();
    private final Set<Intake> awaited = new LinkedHashSet<>();
    private final Backlogs backlogs;
    private final DeadLetterRoutes routes;

    public Targets(Policies policies, EpochClock clock) {
        this.policies = policies;
        this.clock = clock;
        this.backlogs = new Backlogs(policies);
        this.routes = new DeadLetterRoutes(policies);
    }

    /** What the queues hold of each destination that has limits or a last-value key. */
    public Backlogs backlogs() {
        return backlogs;
    }

    long nowMs() {
        return clock.time();
    }

    /** Null if nobody has sent there. */
    Target find(String name, boolean isQueue) {
        return (isQueue ? queues : topics).find(name.getBytes(StandardCharsets.UTF_8));
    }

    /** As {@link #find(String, boolean)}, by a name as messages have it. */
    public Target find(DirectBuffer buffer, int offset, int length, boolean isQueue) {
        return (isQueue ? queues : topics).find(buffer, offset, length);
    }

    /** Whether there are so many queues that those of the next messages are hardly in the processor's caches. */
    public boolean areMany() {
        return queues.count() >= MANY;
    }

    /** A message comes soon, most likely for the queue with this name; to be followed by {@link #fetch}. */
    public void expect(DirectBuffer buffer, int offset, int length) {
        queues.expect(buffer, offset, length);
    }

    /** Fetches what is needed to take in the messages that are expected, and expects no more. */
    public void fetch() {
        queues.fetch();
    }

    Target of(MessageQueue queue) {
        Target known = find(queue.name(), true);
        return known == null ? add(queues, Target.of(queue)) : known;
    }

    /** @param topic which is no pattern: nothing is sent to these */
    public Target of(Topic topic) {
        Target known = find(topic.name(), false);
        return known == null ? add(topics, Target.of(topic)) : known;
    }

    /** The queue for messages of a destination that are given up, empty for none. */
    public String deadLetterQueueOf(String name, boolean isQueue) {
        QueueName full = isQueue ? QueueName.ofQueue(name) : QueueName.ofTopic(name);
        return routes.deadLetterQueue(full);
    }

    /** Whether the log keeps messages of a topic that nobody needs any more. */
    public boolean isRetained(Topic topic) {
        return of(topic).isRetained();
    }

    /** Whether a topic has a limit by age. */
    public boolean limitsAge(Topic topic) {
        return policies.limits(topic.name(), true).maxAgeMs() > 0;
    }

    private Target add(TargetTable all, Target target) {
        all.add(target);
        restrict(target);
        return target;
    }

    /** Whether messages may be refused, or kept waiting, because of their destination. */
    public boolean mayRefuse() {
        return policies.mayRefuse();
    }

    /** Applies what is set for a destination now. */
    void restrict(Target target) {
        DestinationLimits limits = policies.limits(target.nameText(), !target.isQueue());
        DestinationProperties properties = policies.properties(target.nameText(), !target.isQueue());
        target.retain(policies.retention(target.nameText(), !target.isQueue()).isAny());
        Intake former = target.intake();
        boolean isFree = !limits.isAny() && !properties.isPausedForSenders();
        target.takeBy(isFree ? null : new Intake(this, target, limits, properties));
        if (former != null) {
            former.end();
        }
    }

    /** The queue or topic is gone. */
    void remove(String name, boolean isQueue) {
        Target target = (isQueue ? queues : topics).remove(name.getBytes(StandardCharsets.UTF_8));
        if (target != null) {
            target.retire();
            if (target.intake() != null) {
                target.intake().end();
            }
        }
    }

    void onAwaited(Intake intake) {
        awaited.add(intake);
    }

    /** Lets senders go on who waited for room, or for the end of a pause; whether there were any. */
    public boolean release() {
        if (awaited.isEmpty()) {
            return false;
        }
        boolean isAny = false;
        for (Intake intake : awaited.toArray(new Intake[0])) {
            isAny |= intake.release();
            if (intake.waitingCount() == 0) {
                awaited.remove(intake);
            }
        }
        return isAny;
    }

    /** How many senders wait. */
    public int waitingCount() {
        return awaited.stream().mapToInt(Intake::waitingCount).sum();
    }
}
