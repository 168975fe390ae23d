package io.epona.testing.model;

import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ObservedDelivery;
import java.util.Comparator;
import java.util.Objects;

/** A message in one queue or subscription. */
public final class ModelMessageCopy {
    /** The order of delivery. */
    static final Comparator<ModelMessageCopy> DELIVERY_ORDER = Comparator.comparingInt(
                    (ModelMessageCopy copy) -> -copy.message().priority())
            .thenComparingLong(copy -> copy.order);

    /** From the oldest to the newest, for limits and last values. */
    static final Comparator<ModelMessageCopy> ARRIVAL_ORDER =
            Comparator.comparingLong((ModelMessageCopy copy) -> copy.arrivalMs).thenComparingLong(copy -> copy.order);

    final ModelMessageArrival arrival;
    final ModelQueue source;
    final long enteredStep;

    long order;
    long arrivalMs;
    State state = State.READY;
    /** When it is due, while it is delayed or waits for redelivery. */
    long dueMs;

    long readyStep;
    int deliveryCount;
    int failureCount;
    /** The failures that were exits of its consumer. */
    int crashCount;

    boolean wasBlocked;
    /** A client that did not outlive a restart had it, so it must arrive as redelivered. */
    boolean isFlagged;
    /** A newer value of its key has arrived while it was in flight. */
    boolean isSuperseded;
    /** It was delayed, and had become due before its subscription got it from history. */
    boolean wasDueInHistory;
    /** Null unless it is delivered. */
    ModelConsumer holder;

    ObservedDelivery delivery;

    enum State {
        READY,
        DELAYED,
        AWAITING_REDELIVERY,
        DELIVERED,
        /** Consumed by a prepared branch. */
        LOCKED,
        GONE
    }

    ModelMessageCopy(ModelMessageArrival arrival, ModelQueue source, long nowMs, long step) {
        this.arrival = arrival;
        this.source = source;
        order = arrival.order;
        enteredStep = step;
        readyStep = step;
        dueMs = arrival.dueMs;
        arrivalMs = Math.max(nowMs, dueMs);
        state = dueMs > nowMs ? State.DELAYED : State.READY;
    }

    public ModelMessage message() {
        return arrival.message;
    }

    /** Null unless it is delivered. */
    public ObservedDelivery delivery() {
        return delivery;
    }

    /** Whether its next delivery may show this count. A restart may mark any message that a consumer could have had. */
    boolean allowsCount(int count) {
        if (deliveryCount > 0) {
            return count == deliveryCount + 1;
        }
        boolean mayBeFlagged = enteredStep <= source.flaggedStep || arrival.isReplayed && source.flaggedStep >= 0;
        return count == 1 && !isFlagged || count == 2 && (isFlagged || mayBeFlagged);
    }

    boolean isInFlight() {
        return state == State.DELIVERED || state == State.LOCKED;
    }

    boolean isWaiting() {
        return state == State.DELAYED || state == State.AWAITING_REDELIVERY;
    }

    /** Whether later messages of its group wait for the end of its redelivery delay. */
    boolean holdsGroupBack() {
        return state == State.AWAITING_REDELIVERY && message().properties().group() != null && !isExpired(dueMs);
    }

    boolean isExpired(long nowMs) {
        return message().expirationMs() != 0 && message().expirationMs() <= nowMs;
    }

    /** Whether a restart loses it. */
    boolean isVolatile() {
        return !message().isPersistent() || !source.isDurable();
    }

    boolean sharesGroupWith(ModelMessageCopy other) {
        String group = message().properties().group();
        return group != null && group.equals(other.message().properties().group());
    }

    /**
     * Whether a delivery looks like this copy; other copies of the same message may look the same. A routed copy has
     * the id of its original, and may meet it or another copy in a dead-letter queue or a wildcard subscription.
     */
    boolean matches(ObservedDelivery seen) {
        return message().id().equals(seen.id())
                && message().destination().equals(seen.destination())
                && Objects.equals(message().properties().routedFrom(), seen.routedFrom())
                && arrival.cause.equals(seen.deadLetterCause())
                && (arrival.isReplayed == seen.isReplayed() || arrival.isFlagOptional);
    }

    /** The application settles it. Its consumer, if it still has one, has thereby made progress. */
    void noteSettled() {
        if (holder != null) {
            holder.sessionSettlements.incrementAndGet();
            holder.highestSettledTag = Math.max(holder.highestSettledTag, delivery.tag());
        }
    }

    /** Takes it from its consumer. */
    void release(State next) {
        if (holder != null) {
            holder.held.remove(this);
        }
        holder = null;
        delivery = null;
        state = next;
    }

    void remove() {
        release(State.GONE);
        source.copies.remove(this);
    }

    /** A restart makes the broker forget the crashes. */
    boolean mayNeedIsolation() {
        return crashCount >= 2;
    }

    @Override
    public String toString() {
        return message() + "[" + state + (isWaiting() ? " dueMs=" + dueMs : "") + " deliveries=" + deliveryCount
                + (arrival.cause.isEmpty() ? "" : " " + arrival.cause) + (arrival.isReplayed ? " replayed" : "")
                + (isSuperseded ? " superseded" : "") + (holder == null ? "" : " consumer=" + holder.id()) + "]";
    }
}
