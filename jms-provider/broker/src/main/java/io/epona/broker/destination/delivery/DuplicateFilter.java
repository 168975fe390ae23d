package io.epona.broker.destination.delivery;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.delivery.DuplicateTrail.Visit;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.selector.MessagePropertyReader;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.DuplicateDetection;
import io.epona.broker.storage.effect.EncodedMessageCopier;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.producer.DuplicateIdStore;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.message.DuplicateIdProperties;
import io.epona.protocol.message.ImportedMessageFlag;
import io.epona.protocol.shard.DuplicateIdSlot;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.UUID;

/**
 * Recognizes the messages that producers repeat, by the id that they give them. Event loop only.
 *
 * <p>A message that was received and is sent to the same destination again is a <em>return</em>, and no repeat. It has
 * the {@link DuplicateTrail} of its earlier visit, which a producer's own message lacks.
 */
public final class DuplicateFilter {
    private final DuplicateIdStore store;
    private final ShardMembership shards;
    private final DestinationRegistry destinations;
    private final DuplicateIdSlot idSlot = new DuplicateIdSlot();
    private final JournalEffectWriter effects;
    private final DroppedRepeat repeat;
    private final SentMessage.Parser parser;
    private final SentMessage parsed = new SentMessage();
    private final MessagePropertyReader routedFrom = new MessagePropertyReader(RouteResolver.ROUTED_FROM);
    private final MessagePropertyReader trails = new MessagePropertyReader(DuplicateIdProperties.TRAIL);
    private final MessagePropertyReader deadLetterOrigin = new MessagePropertyReader("JMS_Epona_OriginalDestination");
    private final DuplicateTrail trailWriter = new DuplicateTrail();
    private final EncodedMessageCopier copier = new EncodedMessageCopier();
    /** The property that {@link #reader} reads. Nearly always, all destinations use the same. */
    private String idKey = DuplicateDetection.DEFAULT.idKey();

    private MessagePropertyReader reader = MessagePropertyReader.ofDuplicateId(idKey);
    /** Null until the first id: loading the JDK's security providers would delay the start. */
    private MessageDigest digest;

    private long droppedCount;

    DuplicateFilter(
            DestinationRegistry destinations,
            JournalEffectWriter effects,
            RouteResolver routes,
            SentMessage.Parser parser) {
        this.parser = parser;
        this.destinations = destinations;
        this.repeat = new DroppedRepeat(routes);
        this.store = destinations.duplicateIds();
        this.shards = destinations.shards();
        this.effects = effects;
    }

    /** The id of a message, or null if it has none or its destination does not check it. */
    public String idOf(SendDestination destination, StoredMessage message) {
        return readId(destination, parser.parse(message, parsed));
    }

    /** Like {@link #idOf}. {@link SentMessage#duplicateId} remembers the result. */
    String readId(SendDestination destination, SentMessage message) {
        DuplicateDetection detection = destination.duplicateDetection();
        if (destination.number() == 0
                || !detection.isOn()
                || !message.isWellFormed()
                || message.propertiesLength() <= detection.idKey().length()) {
            return null;
        }
        if (!idKey.equals(detection.idKey())) {
            idKey = detection.idKey();
            reader = MessagePropertyReader.ofDuplicateId(idKey);
        }
        String id = message.property(reader);
        // All messages with an empty id would be duplicates of the first.
        if (id == null || id.isEmpty()) {
            return null;
        }
        // The producers of different sources choose their ids independently.
        String source = message.property(routedFrom);
        return source == null ? id : source + '\n' + id;
    }

    /** Whether a well-formed message takes the {@link DuplicateIdSlot}. Its destination need not exist. */
    public boolean takesIdSlot(SentMessage message) {
        if (message.group() != MessageGroupKey.NONE || message.propertiesLength() == 0) {
            return false;
        }
        SendDestination known = message.findDestination(destinations.sendDestinations());
        DuplicateDetection detection = known != null
                ? known.duplicateDetection()
                : destinations.policies().duplicateDetection(message.destinationName(), !message.isForQueue());
        StoredMessage stored = message.stored();
        return detection.isOn()
                && idSlot.appliesTo(stored.buffer(), stored.offset(), stored.length(), detection.idKey());
    }

    /** See {@link DuplicateIdSlot#isForeignId}. Valid after {@link #takesIdSlot} has returned true. */
    public boolean isForeignId() {
        return idSlot.isForeignId();
    }

    /**
     * Rejects a message with an id if a duplicate of it might not be recognized.
     *
     * @param knowsIdSlot whether its sender routes by the {@link DuplicateIdSlot}
     */
    public void admit(SendDestination destination, SentMessage message, boolean knowsIdSlot)
            throws RequestRejectedException {
        if (shards.map() != null
                && !isImported(message.stored())
                && shards.map()
                        .ruleFor(destination.nameText(), destination.isQueue())
                        .isPartitioned()
                && message.group() == MessageGroupKey.NONE
                && !(knowsIdSlot && takesIdSlot(message))) {
            throw new RequestRejectedException(
                    ErrorCode.NOT_SUPPORTED,
                    "message with a duplicate id needs a JMSXGroupID on a partitioned destination, so that a duplicate"
                            + " reaches the same shard: " + destination.describe());
        }
    }

