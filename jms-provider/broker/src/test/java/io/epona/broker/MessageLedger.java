package io.epona.broker;

import io.epona.broker.WireClient.ConsumerSource;
import io.epona.protocol.wire.DestinationKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The clients' view of their messages, independent of the broker: whether each was sent, who has it, and whether it was
 * consumed. Every delivery is checked against it.
 */
final class MessageLedger {
    private final Map<String, Message> messages = new LinkedHashMap<>();
    /** The queues, and the durable subscriptions that their clients know to exist. */
    private final Set<Source> sources = new LinkedHashSet<>();
    /** The messages of each destination and group, in send order. */
    private final Map<String, List<Message>> groups = new HashMap<>();
    /** Branches left undecided by applications that have exited. */
    private final List<SimulatedBranch> undecided = new ArrayList<>();

    /** The outcome of a client's request. */
    enum Outcome {
        NO,
        /** Requested, but no response received. */
        MAYBE,
        YES
    }

    /**
     * A queue or a durable subscription from which messages are consumed.
     *
     * @param clientId of the subscription, empty for a shared one
     * @param subscription its name, empty for a queue
     */
    record Source(String destination, String clientId, String subscription) {
        static Source queue(String name) {
            return new Source(name, "", "");
        }

        ConsumerSource source() {
            return subscription.isEmpty()
                    ? ConsumerSource.queue(destination)
                    : new ConsumerSource(
                            DestinationKind.TOPIC,
                            destination,
                            subscription,
                            "",
                            new WireClient.Terms(true, clientId.isEmpty(), false));
        }
    }

    /** One message. */
    static final class Message {
        private final String text;
        private final String destination;
        private final long dueMs;
        private final String group;
        /** The sources certain to exist at send time, which must therefore get the message. */
        private final Set<Source> owedTo;

        private final Map<Source, Copy> copies = new HashMap<>();
        private Outcome stored;

        private Message(String text, String destination, long dueMs, String group, Outcome stored, Set<Source> owedTo) {
            this.text = text;
            this.destination = destination;
            this.dueMs = dueMs;
            this.group = group;
            this.stored = stored;
            this.owedTo = owedTo;
        }

        String text() {
            return text;
        }

        String destination() {
            return destination;
        }

        long dueMs() {
            return dueMs;
        }

        /** Empty for none. */
        String group() {
            return group;
        }

        private String sender() {
            return text.substring(0, text.indexOf(' '));
        }

        /** Records whether the message may be visible, must not be, or is confirmed as stored. */
        void store(Outcome outcome) {
            stored = outcome;
        }

        @Override
        public String toString() {
            return text + " to=" + destination + " group=" + group + " dueMs=" + dueMs + " stored=" + stored;
        }
    }

    /** A message in one queue or subscription. */
    final class Copy {
        private final Message message;
        private final Source source;
        private Outcome consumed = Outcome.NO;
        private SimulatedSession holder;
        /** The last session to receive it. Deliveries in transit to that session predate its release of the message. */
        private SimulatedSession lastHolder;
        /** Whether a prepared, undecided branch has consumed it. */
        private boolean isLocked;
        /** The last session whose branch, having consumed it, the broker may roll back by itself. */
        private SimulatedSession rolledBackFrom;

        private Copy(Message message, Source source) {
            this.message = message;
            this.source = source;
        }

        private void check(boolean isRight, String fault, Object who) {
            if (!isRight) {
                throw new AssertionError(fault + ": message=" + this + " for=" + who);
            }
        }

        /** Records an acknowledgement or its response. */
        void consume(Outcome outcome) {
            consumed = outcome;
        }

        /**
         * Records a repeated, still unanswered acknowledgement. Another client may have held the message in between.
         */
        void consumeAgain(SimulatedSession session) {
            if (holder == session && consumed == Outcome.NO) {
                consumed = Outcome.MAYBE;
            }
        }

        void setLocked(boolean locked) {
            isLocked = locked;
        }

        /** Records that the broker has confirmed the client's claim to the message. */
        void keep(SimulatedSession session) {
            if (session == rolledBackFrom && holder != null && holder != session && consumed != Outcome.NO) {
                // 1. The broker rolls the session's branch back, and its response is lost. 2. Another session
                // acknowledges
                // the message. 3. The claim of a message that is gone is not rejected; the branch's outcome is still
                // rollback.
                return;
            }
            check(holder == null || holder == session || !holder.isServed(), "another has it", session);
            holder = session;
            lastHolder = session;
        }

        /** Records a delivery to a client. */
        void hold(SimulatedSession session, long sentMs) {
            check(holder != session, "it has it already", session);
            check(holder == null || !holder.isSureAt(sentMs), "two have it", session);
            check(message.dueMs <= sentMs, "it came too early: sentMs=" + sentMs, session);
            checkGroup(session, sentMs);
            holder = session;
            lastHolder = session;
        }

