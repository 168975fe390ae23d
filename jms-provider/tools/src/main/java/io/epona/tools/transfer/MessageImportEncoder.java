package io.epona.tools.transfer;

import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.message.DeliveryHistory;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.Durability;
import io.epona.protocol.Protocol;
import io.epona.protocol.compression.MessageCompression;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.FixedFields;
import io.epona.protocol.message.MessageWriter;
import io.epona.protocol.message.UnencodableMessageException;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Encodes messages from the fields of the export format. Not thread-safe. */
public final class MessageImportEncoder {
    private static final int INITIAL_LENGTH = 512;
    private static final int DEFAULT_PRIORITY = 4;
    private static final int MAX_STORED_LENGTH = Protocol.HIGHEST_MESSAGE_LIMIT + Protocol.MAX_MESSAGE_GROWTH;

    private static final Pattern UNKNOWN_KIND = Pattern.compile("[0-9]{1,3}");
    private static final Map<String, BodyKind> KINDS = Stream.of(BodyKind.values())
            .filter(kind -> kind != BodyKind.NULL_VAL)
            .collect(Collectors.toUnmodifiableMap(kind -> kind.name().toLowerCase(Locale.ROOT), kind -> kind));

    private final Set<String> unknown = new TreeSet<>();

    /**
     * Encodes a message.
     *
     * @param line strings, longs, booleans, lists, and maps of these; fractional numbers are strings
     * @throws InvalidImportException if the fields do not form a valid message
     */
    public ImportedMessage write(Map<String, Object> line) throws InvalidImportException {
        try {
            return write(new ImportedFields(line));
        } catch (UnencodableMessageException e) {
            throw new InvalidImportException(e.getMessage());
        }
    }

    private ImportedMessage write(ImportedFields fields) throws InvalidImportException {
        DestinationUri destination = fields.destination("destination");
        ImportedMessage.History history = new ImportedMessage.History(
                fields.number("number", 0), fields.bool("consumed", false), time(fields, "rescheduled"));
        boolean isLarge = fields.bool("large", false);
        ImportedMessage.SendingBranch branch =
                fields.has("branch") ? new ImportedMessage.SendingBranch(fields.xid("branch"), isLarge) : null;
        List<ImportedMessage.Target> targets = targets(fields, destination);
        byte[] encoded = encode(fields, destination);
        if (encoded.length - StoredMessage.of(encoded).decode().length(EncodedMessage.MessagePart.BODY)
                > Protocol.MAX_MESSAGE_LENGTH + Protocol.MAX_MESSAGE_GROWTH) {
            throw new InvalidImportException(
                    "headers and properties are too long: limit=" + Protocol.MAX_MESSAGE_LENGTH);
        }
        unknown.addAll(fields.unknown());
        boolean isQueued = branch == null && !history.isConsumed();
        return new ImportedMessage(destination, isQueued ? targets : List.of(), history, branch, encoded);
    }

    /** The names of all unrecognized fields seen so far. */
    public Set<String> unknownFields() {
        return unknown;
    }

    private static List<ImportedMessage.Target> targets(ImportedFields fields, DestinationUri destination)
            throws InvalidImportException {
        List<ImportedMessage.Target> targets = new ArrayList<>();
        Set<SubscriptionKey> keys = new HashSet<>();
        // Version 1 tolerates subscriptions on a queue's message.
        DestinationUri ownTopic = DestinationUri.topic(destination.name());
        for (ImportedFields each : fields.objects("subscriptions")) {
            DestinationUri topic = each.has("topic") ? each.destination("topic") : ownTopic;
            DurableSubscriptionDefinition subscription = DurableSubscriptionDefinition.of(each, topic);
            if (!keys.add(subscription.key())) {
                throw new InvalidImportException("subscription is listed twice: " + subscription.describe());
            }
            targets.add(target(each, subscription));
        }
        ImportedMessage.Target queue = target(fields, null);
        return destination.isQueue() ? List.of(queue) : targets;
    }

    private static ImportedMessage.Target target(ImportedFields fields, DurableSubscriptionDefinition subscription)
            throws InvalidImportException {
        int history = DeliveryHistory.of(
                fields.number("deliveryCount", 0, DeliveryHistory.MAX_COUNT), fields.bool("firstUncounted", false));
        return new ImportedMessage.Target(subscription, history, time(fields, "dueTime"));
    }

    private static long time(ImportedFields fields, String name) throws InvalidImportException {
        return fields.has(name) ? Math.max(0, fields.number(name, 0)) : ImportedMessage.AS_SENT;
    }

