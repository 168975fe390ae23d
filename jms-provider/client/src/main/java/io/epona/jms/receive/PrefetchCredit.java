package io.epona.jms.receive;

import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.EponaUri;
import io.epona.protocol.UriOption;

/**
 * The prefetch credit of a consumer, which is replenished whenever half of it is used. With a prefetch of 0 or 1,
 * credit is granted on demand, so that no message waits here while another is being processed. This class only counts;
 * {@link ConsumerFlowControl} decides when to grant. Guarded by the session lock.
 */
final class PrefetchCredit {
    /** A wait is reported with this many grants: a fast application that was descheduled finds a full buffer. */
    private static final int WAITED_GRANTS = 4;

    private final int configuredMessages;
    private final int bytes;
    private final PrefetchOverdraft overdraft;
    private final SlowStartRequest slowStart;
    /** The window: the configured one, unless the broker has {@linkplain #limit limited} it. */
    private int messages;

    /**
     * Negative until the application has worked off a surplus: an overdraft that was left when the credit was revoked,
     * or the credit of a window that has shrunk.
     */
    private int usedMessages;

    private long usedBytes;
    private boolean isSingle;

    /** How many more grants report that the application has waited. */
    private int waitedGrants;
    /** Whether the consumer has received grouped messages. */
    private boolean hasGroups;
    /** The highest delivered id at the last {@link #reportStarved} notification. */
    private long starvedAt;

    PrefetchCredit(EponaUri uri) {
        configuredMessages = uri.option(UriOption.PREFETCH_MESSAGES);
        messages = configuredMessages;
        bytes = uri.option(UriOption.PREFETCH_BYTES);
        int maxMessages = uri.option(UriOption.MAX_PREFETCH_MESSAGES);
        overdraft = new PrefetchOverdraft(messages, maxMessages);
        // A window of a fixed size applies at once.
        slowStart = new SlowStartRequest(!isOnDemand() && maxMessages > messages);
    }

    /**
     * Grants full credit, minus what is already prefetched. The credit must be zero.
     *
     * @param isRequest whether it also requests a message on demand
     */
    void grantAll(ClientConsumer consumer, FrameWriter writer, boolean isRequest) {
        boolean isIdle = consumer.deliveries().deliveredTo() == 0;
        int limit = isRequest ? 1 : isOnDemand() && !isIdle ? 0 : messages;
        int room = limit - consumer.deliveries().prefetchedCount();
        usedMessages = isOnDemand() ? 1 - limit : Math.min(0, room);
        usedBytes = 0;
        int grantedMessages = Math.max(0, room);
        long grantedBytes = Math.max(0, bytes - consumer.deliveries().prefetchedBytes());
        if (grantedMessages > 0 || grantedBytes > 0) {
            writer.consumerCredit(consumer.number(), grantedMessages, grantedBytes, isRequest, 0);
        }
    }

    /** Grants one message. The rest of the window counts as used, and is withheld until {@link #endSingle}. */
    void grantSingle(int consumer, FrameWriter writer) {
        isSingle = true;
        usedMessages = messages - 1;
        writer.consumerCredit(consumer, 1, bytes, false, 0);
    }

    /** Whether the application has taken the only message that the broker was allowed to send. */
    boolean hasTakenSingle() {
        return isSingle && usedBytes > 0;
    }

    /** Notes that the application wants a message, and returns whether that frees the rest of the window. */
    boolean endSingle() {
        boolean isEnding = hasTakenSingle();
        isSingle &= !isEnding;
        return isEnding;
    }

    /** Applies the broker's limit to the window; 0 lifts it. A limit never makes the consumer fetch on demand. */
    void limit(long maxMessages) {
        int window =
                maxMessages == 0 ? configuredMessages : (int) Math.min(configuredMessages, Math.max(2, maxMessages));
        usedMessages += window - messages;
        messages = window;
    }

    /** See {@link ConsumerDeliveryTracker#touch}. */
    int touch() {
        return usedMessages + overdraft.touch() + slowStart.touch();
    }

    /** Whether a message has been requested on demand, and not been taken. */
    boolean isRequested() {
        return isOnDemand() && usedMessages == 0;
    }

    boolean isOnDemand() {
        return messages <= 1;
    }

    /** Whether prefetch is off, so that messages are fetched only on demand. */
    boolean isNone() {
        return messages == 0;
    }

    /** The credit is zero until the next {@link #grantAll}. */
    void onRevoked() {
        isSingle = false;
        starvedAt = 0;
    }

    SlowStartRequest slowStart() {
        return slowStart;
    }

    int maxBytes() {
        return bytes;
    }

    /** The application has taken a message. */
    void onTaken(InboundDelivery delivery) {
        use(delivery);
        overdraft.onTaken();
        slowStart.onTaken();
    }

    boolean hasGroups() {
        return hasGroups;
    }

    void expectGroups() {
        hasGroups = true;
    }

    /**
     * Tells the broker that the application waits for a message while it has unacknowledged ones. The broker may be
     * holding back their groups until they are settled, and must stop doing so.
     */
    void reportStarved(ClientConsumer consumer, FrameWriter writer) {
        ConsumerDeliveryTracker deliveries = consumer.deliveries();
        if (hasGroups && deliveries.hasUnacknowledged() && deliveries.deliveredTo() != starvedAt) {
            starvedAt = deliveries.deliveredTo();
            writer.consumerCredit(consumer.number(), 0, 0, false, 0);
        }
    }

    /** Notes that the application wants a message and none is prefetched. */
    void onEmpty() {
        waitedGrants = WAITED_GRANTS;
    }

    void use(InboundDelivery delivery) {
        usedMessages++;
        usedBytes += delivery.length();
    }

    /** How many more messages can be used before a grant is due; not positive for none. */
    int messagesBeforeGrant() {
        return isOnDemand() ? 0 : (messages - 1) / 2 - usedMessages;
    }

    /** Like {@link #messagesBeforeGrant}, in bytes. */
    long bytesBeforeGrant() {
        return (bytes - 1) / 2 - usedBytes;
    }

    /** Requests one message on demand, because the application wants one and none is prefetched. */
    void requestOne(int consumer, FrameWriter writer) {
        if (isOnDemand() && usedMessages > 0) {
            grant(consumer, 1, 0, writer);
        }
    }

    /** Grants the used credit again once half of it is used. */
    void replenish(int consumer, FrameWriter writer, SessionLock lock) {
        if (!isOnDemand() && !isSingle && (messagesBeforeGrant() < 0 || bytesBeforeGrant() < 0)) {
            int overdraftMessages =
                    usedMessages < 0 || messages < configuredMessages ? 0 : overdraft.measure(lock.nowNs());
            grant(consumer, Math.max(0, usedMessages), overdraftMessages, writer);
        }
    }

    private void grant(int consumer, int count, int overdraftMessages, FrameWriter writer) {
        writer.consumerCredit(consumer, count, usedBytes, waitedGrants > 0, overdraftMessages);
        waitedGrants = Math.max(0, waitedGrants - 1);
        usedMessages = Math.min(0, usedMessages);
        usedBytes = 0;
    }
}