        /**
         * Checks that no other session holds a message of the group, and that no earlier message of the sender was
         * skipped.
         */
        private void checkGroup(SimulatedSession session, long sentMs) {
            for (Message other : groups.getOrDefault(message.destination + " " + message.group, List.of())) {
                Copy copy = other.copies.get(source);
                boolean isOpen = copy == null || copy.consumed == Outcome.NO;
                boolean isElsewhere =
                        copy != null && copy.holder != null && copy.holder != session && copy.holder.isSureAt(sentMs);
                check(!isOpen || copy == null || !copy.isLocked, "its group is in a branch: " + copy, session);
                check(!isOpen || !isElsewhere, "its group is at another: " + copy, session);
                if (other == message) {
                    return;
                }
                boolean isDue = other.stored == Outcome.YES && other.owedTo.contains(source) && other.dueMs == 0;
                boolean isBefore = isDue && message.dueMs == 0 && other.sender().equals(message.sender());
                check(
                        !isBefore || !isOpen || copy != null && copy.lastHolder == session,
                        "it overtakes " + other,
                        session);
            }
        }

        /** Records that a client releases the message unconsumed. */
        void requeue(SimulatedSession session) {
            if (holder == session) {
                consumed = Outcome.NO;
                holder = null;
            }
        }

        /** Records that the broker may roll back the branch in which a session has consumed the message. */
        void mayRollBack(SimulatedSession session) {
            rolledBackFrom = session;
            leave(session);
        }

        /** Records that a client no longer holds the message. */
        void leave(SimulatedSession session) {
            if (holder == session) {
                holder = null;
            }
        }

        @Override
        public String toString() {
            return message + " source=" + source + " consumed=" + consumed + " isLocked=" + isLocked + " holder="
                    + holder;
        }
    }

    /** Registers a queue, or a subscription that its client knows to exist. */
    void add(Source source) {
        sources.add(source);
    }

    List<Source> sources() {
        return List.copyOf(sources);
    }

    void addUndecided(SimulatedBranch branch) {
        undecided.add(branch);
    }

    List<SimulatedBranch> undecided() {
        return undecided;
    }

    /**
     * A client is about to send a message.
     *
     * @param stored MAYBE if it may be seen at once, NO if that takes a commit
     */
    Message create(String destination, String text, long dueMs, String group, Outcome stored) {
        Set<Source> owedTo = new LinkedHashSet<>(sources);
        owedTo.removeIf(source -> !source.destination().equals(destination));
        Message message = new Message(text, destination, dueMs, group, stored, owedTo);
        messages.put(text, message);
        if (!group.isEmpty()) {
            groups.computeIfAbsent(destination + " " + group, _ -> new ArrayList<>())
                    .add(message);
        }
        return message;
    }

    /** Records a delivery by the broker. */
    Copy deliver(Source source, String text, Object receiver) {
        Message message = messages.get(text);
        if (message == null) {
            throw new AssertionError("nobody sent it: text=" + text);
        }
        Copy copy = message.copies.computeIfAbsent(source, key -> new Copy(message, key));
        copy.check(message.destination.equals(source.destination()), "it was sent to something else", receiver);
        copy.check(message.stored != Outcome.NO, "it was rolled back, or not committed", receiver);
        copy.check(copy.consumed != Outcome.YES, "it was consumed", receiver);
        copy.check(!copy.isLocked, "a prepared branch has consumed it", receiver);
        return copy;
    }

    /** Checks that the remaining messages arrive in order, once each, and that no stored message is missing. */
    void checkRest(Source source, List<String> rest) {
        Map<String, Long> last = new LinkedHashMap<>();
        for (String text : rest) {
            Copy copy = deliver(source, text, "the last");
            String sender = text.substring(0, text.indexOf(' '));
            long number = Long.parseLong(text.substring(text.indexOf(' ') + 1));
            Long former = last.put(sender, number);
            copy.check(former == null || former < number, "it comes after " + former, "the last");
        }
        List<Object> missing = new ArrayList<>();
        for (Message message : messages.values()) {
            Copy copy = message.copies.get(source);
            boolean isConsumed = copy != null && copy.consumed != Outcome.NO;
            if (message.owedTo.contains(source)
                    && message.stored == Outcome.YES
                    && !isConsumed
                    && !rest.contains(message.text)) {
                missing.add(copy == null ? message : copy);
            }
        }
        if (!missing.isEmpty()) {
            throw new AssertionError("lost: source=" + source + " messages=" + missing);
        }
    }
}
