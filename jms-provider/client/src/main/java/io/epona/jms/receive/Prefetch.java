package io.epona.jms.receive;

import io.epona.jms.session.FrameWriter;
import io.epona.protocol.EponaUri;
import io.epona.protocol.UriOption;

/**
 * How much a consumer has the broker send ahead: what was used up is granted again half by half. With one message at most, it
 * is granted when somebody asks for it, so that no message waits here behind one that is being worked on. Session's lock.
 */
final class Prefetch {
    private final int messages;
    private final int bytes;
    private int usedMessages;
    private long usedBytes;
    private boolean isGranted;
    /** Whether messages come that belong to groups. */
    private boolean hasGroups;
    /** Up to where the application had seen messages when the broker was told that it waits for more. */
    private long starvedAt;

    Prefetch(EponaUri uri) {
        messages = uri.option(UriOption.PREFETCH_MESSAGES);
        bytes = uri.option(UriOption.PREFETCH_BYTES);
    }

    /** Fills up a credit that stands at zero, less what waits here already. */
    void grantAll(ClientConsumer consumer, FrameWriter writer) {
        boolean isIdle = consumer.deliveries().shownTo() == 0;
        usedMessages = 0;
        usedBytes = 0;
        isGranted = true;
        int limit = messages;
        if (isOnDemand()) {
            limit = isIdle ? messages : 0;
            usedMessages = 1 - limit;
        }
        int grantedMessages = Math.max(0, limit - consumer.deliveries().waitingCount());
        long grantedBytes = Math.max(0, bytes - consumer.deliveries().waitingBytes());
        if (grantedMessages > 0 || grantedBytes > 0) {
            writer.consumerCredit(consumer.number(), grantedMessages, grantedBytes);
        }
    }

    /** As {@link Deliveries#fetch}. */
    int fetch() {
        return usedMessages;
    }

    private boolean isOnDemand() {
        return messages <= 1;
    }

    /** Whether nothing is to come unless somebody asks. */
    boolean isNone() {
        return messages == 0;
    }

    /** The credit is zero until the next {@link #grantAll}. */
    void revoke() {
        isGranted = false;
        starvedAt = 0;
    }

    boolean hasGroups() {
        return hasGroups;
    }

    /** Some that come belong to groups. */
    void expectGroups() {
        hasGroups = true;
    }

    /**
     * Somebody waits for a message and has yet to settle others: the broker, which may keep back what belongs to their groups
     * until they are settled, must not do so any longer.
     */
    void starve(ClientConsumer consumer, FrameWriter writer) {
        Deliveries deliveries = consumer.deliveries();
        if (hasGroups && isGranted && deliveries.hasUnacknowledged() && deliveries.shownTo() != starvedAt) {
            starvedAt = deliveries.shownTo();
            writer.consumerCredit(consumer.number(), 0, 0);
        }
    }

    /** The broker has revoked the remaining credit, for both messages and bytes. */
    void onEnded() {
        usedMessages = 1;
        usedBytes = bytes;
    }

    void use(Delivery delivery) {
        usedMessages++;
        usedBytes += delivery.length();
    }

    /** Somebody wants a message, and none is here. */
    void ask(int consumer, FrameWriter writer) {
        if (isOnDemand() && isGranted && usedMessages > 0) {
            grant(consumer, 1, writer);
        }
    }

    /** Grants what was used up, if that is worth a frame. */
    void replenish(int consumer, FrameWriter writer) {
        if (!isOnDemand() && isGranted && (usedMessages * 2L >= messages || usedBytes * 2 >= bytes)) {
            grant(consumer, usedMessages, writer);
        }
    }

    private void grant(int consumer, int count, FrameWriter writer) {
        writer.consumerCredit(consumer, count, usedBytes);
        usedMessages = 0;
        usedBytes = 0;
    }
}
