package io.epona.broker.storage.effect;

import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.MalformedMessageException;
import io.epona.protocol.message.MessageWriter;
import io.epona.protocol.message.TypedValue;
import io.epona.protocol.message.ValueReader;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.ValueKind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Copies encoded messages for another destination. All other fields stay as they were sent, including any that a newer
 * client added. Holds one copy at a time. Not thread-safe.
 */
public final class EncodedMessageCopier {
    private static final List<TypedValue> REPLAYED = List.of(TypedValue.of("JMS_Epona_Replayed", true));

    private static final List<TypedValue> REPLAYED_AFTER_GAP =
            List.of(REPLAYED.getFirst(), TypedValue.of("JMS_Epona_HistoryGap", true));
    private static final int INITIAL_LENGTH = 4096;

    /** Enough for the kind and the lengths of a property. */
    private static final int PROPERTY_OVERHEAD = 32;

    /** A buffer that grew beyond this is not kept: there is a copier for every subscription that reads history. */
    private static final int KEPT_LENGTH = 1024 * 1024;

    private final EncodedMessage message = new EncodedMessage();
    private final ValueReader reader = new ValueReader();
    private MessageWriter writer = new MessageWriter();
    private NioBuffer copy = NioBuffer.growable(INITIAL_LENGTH);

    /** The properties that the copy in progress has no room for. */
    private List<TypedValue> notAdded = List.of();

    /**
     * Copies a message with a new destination. The copy is valid until the next call.
     *
     * @param dueMs the due time of the copy, 0 if it is ready at once; likewise in the other methods
     */
    public StoredMessage toQueue(StoredMessage source, String queue, long dueMs) {
        begin(source, queue);
        setDue(dueMs);
        return finish();
    }

    /** Like {@link #toQueue(StoredMessage, String, long)}, for a topic. */
    public StoredMessage toTopic(StoredMessage source, String topic, long dueMs) {
        begin(source, topic);
        writer.destinationKind(DestinationKind.TOPIC);
        setDue(dueMs);
        return finish();
    }

    /**
     * Copies a message, adding properties and clearing its expiration.
     *
     * @param properties strings, booleans, longs and ints, each replacing any property of the same name; null only
     *     removes it. If the message's own properties cannot be decoded or are too many, none are added, and those of
     *     the same names are renamed
     * @return the copy, valid until the next call
     */
    public StoredMessage toQueue(StoredMessage source, String queue, Map<String, Object> properties, long dueMs) {
        begin(source, queue);
        return finishUnexpired(encode(properties), dueMs);
    }

    /** Copies a message for the target of a route, adding properties as {@link #toQueue} does. Its times stay. */
    public StoredMessage routed(StoredMessage source, String target, boolean isQueue, Map<String, Object> properties) {
        begin(source, target);
        writer.destinationKind(isQueue ? DestinationKind.QUEUE : DestinationKind.TOPIC);
        addProperties(encode(properties));
        return finish();
    }

    /** Copies a message from history for a subscription, marking it as replayed and clearing its expiration. */
    public StoredMessage replayToOriginal(StoredMessage source, long dueMs) {
        begin(source);
        return finishUnexpired(REPLAYED, dueMs);
    }

    /** Like {@link #replayToOriginal}, with a flag that says that earlier messages may be missing. */
    public StoredMessage replayAfterGap(StoredMessage source, long dueMs) {
        begin(source);
        return finishUnexpired(REPLAYED_AFTER_GAP, dueMs);
    }

    /** Copies a message with another expiration. */
    public StoredMessage withExpiration(StoredMessage source, long expirationMs) {
        begin(source);
        writer.expirationMs(expirationMs);
        return finish();
    }

