package io.epona.broker.delivery;

import io.epona.broker.agent.RefusedException;
import io.epona.broker.agent.ViolationException;
import io.epona.broker.destination.Destinations;
import io.epona.broker.destination.Requester;
import io.epona.broker.destination.Sender;
import io.epona.broker.destination.Target;
import io.epona.broker.message.EncodedMessage;
import io.epona.broker.message.EncodedMessage.Part;
import io.epona.broker.queue.EntryGroup;
import io.epona.broker.queue.EntryTraits;
import io.epona.broker.queue.Insertion;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.selector.GroupReader;
import io.epona.broker.store.EffectWriter;
import io.epona.broker.store.EffectWriter.Origin;
import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.broker.store.LogReferences;
import io.epona.broker.store.MessageMemory;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.DestinationKind;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Puts messages where they belong: into the journal or memory, and into the queues of their destination. */
public final class Publisher {
    private static final Logger LOGGER = LoggerFactory.getLogger(Publisher.class);
    private static final Origin NO_ORIGIN = new Origin(0, 0);

    /** Of a message that is in one queue. */
    private static final IntArrayList NO_DELIVERIES = new IntArrayList(new int[1], 1, 0);

    private final Destinations destinations;
    private final EffectWriter effects;
    private final MessageMemory memory;
    private final LogReferences references;
    private final boolean isJournalDurable;
    private final EncodedMessage encoded = new EncodedMessage();
    private final GroupReader groups = new GroupReader();
    /** The message that {@link #encoded} looks at. */
    private StoredMessage read;

    private final LongArrayList againDueMs = new LongArrayList(new long[1], 1, 0);
    private final IntArrayList durableTargets = new IntArrayList();
    private final List<MessageQueue> selected = new ArrayList<>();
    private final EpochClock clock;
    private long lastNumber;
    private long publishedCount;
    /** Whether no message has come since the last duty cycle. */
    private boolean isNewCycle;

    public Publisher(
            Destinations destinations,
            EffectWriter effects,
            MessageMemory memory,
            LogReferences references,
            boolean isJournalDurable,
            EpochClock clock) {
        this.destinations = destinations;
        this.references = references;
        this.effects = effects;
        this.memory = memory;
        this.isJournalDurable = isJournalDurable;
        this.clock = clock;
    }

    public long lastNumber() {
        return lastNumber;
    }

    /** A number that no message will have. */
    public long takeNumber() {
        if (isNewCycle) {
            isNewCycle = false;
            begin(clock.time());
        }
        return ++lastNumber;
    }

    /** A duty cycle ends. What comes next may come after a while, and its number says so. */
    public void endCycle() {
        isNewCycle = true;
    }

    /** How many messages have come since the broker's start, whether they went anywhere or not. */
    public long publishedCount() {
        return publishedCount;
    }

    /** Messages have come for a target. */
    public void onPublished(Target target, long count) {
        publishedCount += count;
        target.onPublished(count);
    }

    /**
     * The broker begins to run. Clients name what they hold by its number, and that message may be lost, with the end of the log
     * or with all of it. No other one may have its number then, so those of a run begin with the time of day in microseconds:
     * no broker is given a million messages a second for long. They also keep up with it, so that a number says when its
     * message came.
     */
    public void begin(long nowMs) {
        resumeAfter(TimeUnit.MILLISECONDS.toMicros(nowMs));
    }

    /** Message numbers go on after this one. */
    public void resumeAfter(long number) {
        lastNumber = Math.max(lastNumber, number);
    }

    /**
     * Finds where a message is to go.
     *
     * @param previous the target of the sender's last message, tried first: there the sender may send
     */
    public Target route(StoredMessage message, Target previous, Requester sender) throws RefusedException {
        requireWhole(message);
        boolean isQueue = encoded.isForQueue();
        if (!isQueue && encoded.destinationKind() != DestinationKind.TOPIC.value()) {
            throw new RefusedException(
                    ErrorCode.INVALID_DESTINATION,
                    "message names no queue or topic: kind=" + encoded.destinationKind());
        }
        int at = encoded.offset(Part.DESTINATION);
        int length = encoded.length(Part.DESTINATION);
        if (previous != null
                && !previous.isGone()
                && previous.isQueue() == isQueue
                && previous.hasName(encoded.buffer(), at, length)) {
            return previous;
        }
        Target known = destinations.targets().find(encoded.buffer(), at, length, isQueue);
        if (known != null) {
            sender.checkSend(known.nameText(), isQueue);
            return known;
        }
        String name = encoded.text(Part.DESTINATION);
        sender.checkSend(name, isQueue);
        return destinations.target(name, isQueue, sender);
    }

    /** Refuses what is no message, also before it is its turn. */
    public void requireWhole(StoredMessage message) {
        read(message);
        if (!encoded.isWhole()) {
            throw new ViolationException(ErrorCode.MALFORMED_FRAME, "message ends early: length=" + message.length());
        }
    }

    /** The queues that may have a message of the broker's own; none if its destination is gone. */
    public List<MessageQueue> queuesOf(StoredMessage message) {
        read(message);
        return destinations.queuesOf(encoded.text(Part.DESTINATION), encoded.isForQueue());
    }

    /** The priority of a message of the broker's own. */
    public int priorityOf(StoredMessage message) {
        read(message);
        return encoded.priority();
    }

