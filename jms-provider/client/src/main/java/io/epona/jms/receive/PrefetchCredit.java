package io.epona.jms.receive;

import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.protocol.EponaUri;
import io.epona.protocol.UriOption;

/**
 * The prefetch credit of a consumer, which is replenished whenever half of it is used. With a prefetch of 0 or 1,
 * credit is granted on demand, so that no message waits here while another is being processed. Guarded by the session
 * lock.
 */
final class PrefetchCredit {
    /** A wait is reported with this many grants: a fast application that was descheduled finds a full buffer. */
    private static final int WAITED_GRANTS = 4;

    private final PrefetchWindow window;
    private final int bytes;
    private int usedMessages;
    private long usedBytes;
    private boolean isGranted;
    /** Whether a timer will end the window's period. */
    private boolean isMeasured;
    /** Null unless the broker has yet to drop the credit of a larger window. It would also drop any that is granted meanwhile. */
    private RequestsAwaitingResponse.Request shrinkRequest;

    /** How many more grants report that the application has waited. */
    private int waitedGrants;
    /** Whether the consumer has received grouped messages. */
    private boolean hasGroups;
    /** The highest delivered id at the last {@link #reportStarved} notification. */
    private long starvedAt;

    PrefetchCredit(EponaUri uri) {
        window = new PrefetchWindow(
                uri.option(UriOption.PREFETCH_MESSAGES), uri.option(UriOption.MAX_PREFETCH_MESSAGES));
        bytes = uri.option(UriOption.PREFETCH_BYTES);
    }

    /** Grants full credit, minus what is already prefetched. The credit must be zero. */
    void grantAll(ClientConsumer consumer, FrameWriter writer) {
        boolean isIdle = consumer.deliveries().deliveredTo() == 0;
        usedMessages = 0;
        usedBytes = 0;
        isGranted = true;
        int limit = window.size();
        if (isOnDemand()) {
            limit = isIdle ? limit : 0;
            usedMessages = 1 - limit;
        }
        int grantedMessages = Math.max(0, limit - consumer.deliveries().prefetchedCount());
        long grantedBytes = Math.max(0, bytes - consumer.deliveries().prefetchedBytes());
        if (grantedMessages > 0 || grantedBytes > 0) {
            writer.consumerCredit(consumer.number(), grantedMessages, grantedBytes, false);
        }
    }

    /** See {@link ConsumerDeliveryTracker#touch}. */
    int touch() {
        return usedMessages + window.size();
    }

    /** Whether a message has been requested on demand, and not been taken. */
    boolean isRequested() {
        return isGranted && usedMessages == 0;
    }

    boolean isOnDemand() {
        return window.size() <= 1;
    }

    /** Whether prefetch is off, so that messages are fetched only on demand. */
    boolean isNone() {
        return window.size() == 0;
    }

    /** The credit is zero until the next {@link #grantAll}. */
    void revoke() {
        isGranted = false;
        starvedAt = 0;
    }

    PrefetchWindow window() {
        return window;
    }

    boolean isMeasured() {
        return isMeasured;
    }

    void setMeasured(boolean measured) {
        isMeasured = measured;
    }

    /** Adds the growth of the window to the next grant. */
    void onGrown(int messages) {
        usedMessages += messages;
    }

    /** Revokes the credit. None may be granted until {@link #endShrink}. */
    void beginShrink(RequestsAwaitingResponse.Request request) {
        revoke();
        shrinkRequest = request;
    }

    void endShrink() {
        shrinkRequest = null;
    }

    boolean isShrinking() {
        return shrinkRequest != null;
    }

    /** Null unless {@link #isShrinking}. */
    RequestsAwaitingResponse.Request shrinkRequest() {
        return shrinkRequest;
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
        if (hasGroups && isGranted && deliveries.hasUnacknowledged() && deliveries.deliveredTo() != starvedAt) {
            starvedAt = deliveries.deliveredTo();
            writer.consumerCredit(consumer.number(), 0, 0, false);
        }
    }

    /** The broker has revoked the remaining credit, for both messages and bytes. */
    void onEnded() {
        usedMessages = 1;
        usedBytes = bytes;
    }

    /** Notes that the application wants a message and none is prefetched. */
    void onEmpty() {
        waitedGrants = WAITED_GRANTS;
        window.onEmpty();
    }

    void use(InboundDelivery delivery) {
        usedMessages++;
        usedBytes += delivery.length();
    }

    /** How many more messages can be used before a grant is due; not positive for none. */
    int messagesBeforeGrant() {
        return isOnDemand() ? 0 : (window.size() - 1) / 2 - usedMessages;
    }

    /** Like {@link #messagesBeforeGrant}, in bytes. */
    long bytesBeforeGrant() {
        return (bytes - 1) / 2 - usedBytes;
    }

    /** Requests one message on demand, because the application wants one and none is prefetched. */
    void requestOne(int consumer, FrameWriter writer) {
        if (isOnDemand() && isGranted && usedMessages > 0) {
            grant(consumer, 1, writer);
        }
    }

    /** Grants the used credit again once half of it is used, and returns whether it has. */
    boolean replenish(int consumer, FrameWriter writer) {
        if (isOnDemand() || !isGranted || messagesBeforeGrant() >= 0 && bytesBeforeGrant() >= 0) {
            return false;
        } else if (bytesBeforeGrant() >= 0) {
            window.onLimiting();
        }
        grant(consumer, usedMessages, writer);
        return true;
    }

    private void grant(int consumer, int count, FrameWriter writer) {
        writer.consumerCredit(consumer, count, usedBytes, waitedGrants > 0);
        waitedGrants = Math.max(0, waitedGrants - 1);
        usedMessages = 0;
        usedBytes = 0;
    }
}
