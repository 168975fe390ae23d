package io.epona.broker.destination.delivery;

import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.SendDestinationRegistry;
import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.queue.NewQueueEntry;
import io.epona.broker.message.selector.MessageGroupReader;
import io.epona.broker.message.selector.MessagePropertyReader;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.message.ClaimedProperties;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.ForeignPropertySyntax;
import io.epona.protocol.message.MalformedMessageException;
import io.epona.protocol.message.ValueReader;
import io.epona.protocol.wire.DestinationKind;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * A message on its way to the queues, with the fields that admission and storage need, so that it is parsed only once.
 * Reused; event loop only.
 *
 * <p>A malformed message is an error only once it is due, because a resend is answered without a look at it. Its fields
 * mean nothing unless it {@linkplain #isWellFormed is well-formed}. They stay valid if an append recycles the buffer
 * that holds the message; its name and properties do not.
 */
public final class SentMessage {
    private StoredMessage stored;
    private int size;
    /** Why it is malformed; null if it is not. */
    private String defect;

    private int destinationKind;
    private int nameOffset;
    private int nameLength;
    private int propertiesOffset;
    private int propertiesLength;
    private boolean isPersistent;
    private Durability level;
    private int priority;
    private long expirationMs;
    private long dueMs;
    private long group;

    /** The destination for which {@link #duplicateId} was read; null if it was not. */
    private SendDestination idDestination;

    private String duplicateId;

    private Verdict verdict = Verdict.UNCHANGED;

    /**
     * What the verification of the sender has done to a message.
     *
     * @param growth how much longer it is than the client sent it
     * @param rejection null if it has passed
     */
    public record Verdict(int growth, RequestRejectedException rejection) {
        static final Verdict UNCHANGED = new Verdict(0, null);
    }

    /** Fills {@link SentMessage}s. It keeps no state between calls, so all sessions share one. */
    public static final class Parser {
        private final EncodedMessage encoded = new EncodedMessage();
        private final MessageGroupReader groups = new MessageGroupReader();
        private final Durability defaultLevel;

        Parser(Durability defaultLevel) {
            this.defaultLevel = defaultLevel;
        }

        /** @return {@code into} */
        public SentMessage parse(StoredMessage message, SentMessage into) {
            into.clear();
            into.stored = message;
            into.size = message.size();
            if (!encoded.wrap(message.buffer(), message.offset(), message.length())) {
                into.defect = "not a message: " + encoded.describe();
            } else if (!encoded.isWellFormed()) {
                into.defect = "message is truncated: length=" + message.length();
            } else {
                readFields(into);
            }
            return into;
        }

        private void readFields(SentMessage into) {
            into.destinationKind = encoded.destinationKind();
            into.nameOffset = encoded.offset(MessagePart.DESTINATION);
            into.nameLength = encoded.length(MessagePart.DESTINATION);
            into.propertiesOffset = encoded.offset(MessagePart.PROPERTIES);
            into.propertiesLength = encoded.length(MessagePart.PROPERTIES);
            into.isPersistent = encoded.isPersistent();
            into.level = encoded.level(defaultLevel);
            into.priority = encoded.priority();
            into.expirationMs = encoded.expirationMs();
            into.dueMs = encoded.dueMs();
            into.group = groups.groupOf(encoded);
        }
    }

    /** Forgets the message, which would keep its buffer from being collected. */
    public void clear() {
        stored = null;
        defect = null;
        verdict = Verdict.UNCHANGED;
        idDestination = null;
        duplicateId = null;
    }

    public StoredMessage stored() {
        return stored;
    }

    public Verdict verdict() {
        return verdict;
    }

    public void setVerdict(Verdict newVerdict) {
        verdict = newVerdict;
    }

    /** See {@link StoredMessage#size}. */
    public int size() {
        return size;
    }

    public boolean isWellFormed() {
        return defect == null;
    }

    /** Ends the sender's connection if the message is malformed. */
    public void requireWellFormed() {
        if (defect != null) {
            throw new ProtocolViolationException(ErrorCode.MALFORMED_FRAME, defect);
        }
    }

    /** The raw {@link DestinationKind}, which may be invalid. */
    int destinationKind() {
        return destinationKind;
    }

    public boolean isForQueue() {
        return destinationKind == DestinationKind.QUEUE.value();
    }

    public String destinationName() {
        byte[] name = new byte[nameLength];
        stored.buffer().getBytes(nameOffset, name);
        return new String(name, StandardCharsets.UTF_8);
    }

    /** Whether it is well-formed and addressed to this destination, which still exists. */
    public boolean isFor(SendDestination destination) {
        DestinationKind kind = destination.isQueue() ? DestinationKind.QUEUE : DestinationKind.TOPIC;
        return defect == null
                && destinationKind == kind.value()
                && !destination.isDeleted()
                && destination.hasName(stored.buffer(), nameOffset, nameLength);
    }

    /** Its destination, if that is in use; otherwise null. Does not decode the name. */
    SendDestination findDestination(SendDestinationRegistry registry) {
        return registry.find(stored.buffer(), nameOffset, nameLength, isForQueue());
    }

    public boolean isPersistent() {
        return isPersistent;
    }

    /** The durability level that its confirmation must wait for. */
    public Durability level() {
        return level;
    }

    /** See {@link MessageGroupKey}. */
    public long group() {
        return group;
    }

    void copyTo(NewQueueEntry entry) {
        entry.set(size, priority, expirationMs, dueMs, group);
    }

    int propertiesLength() {
        return propertiesLength;
    }

    /** Those of its properties that only other brokers honour. */
    public List<ForeignPropertySyntax> foreignProperties() {
        List<ForeignPropertySyntax> found = List.of();
        try {
            ValueReader reader = new ValueReader().wrap(stored.buffer(), propertiesOffset, propertiesLength);
            while (reader.next()) {
                ForeignPropertySyntax syntax = ForeignPropertySyntax.of(reader);
                if (syntax != null) {
                    found = Stream.concat(found.stream(), Stream.of(syntax)).toList();
                }
            }
            return found;
        } catch (IndexOutOfBoundsException _) {
            // The properties are malformed, so no more can be read.
            return found;
        }
    }

    /** The flags of its {@link ClaimedProperties}; 0 if it is malformed. */
    public int claims() {
        if (defect != null || propertiesLength == 0) {
            return 0;
        }
        try {
            return ClaimedProperties.find(new ValueReader().wrap(stored.buffer(), propertiesOffset, propertiesLength));
        } catch (MalformedMessageException _) {
            return 0;
        }
    }

    /** The value of a property as text, or null. */
    String property(MessagePropertyReader reader) {
        return reader.valueOf(stored.buffer(), propertiesOffset, propertiesLength);
    }

    /** Its duplicate id, or null if it has none or the destination does not check it. */
    public String duplicateId(SendDestination destination, DuplicateFilter filter) {
        if (destination != idDestination) {
            duplicateId = filter.readId(destination, this);
            idDestination = destination;
        }
        return duplicateId;
    }
}