    /** What the confirmation of a message is to wait for. */
    public Durability levelOf(StoredMessage message) {
        read(message);
        return encoded.level(effects.usualLevel());
    }

    /**
     * Stores a message and adds it to the queues of its target that are to have it.
     *
     * @param sender null if the broker itself sends it
     * @param origin the sequence that becomes durable with the message; null for none
     * @param endsGroup false within a transaction
     * @return whether the message is in the journal for good
     */
    public boolean publish(Target target, StoredMessage message, Sender sender, Origin origin, boolean endsGroup) {
        onPublished(target, 1);
        List<MessageQueue> queues = target.selected(message, sender, selected);
        boolean isRetained = target.isRetained();
        return (isRetained || !queues.isEmpty()) && store(queues, isRetained, message, origin, endsGroup);
    }

    /** As {@link #publish}, into these queues, whatever destination the message names. */
    boolean store(List<MessageQueue> queues, StoredMessage message, Origin origin, boolean endsGroup) {
        return store(queues, false, message, origin, endsGroup);
    }

    /** @param isRetained whether the log keeps a persistent message even if no queue does that outlives the broker */
    private boolean store(
            List<MessageQueue> queues, boolean isRetained, StoredMessage message, Origin origin, boolean endsGroup) {
        read(message);
        boolean isPersistent = isJournalDurable && encoded.isPersistent() && (isRetained || hasDurableQueue(queues));
        if (queues.isEmpty() && !isPersistent) {
            return false;
        }
        boolean isSpilled = !isPersistent && isJournalDurable && memory.isFull();
        long number = takeNumber();
        int priority = encoded.priority();
        long expirationMs = encoded.expirationMs();
        long dueMs = encoded.dueMs();
        // What comes from the journal may be elsewhere once something is written there.
        long group = groups.groupOf(encoded);
        long position;
        if (isPersistent || isSpilled) {
            position = effects.messageAdded(
                    number, origin == null ? NO_ORIGIN : origin, durableTargets(queues), isSpilled, message, endsGroup);
        } else {
            long slot = memory.store(message);
            memory.retain(slot, queues.size() - 1);
            position = ~slot;
        }
        if (queues.isEmpty()) {
            return true;
        }
        int traits = EntryTraits.of(queues.size(), isSpilled, 0);
        int share = EntryTraits.share(message.length(), traits);
        for (int i = 0; i < queues.size(); i++) {
            references.retain(position, share);
            queues.get(i).add(number, position, message.length(), priority, expirationMs, dueMs, traits);
            if (group != EntryGroup.NONE) {
                queues.get(i).setLastGroup(priority, group);
            }
        }
        return isPersistent;
    }

    /**
     * Puts a copy of a message of the past into a subscription, at the place of its number. It does not count as one that comes to
     * its topic: the log speaks of it as of what reclaim has copied.
     */
    public void storeAgain(MessageQueue subscription, StoredMessage message, long number) {
        read(message);
        boolean isSpilled = !subscription.isDurable();
        long dueMs = encoded.dueMs();
        againDueMs.setLong(0, dueMs);
        long position = effects.messageRelocated(
                number, isSpilled, durableTargets(List.of(subscription)), NO_DELIVERIES, againDueMs, message);
        add(subscription, message, number, position, dueMs, isSpilled);
    }

    /**
     * Has a subscription that does not outlive the broker refer to a message of the past.
     *
     * @param number of the message, higher than those of all that the subscription has got
     * @param position where the log has it, in a segment that is not about to be dropped
     * @param dueMs until when it waits, 0 if it does not
     */
    public void refer(MessageQueue subscription, StoredMessage message, long number, long position, long dueMs) {
        add(subscription, message, number, position, dueMs, false);
    }

    private void add(
            MessageQueue subscription,
            StoredMessage message,
            long number,
            long position,
            long dueMs,
            boolean isSpilled) {
        read(message);
        int traits = EntryTraits.of(1, isSpilled, 0);
        references.retain(position, EntryTraits.share(message.length(), traits));
        Insertion.add(
                subscription,
                new Insertion.Entry(
                        number,
                        position,
                        message.length(),
                        encoded.priority(),
                        dueMs,
                        traits,
                        groups.groupOf(encoded)));
    }

    /** Looks at a message; the same one is looked at once, whatever is asked of it. */
    private void read(StoredMessage message) {
        if (message != read) {
            read = null;
            if (!encoded.wrap(message.buffer(), message.offset(), message.length())) {
                throw new ViolationException(ErrorCode.MALFORMED_FRAME, "not a message: " + encoded.describe());
            }
            read = message;
        }
    }

    /** Notes that a message which nobody waits for was dropped. */
    public void logRefusal(String sender, RefusedException refusal) {
        LOGGER.warn(
                "message refused: sender={} code={} reason={}",
                sender,
                refusal.code().label(),
                refusal.getMessage());
    }

    public static boolean hasDurableQueue(List<MessageQueue> queues) {
        for (int i = 0; i < queues.size(); i++) {
            if (queues.get(i).isDurable()) {
                return true;
            }
        }
        return false;
    }

    private IntArrayList durableTargets(List<MessageQueue> queues) {
        durableTargets.clear();
        for (int i = 0; i < queues.size(); i++) {
            MessageQueue queue = queues.get(i);
            if (queue.isDurable()) {
                durableTargets.addInt(queue.number());
            }
        }
        return durableTargets;
    }
}