    /** The hash of the id by which a message may be dropped; null if it has none. */
    public UUID checkedId(SendDestination destination, SentMessage message) {
        String id = message.duplicateId(destination, this);
        return id == null || isImported(message.stored()) ? null : hash(id);
    }

    /**
     * Counts an admitted send in the trail of its message, if any of its targets checks an id. The message is then
     * replaced by a copy. An import restores a message as it was.
     *
     * @param destination the one to which it is addressed
     */
    public void extendTrail(SendDestination destination, List<SendDestination> targets, SentMessage message) {
        String trail = null;
        for (int i = 0; i < targets.size(); i++) {
            String id = message.duplicateId(targets.get(i), this);
            if (id != null && !isImported(message.stored())) {
                String received = message.property(trails);
                String uri = destination.uri();
                String key = DuplicateTrail.keyOf(uri + '\n' + id);
                // A dead letter may lack a trail, as after an import.
                int minVisits = uri.equals(message.property(deadLetterOrigin)) ? 1 : 0;
                trail = trailWriter.extend(received, trail == null ? received : trail, key, minVisits);
            }
        }
        if (trail != null) {
            parser.parse(copier.withProperty(message.stored(), DuplicateIdProperties.TRAIL, trail), message);
        }
    }

    /**
     * Adds an id to the destination's window. {@link #record} must follow in the record group of the message.
     *
     * @return false if the message is a duplicate, which the caller drops
     */
    public boolean add(SendDestination destination, String id, StoredMessage message) {
        int window = destination.duplicateDetection().window();
        boolean isPersistent = message.isPersistent();
        boolean isImported = isImported(message);
        Visit latest = isImported ? Visit.FIRST : visitOf(destination, id, message);
        long visits = latest.count();
        int number = destination.number();
        UUID first = hash(id);
        UUID visit = new UUID(first.getMostSignificantBits(), first.getLeastSignificantBits() + Math.max(2, visits));
        // A later visit with an unknown id may come from a destination of the same name on another broker. That visit
        // is remembered in place of the id, so that a forwarder's repeats do not pass for returns.
        boolean isByVisit = !latest.isLocalReturn()
                && (store.contains(number, visit) || visits > 1 && !store.contains(number, first));
        boolean isNew = store.add(number, isByVisit ? visit : first, isPersistent, window, effects);
        boolean isKept = isNew || isImported || visits > 1 && !isByVisit;
        if (!isKept) {
            droppedCount++;
            repeat.onDropped(destination, message);
        }
        return isKept;
    }

    /** How often a message has been sent to its address with its id, this time included. */
    private Visit visitOf(SendDestination destination, String id, StoredMessage message) {
        parser.parse(message, parsed);
        String trail = parsed.property(trails);
        if (!DuplicateTrail.hasReturn(trail)) {
            return Visit.FIRST;
        }
        // The id of a routed copy starts with the address.
        boolean isRouted = parsed.property(routedFrom) != null;
        return DuplicateTrail.latest(trail, DuplicateTrail.keyOf(isRouted ? id : destination.uri() + '\n' + id));
    }

    /** Called before a send with its routed copies, or a transaction, is published. */
    public void begin() {
        repeat.clear();
    }

    /** Whether {@link #dropsCopy} needs to see the next message. */
    public boolean mayDropCopy() {
        return repeat.isOpen();
    }

    /**
     * Whether a message is the routed copy of a duplicate that the route's source has just dropped. The caller then
     * drops it, too. Call it for each message in send order, before {@link #add}.
     */
    public boolean dropsCopy(SendDestination destination, StoredMessage message) {
        boolean isDropped = repeat.isOpen() && repeat.isCutOff(destination, message);
        droppedCount += isDropped ? 1 : 0;
        return isDropped;
    }

    /**
     * A queue may hold an id twice, as with dead letters, and an import may restore a message whose id is still
     * remembered.
     */
    private static boolean isImported(StoredMessage message) {
        return ImportedMessageFlag.isSet(message.buffer(), message.offset());
    }

    /** Journals the ids that were added to a destination's window. */
    public void record(SendDestination destination) {
        store.record(destination.number(), effects);
    }

    /** An id as a window stores it. */
    public static UUID hashOf(String id) {
        return hash(id, newDigest());
    }

    /** A cryptographic hash, since a collision would drop a message. */
    private static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private UUID hash(String id) {
        if (digest == null) {
            digest = newDigest();
        }
        return hash(id, digest);
    }

    private static UUID hash(String id, MessageDigest digest) {
        ByteBuffer hash = ByteBuffer.wrap(digest.digest(id.getBytes(StandardCharsets.UTF_8)));
        return new UUID(hash.getLong(), hash.getLong());
    }

    /** The number of duplicates since the broker started. */
    public long droppedCount() {
        return droppedCount;
    }
}