    private static byte[] encode(ImportedFields fields, DestinationUri destination) throws InvalidImportException {
        DestinationUri sentTo = fields.has("jmsDestination") ? fields.destination("jmsDestination") : destination;
        DestinationUri replyTo = fields.has("replyTo") ? fields.anyDestination("replyTo") : null;
        boolean hasBinaryId = fields.has("correlationIdBytes");
        MessageWriter out = new MessageWriter()
                .begin(NioBuffer.growable(INITIAL_LENGTH), 0, MAX_STORED_LENGTH)
                .put(MessagePart.DESTINATION, shortText("destination", sentTo.name()))
                .put(MessagePart.MESSAGE_ID, shortText("messageId", fields.text("messageId")))
                .put(MessagePart.CORRELATION_ID, correlationId(fields))
                .correlationIdIsBytes(hasBinaryId)
                .put(MessagePart.TYPE, shortText("type", fields.text("type")))
                .put(MessagePart.REPLY_TO, replyTo == null ? null : shortText("replyTo", replyTo.name()))
                .put(MessagePart.PROPERTIES, properties(fields));
        String kindName = fields.requiredText("bodyKind");
        BodyKind kind = kind(kindName);
        byte[] body = body(fields, kind);
        out.persistent(fields.bool("persistent", true)).delayed(fields.bool("delayed", false));
        setPropertyFlags(out, fields.map("properties"));
        byte[] bytes = out.priority(fields.number("priority", DEFAULT_PRIORITY, FixedFields.MAX_PRIORITY))
                .bodyKind(kind == BodyKind.NULL_VAL ? Integer.parseInt(kindName) : kind.value())
                .destinationKind(kindOf(sentTo))
                .replyToKind(kindOf(replyTo))
                .timestampMs(fields.has("timestamp"), fields.number("timestamp", 0))
                .expirationMs(fields.number("expiration", 0))
                .deliveryTimeMs(fields.number("deliveryTime", 0))
                .finishInArray(body == null ? null : ByteBuffer.wrap(body));
        return fields.bool("compressed", false) ? compress(bytes, fields.has("bodyBase64")) : bytes;
    }

    /** @param isRaw whether the body is in its stored form, so that only the flag is missing */
    private static byte[] compress(byte[] message, boolean isRaw) throws InvalidImportException {
        if (!isRaw) {
            return Objects.requireNonNullElse(MessageCompression.compress(message, 0, message.length), message);
        }
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(message);
        FixedFields.setCompressed(message, true);
        if (!MessageCompression.hasValidLength(buffer, 0, message.length)) {
            throw new InvalidImportException("compressed body declares an invalid length: field=bodyBase64 limit="
                    + Protocol.MAX_MESSAGE_LENGTH);
        }
        return message;
    }

    /** The broker reads these flags instead of the properties. */
    private static void setPropertyFlags(MessageWriter out, Map<?, ?> properties) {
        if (properties != null) {
            Object label = properties.get(Durability.PROPERTY) instanceof Map<?, ?> value ? value.get("string") : null;
            Durability level = Durability.named(String.valueOf(label)).orElse(null);
            out.grouped(properties.containsKey("JMSXGroupID")).durability(level);
        }
    }

    /** Returns null for null. */
    static byte[] shortText(String field, String text) throws InvalidImportException {
        byte[] bytes = text == null ? null : Utf8.encode(text);
        if (bytes != null && bytes.length > Protocol.MAX_TEXT_LENGTH) {
            throw new InvalidImportException("field is too long: field=" + field + " length=" + bytes.length + " limit="
                    + Protocol.MAX_TEXT_LENGTH);
        }
        return bytes;
    }

    private static byte[] correlationId(ImportedFields fields) throws InvalidImportException {
        byte[] bytes = fields.bytes("correlationIdBytes");
        return bytes == null ? shortText("correlationId", fields.text("correlationId")) : bytes;
    }

    private static byte[] properties(ImportedFields fields) throws InvalidImportException {
        byte[] encoded = fields.bytes("propertiesBase64");
        if (encoded != null) {
            return encoded;
        }
        Map<?, ?> properties = fields.map("properties");
        byte[] envelope = fields.bytes("envelope");
        if (envelope == null) {
            return properties == null ? null : TypedValueImportEncoder.named("properties", properties);
        }
        byte[] values = TypedValueImportEncoder.named("properties", properties == null ? Map.of() : properties);
        return ByteBuffer.allocate(values.length + envelope.length)
                .put(values)
                .put(envelope)
                .array();
    }

    /** A kind that this version does not know is exported as its number, and yields {@code NULL_VAL}. */
    private static BodyKind kind(String name) throws InvalidImportException {
        BodyKind known = KINDS.get(name);
        if (known != null) {
            return known;
        } else if (UNKNOWN_KIND.matcher(name).matches() && Integer.parseInt(name) <= 0xFF) {
            return BodyKind.NULL_VAL;
        }
        throw new InvalidImportException("body kind is unknown: bodyKind=" + name);
    }

    /** @return null if there is none */
    private static byte[] body(ImportedFields fields, BodyKind kind) throws InvalidImportException {
        byte[] encoded = fields.bytes("bodyBase64");
        if (encoded != null) {
            return encoded;
        } else if (!fields.has("body")) {
            return null;
        }
        return switch (kind) {
            case TEXT -> Utf8.encode(fields.text("body"));
            case BYTES, OBJECT -> fields.bytes("body");
            case MAP -> TypedValueImportEncoder.named("body", fields.map("body"));
            case STREAM -> TypedValueImportEncoder.unnamed("body", fields.list("body"));
            case EMPTY, NULL_VAL -> throw new InvalidImportException("an empty message has no body: field=body");
        };
    }

    private static DestinationKind kindOf(DestinationUri destination) {
        if (destination == null) {
            return DestinationKind.NONE;
        }
        return destination.isQueue() ? DestinationKind.QUEUE : DestinationKind.TOPIC;
    }
}
