package io.epona.broker.destination.delivery;

import io.epona.broker.destination.SendDestination;
import io.epona.broker.message.selector.MessagePropertyReader;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import java.util.HashSet;
import java.util.Set;

/**
 * The send that a destination has last dropped as a duplicate, whose routed copies may follow. Event loop only.
 *
 * <p>A transaction keeps the copies as separate messages, also in the journal, and ids are checked only at its commit.
 * The copies of a send are consecutive, so they are recognized by what they share with the dropped message.
 */
final class DroppedRepeat {
    private final RouteResolver routes;
    private final MessagePropertyReader routedFrom = new MessagePropertyReader(RouteResolver.ROUTED_FROM);
    /** The URIs of the destinations that have dropped the send. */
    private final Set<String> dropping = new HashSet<>();

    /** The property that the first of them has checked. */
    private String idKey = "";

    private MessagePropertyReader idReader;
    private Identity identity;
    /** The source that the first dropped message names; null if it is no routed copy. */
    private String origin;

    /** The destinations that the send reaches only through those that dropped it; null until needed. */
    private Set<String> cutOff;

    /** A producer may disable message ids and timestamps, so the duplicate id is part of it. */
    private record Identity(String messageId, long timestampMs, String duplicateId) {}

    DroppedRepeat(RouteResolver routes) {
        this.routes = routes;
    }

    boolean isOpen() {
        return !dropping.isEmpty();
    }

    void clear() {
        if (isOpen()) {
            dropping.clear();
        }
    }

    void onDropped(SendDestination destination, StoredMessage message) {
        if (!isOpen()) {
            String key = destination.duplicateDetection().idKey();
            if (!key.equals(idKey)) {
                idKey = key;
                idReader = MessagePropertyReader.ofDuplicateId(key);
            }
            EncodedMessage dropped = message.decode();
            identity = identityOf(dropped);
            origin = routedFrom.valueOf(dropped);
        }
        dropping.add(destination.uri());
        cutOff = null;
    }

    /**
     * Whether the next message is a copy whose way leads through a destination that dropped it. Another send ends this
     * one.
     */
    boolean isCutOff(SendDestination destination, StoredMessage message) {
        EncodedMessage copy = message.decode();
        String source = copy.isWellFormed() ? routedFrom.valueOf(copy) : null;
        // Equal ids from different sources are no duplicates.
        boolean isSameSource = source != null && (source.equals(origin) || dropping.contains(source));
        if (!isSameSource || dropping.contains(destination.uri()) || !identity.equals(identityOf(copy))) {
            clear();
            return false;
        } else if (dropping.contains(source)) {
            // This is a routed copy of a dropped message. Do not consult the routes: they may have changed since the
            // transaction sent it.
            return true;
        }
        if (cutOff == null) {
            cutOff = routes.reachedOnlyThrough(dropping, source, message);
        }
        return cutOff.contains(destination.uri());
    }

    private Identity identityOf(EncodedMessage message) {
        return new Identity(message.text(MessagePart.MESSAGE_ID), message.timestampMs(), idReader.valueOf(message));
    }
}
