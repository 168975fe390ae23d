package io.epona.tools.transfer;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.BranchXid;
import io.epona.protocol.Protocol;
import io.epona.protocol.compression.MessageCompression;
import io.epona.protocol.message.DuplicateIdProperties;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.SenderStamper;
import io.epona.protocol.message.ValueReader;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * An encoded message to import, and its targets.
 *
 * @param targets the queue, or the topic's subscriptions that have the message; empty if it is only retained, or was
 *     sent by a prepared branch
 * @param branch the prepared branch that sent it, or null
 * @param encoded headers, properties and body, as template 100 of the wire protocol
 */
public record ImportedMessage(
        DestinationUri destination, List<Target> targets, History history, SendingBranch branch, byte[] encoded) {
    /** The due time of a message that is due as its headers say. */
    public static final long AS_SENT = -1;

    /**
     * A queue or durable subscription that has the message.
     *
     * @param subscription null for a queue
     * @param history the message's {@code DeliveryHistory} there
     * @param dueMs its due time there: 0 for at once, or {@link #AS_SENT}
     */
    public record Target(DurableSubscriptionDefinition subscription, int history, long dueMs) {
        /** Whether the message is as it would be after a send. */
        public boolean isAsSent() {
            return history == 0 && dueMs == AS_SENT;
        }
    }

    /**
     * The message's entry in the history of the source.
     *
     * @param number its number there, which is its arrival time; 0 if unknown
     * @param isConsumed whether it is only retained
     * @param rescheduledMs its due time in a replay: 0 for at once, or {@link #AS_SENT}
     */
    public record History(long number, boolean isConsumed, long rescheduledMs) {}

    /** @param isLarge whether the message waits for the commit in the journal, not in memory */
    public record SendingBranch(BranchXid xid, boolean isLarge) {}

    /**
     * Whether this is the same publication as the previous message, for other subscriptions.
     *
     * @param previous may be null
     */
    public boolean isCopyOf(ImportedMessage previous) {
        return previous != null
                && !destination.isQueue()
                && history.number() != 0
                && history.number() == previous.history.number()
                && !targets.isEmpty()
                && Collections.disjoint(subscriptions(), previous.subscriptions());
    }

    private Set<DurableSubscriptionDefinition> subscriptions() {
        return targets.stream().map(Target::subscription).collect(Collectors.toSet());
    }

    /**
     * The lowest message limit under which a client may send it. The broker's properties can take a stored message
     * beyond the limit under which it was sent.
     */
    public int requiredLimit() {
        EncodedMessage headers = headers();
        int length = MessageCompression.plainLength(headers.buffer(), 0, encoded.length)
                - DuplicateIdProperties.trailLength(headers, new ValueReader());
        return length - SenderStamper.allowance(headers);
    }

    /** Whether it is too long to be stored in one record. */
    public boolean needsExternalBody() {
        return encoded.length > Protocol.MAX_MESSAGE_LENGTH + Protocol.MAX_MESSAGE_GROWTH;
    }

    /** A view of the encoded message. */
    public EncodedMessage headers() {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(encoded);
        return EncodedMessage.of(buffer, 0, encoded.length);
    }
}