    /** Copies a message, adding a property as {@link #toQueue} does. This copy has its own buffer, and stays valid. */
    public StoredMessage withProperty(StoredMessage source, String name, String value) {
        NioBuffer own = NioBuffer.growable(
                source.length() + PROPERTY_OVERHEAD + name.length() + (value == null ? 0 : value.length()));
        message.wrap(source.buffer(), source.offset(), source.length());
        writer.beginCopy(own, message);
        addProperties(List.of(TypedValue.of(name, value)));
        StoredMessage finished = finishIn(own);
        if (own.capacity() > KEPT_LENGTH) {
            writer = new MessageWriter();
        }
        return finished;
    }

    private void begin(StoredMessage source) {
        message.wrap(source.buffer(), source.offset(), source.length());
        writer.beginCopy(copy, message);
    }

    private void begin(StoredMessage source, String queue) {
        begin(source);
        writer.destinationKind(DestinationKind.QUEUE)
                .put(MessagePart.DESTINATION, queue.getBytes(StandardCharsets.UTF_8));
    }

    private void setDue(long dueMs) {
        writer.delayed(dueMs != 0);
        if (dueMs != 0) {
            writer.deliveryTimeMs(dueMs);
        }
    }

    private StoredMessage finishUnexpired(List<TypedValue> added, long dueMs) {
        writer.expirationMs(0);
        setDue(dueMs);
        addProperties(added);
        return finish();
    }

    private StoredMessage finish() {
        StoredMessage finished = finishIn(copy);
        if (copy.capacity() > KEPT_LENGTH) {
            copy = NioBuffer.growable(INITIAL_LENGTH);
            writer = new MessageWriter();
        }
        return finished;
    }

    private StoredMessage finishIn(NioBuffer buffer) {
        int length = writer.finishCopy(message);
        if (!notAdded.isEmpty()) {
            message.wrap(buffer, 0, length);
            rename(buffer, notAdded);
            notAdded = List.of();
        }
        return new StoredMessage(buffer, 0, length);
    }

    /** A sender's value must not pass for the broker's. Changing one byte of its name keeps all other data. */
    private void rename(NioBuffer buffer, List<TypedValue> names) {
        try {
            message.properties(reader);
            while (reader.next()) {
                if (isReplacedBy(names)) {
                    buffer.putByte(reader.nameOffset(), (byte) '_');
                }
            }
        } catch (MalformedMessageException _) {
            // No receiver and no selector can read further.
            return;
        }
    }

    private static List<TypedValue> encode(Map<String, Object> properties) {
        List<TypedValue> values = new ArrayList<>(properties.size());
        properties.forEach((name, value) -> values.add(TypedValue.of(name, value)));
        return values;
    }

    /** Properties that are malformed, or too many to add to, are copied as they are. */
    private void addProperties(List<TypedValue> added) {
        int kept = countKept(added);
        int count = kept;
        for (TypedValue value : added) {
            count += value.kind() == ValueKind.NOTHING ? 0 : 1;
        }
        if (kept < 0 || count > Protocol.MAX_GROUP_COUNT) {
            notAdded = added;
            return;
        }
        writer.copyUpTo(message, MessagePart.PROPERTIES).beginValues(MessagePart.PROPERTIES, count);
        message.properties(reader);
        while (reader.next()) {
            if (!isReplacedBy(added)) {
                writer.putValue(reader);
            }
        }
        for (TypedValue value : added) {
            if (value.kind() != ValueKind.NOTHING) {
                writer.putValue(value);
            }
        }
        writer.copyEnvelope(message, reader).endValues();
    }

    /** The number of properties that are not replaced; -1 if they cannot be decoded and encoded again. */
    private int countKept(List<TypedValue> added) {
        int count = 0;
        try {
            message.properties(reader);
            while (reader.next()) {
                if (!reader.isEncodable()) {
                    return -1;
                }
                count += isReplacedBy(added) ? 0 : 1;
            }
            return count;
        } catch (MalformedMessageException _) {
            return -1;
        }
    }

    private boolean isReplacedBy(List<TypedValue> added) {
        for (TypedValue value : added) {
            if (reader.hasName(value.name())) {
                return true;
            }
        }
        return false;
    }
}
