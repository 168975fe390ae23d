package io.epona.stomp;

import io.epona.protocol.text.JmsNameValidator;
import io.epona.stomp.frame.Frame;
import io.epona.stomp.frame.StompVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The ids by which a client acknowledges its messages. A library that reconnects while a job runs sends the old id on
 * the new connection, where it must settle the same message or none.
 *
 * <p>A generated id has a random part for its connection, so it never recurs. A message id does, and therefore stands
 * for a delivery only if no other message can have it.
 */
final class AckIds {
    private static final int ENTRY_BYTES = 256;
    private static final Pattern GENERATED = Pattern.compile("\\p{XDigit}{1,16}-\\d+");
    /** The ids of Epona's JMS client, and those with a UUID. An AMQP sender may simply count from 1. */
    private static final Pattern UNIQUE_MESSAGE_ID =
            Pattern.compile("^ID:\\p{XDigit}{8,16}-\\d+$|\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private final StompVersion version;
    private final String prefix;
    private final Map<String, Entry> byAckId = new HashMap<>();
    /** For STOMP 1.2 only. Several subscriptions to a topic have the same message. */
    private final Map<String, List<Entry>> byMessageId = new HashMap<>();

    private long count;
    private long heldBytes;

    /** @param messageId null unless it is a second key */
    private record Entry(Subscription subscription, String ackId, String messageId, boolean isCumulativeRedelivery) {
        int bytes() {
            return ENTRY_BYTES + ackId.length() + (messageId == null ? 0 : messageId.length());
        }
    }

    /**
     * The delivery that an {@code ACK} or {@code NACK} frame names.
     *
     * @param isAlone whether the frame must not cover earlier deliveries, since it may be meant for an earlier
     *     connection
     */
    record Match(Subscription subscription, String ackId, boolean isAlone) {}

    /** @param random differs for each connection */
    AckIds(StompVersion version, long random) {
        this.version = version;
        this.prefix = Long.toHexString(random) + "-";
    }

    /**
     * Returns the ack id for a delivery. Before STOMP 1.2 it is sent as the message id, and so equals that where
     * possible.
     *
     * @param messageId null if the message has none, or no client will acknowledge it
     * @param isCumulativeRedelivery whether the client may know the message id from an earlier delivery, and
     *     acknowledging this one covers others
     */
    String register(Subscription subscription, String messageId, boolean isCumulativeRedelivery) {
        String generated = prefix + ++count;
        Entry entry;
        if (version == StompVersion.V1_2) {
            entry = new Entry(subscription, generated, messageId, isCumulativeRedelivery);
        } else if (!isUsable(messageId)) {
            entry = new Entry(subscription, generated, null, false);
        } else {
            boolean isSafe = !isCumulativeRedelivery && isUnique(messageId) && !byAckId.containsKey(messageId);
            entry = new Entry(subscription, isSafe ? messageId : messageId + "#" + generated, null, false);
        }
        byAckId.put(entry.ackId(), entry);
        if (entry.messageId() != null) {
            byMessageId.computeIfAbsent(messageId, _ -> new ArrayList<>(1)).add(entry);
        }
        heldBytes += entry.bytes();
        return entry.ackId();
    }

    /** Whether a client can return this id unchanged. */
    private static boolean isUsable(String messageId) {
        return JmsNameValidator.findProblem(messageId) == null && messageId.equals(messageId.strip());
    }

    private static boolean isUnique(String messageId) {
        return UNIQUE_MESSAGE_ID.matcher(messageId).find();
    }

    void unregister(String ackId) {
        Entry entry = byAckId.remove(ackId);
        heldBytes -= entry.bytes();
        if (entry.messageId() != null) {
            byMessageId.compute(entry.messageId(), (_, entries) -> {
                entries.remove(entry);
                return entries.isEmpty() ? null : entries;
            });
        }
    }

    /** Returns the id in an {@code ACK} or {@code NACK} frame. */
    String idOf(Frame frame) {
        return frame.required(headerOf(frame));
    }

    private String headerOf(Frame frame) {
        boolean isByMessageId = frame.header("id") == null && frame.header("message-id") != null;
        return version != StompVersion.V1_2 || isByMessageId ? "message-id" : "id";
    }

    /**
     * Returns null unless the frame's message awaits the client's acknowledgement.
     *
     * @param isNamed whether a subscription fits the frame's {@code subscription} header
     */
    Match find(Frame frame, Predicate<Subscription> isNamed) {
        String id = idOf(frame);
        Entry entry = byAckId.get(id);
        if (entry != null) {
            boolean isOther = version != StompVersion.V1_2 && !isNamed.test(entry.subscription());
            return isOther || entry.subscription().isAutomatic() ? null : new Match(entry.subscription(), id, false);
        } else if (version != StompVersion.V1_2 || GENERATED.matcher(id).matches()) {
            return null;
        } else if (!isUnique(id)) {
            throw frame.invalid(
                    headerOf(frame), "the ack header of a MESSAGE frame, or a message-id that is globally unique");
        }
        for (Entry each : byMessageId.getOrDefault(id, List.of())) {
            if (isNamed.test(each.subscription())) {
                return new Match(each.subscription(), each.ackId(), each.isCumulativeRedelivery());
            }
        }
        return null;
    }

    boolean isEmpty() {
        return byAckId.isEmpty();
    }

    long heldBytes() {
        return heldBytes;
    }
}
