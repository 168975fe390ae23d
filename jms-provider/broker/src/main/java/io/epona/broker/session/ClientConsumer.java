package io.epona.broker.session;

import io.epona.broker.agent.Peer;
import io.epona.broker.agent.StageTimes;
import io.epona.broker.delivery.Deliveries;
import io.epona.broker.delivery.DeliveryHistory;
import io.epona.broker.delivery.MessageReader;
import io.epona.broker.delivery.Returns;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.queue.DeliveryTarget;
import io.epona.broker.queue.EntryChunk;
import io.epona.broker.queue.EntryFilter;
import io.epona.broker.queue.EntryVisitor;
import io.epona.broker.queue.HeldMessageLocks;
import io.epona.broker.queue.HeldState;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.queue.QueueConsumer;
import io.epona.broker.store.StateAudit;
import io.epona.broker.transaction.Range;
import io.epona.protocol.Protocol;
import java.util.concurrent.TimeUnit;

/** The broker's side of a JMS consumer: links a {@link QueueConsumer} to the client's connection. Event loop only. */
public final class ClientConsumer implements DeliveryTarget {
    /** A consumer that has acknowledged nothing for this long is slow, if messages are waiting. */
    private static final long SLOW_MS = 30_000;

    private final Connection connection;
    private final ClientSession session;
    private final int number;
    private final Deliveries deliveries;
    private final OutgoingFrames frames;
    private final QueueConsumer consumer;
    /** The non-durable subscription that this consumer reads; null for a queue or a durable subscription. */
    private final VolatileSubscription subscription;

    private final boolean isLoaded;
    private final String selector;
    private final long sinceMs;

    /** Tracks the unacknowledged deliveries that a resuming client claims. */
    private final Holding holding = new Holding(this);

    private int generation;
    private boolean isClosed;
    /** The trace event shared by all deliveries to this consumer; null before the first delivery. */
    private DeliveryHistory.Happening delivered;

    private int deliveredPlace = DeliveryHistory.NOWHERE;

    /** When the last acknowledgement was read from the socket, by {@link System#nanoTime}. */
    private long acknowledgedNs;

    private boolean hasAcknowledged;
    /** The delivery sampled for acknowledgement latency (0 for none), and when it was delivered. */
    private long watchedId;

    private long watchedNs;

    ClientConsumer(ClientSession session, Connection connection, int number, Source source, Service service) {
        this.session = session;
        this.connection = connection;
        this.number = number;
        this.deliveries = service.deliveries();
        this.frames = service.frames();
        this.subscription = source.subscription();
        this.consumer = new QueueConsumer(source.queue(), this, source.filter());
        this.isLoaded = false;
        this.selector = source.filter() == null ? "" : source.filter().toString();
        this.sinceMs = service.nowMs();
        source.queue().attach(consumer);
        if (subscription != null) {
            subscription.join(consumer);
        }
    }

    /**
     * Creates a consumer for deliveries loaded from another consumer. It receives no messages itself, and is removed
     * once those deliveries are settled.
     */
    ClientConsumer(ClientSession session, Connection connection, int number, ClientConsumer source) {
        this.session = session;
        this.connection = connection;
        this.number = number;
        this.deliveries = source.deliveries;
        this.frames = source.frames;
        this.subscription = source.subscription;
        this.consumer = new QueueConsumer(source.queue(), this);
        this.isLoaded = true;
        this.selector = source.selector;
        this.sinceMs = source.sinceMs;
        this.isClosed = true;
        if (subscription != null) {
            subscription.join(consumer);
        }
    }

    /**
     * The queue that a consumer reads.
     *
     * @param subscription the non-durable subscription that owns the queue; null otherwise
     * @param filter the consumer's selector; null for all messages
     */
    record Source(MessageQueue queue, VolatileSubscription subscription, EntryFilter filter) {
        static Source of(VolatileSubscription subscription) {
            return new Source(subscription.queue(), subscription, null);
        }
    }

    /**
     * Updates the statistics after the client has acknowledged messages.
     *
     * @param alone how many of them were acknowledged outside a transaction
     */
    void onAcknowledged(Range range, long alone) {
        if (subscription != null) {
            subscription.onTaken(alone);
        }
        if (connection.peer() == null) {
            return;
        }
        acknowledgedNs = connection.lastReadNs();
        hasAcknowledged = true;
        if (watchedId != 0 && watchedId <= range.to()) {
            // If the sampled delivery precedes the range, it was requeued.
            if (watchedId >= range.from()) {
                deliveries.stages().of(StageTimes.Stage.ACKNOWLEDGED).add(acknowledgedNs - watchedNs);
            }
            watchedId = 0;
        }
    }

    /** Returns the time of the last acknowledgement; 0 if there was none. */
    long acknowledgedMs(long nowMs) {
        return hasAcknowledged ? nowMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - acknowledgedNs) : 0;
    }

    /** Whether the consumer holds others up, by not acknowledging its messages or by not accepting more. */
    boolean isSlow(long nowMs) {
        long longAgoMs = nowMs - SLOW_MS;
        return !isLoaded && Math.max(sinceMs, acknowledgedMs(nowMs)) < longAgoMs && consumer.isHoldingUp(longAgoMs);
    }

    long sinceMs() {
        return sinceMs;
    }

    /** Returns the empty string if there is no selector. */
    String selector() {
        return selector;
    }

    long prefetchedCount() {
        return consumer.prefetchedCount();
    }

    long unacknowledgedCount() {
        return consumer.inFlightCount();
    }

    @Override
    public ClientSession session() {
        return session;
    }

    int number() {
        return number;
    }

    public QueueConsumer place() {
        return consumer;
    }

    MessageQueue queue() {
        return consumer.queue();
    }

    int generation() {
        return generation;
    }

    Holding holding() {
        return holding;
    }

    /**
     * Resets the consumer for a new socket. Deliveries made on the previous socket stay in flight until the client has
     * listed those that it still holds.
     */
    void reopen(long nextDeliveryId) {
        consumer.clearCredit();
        consumer.deactivate();
        consumer.resumeAt(nextDeliveryId);
        consumer.limitInFlight(Protocol.MAX_IN_FLIGHT);
        generation = connection.generation();
        // The client's address may have changed.
        delivered = null;
    }

    /** See {@link QueueConsumer#setPriority}. */
    void setPriority(int priority) {
        consumer.setPriority(priority);
    }

    /** See {@link QueueConsumer#treatGroups}. */
    void treatGroups(boolean singly, boolean canSayWhenStarved) {
        consumer.treatGroups(singly, canSayWhenStarved);
    }

    /** Notes that the application waits for more messages before it settles those that it has. */
    public void starve() {
        consumer.starve();
    }

    /** Whether requeued messages may go to consumers of other connections. */
    boolean isSharing() {
        boolean isOwn = subscription == null
                ? TemporaryDestinations.isTemporary(queue().name())
                : !subscription.terms().isShared();
        return !isOwn;
    }

    /**
     * Keeps or re-locks a message that a resuming client claims, ordered after the deliveries that stay in flight.
     *
     * <p>While the reservation lasts, a message that no longer exists must have been acknowledged by this client, since
     * no other could receive it. Once the reservation has ended, another client may have acknowledged it.
     *
     * @param hasHoldEnded whether the messages were requeued after the client received them
     * @return false if the client must discard the message
     */
    boolean hold(long deliveryId, long messageNumber, boolean hasHoldEnded) {
        if (subscription != null && subscription.isEnded() || consumer.hasInFlight(deliveryId, messageNumber)) {
            return true;
        } else if (hasHoldEnded && !consumer.queue().awaitedHolders().isEmpty()) {
            // One of the connections awaited after a restart may have received the message meanwhile.
            return false;
        } else if (hasHoldEnded && (consumer.isStandby() || HeldMessageLocks.isGroupElsewhere(queue(), messageNumber, consumer))) {
            // Another consumer has taken over the exclusive queue or the message's group.
            return false;
        }
        HeldState state = HeldMessageLocks.lockHeld(consumer.queue(), messageNumber, (chunk, index) -> {
            putBackAny(deliveryId, Long.MAX_VALUE);
            consumer.hold(deliveryId, chunk, index);
            if (hasHoldEnded && chunk.deliveryCount(index) == 0) {
                // Count the earlier delivery to this client, so that a redelivery is marked as one.
                chunk.countDelivery(index);
            }
        });
        return state == HeldState.LOCKED || state == HeldState.GONE && !hasHoldEnded;
    }

    /** Delivers the messages available now, then revokes the remaining credit if requested. */
    void look(boolean endsCredit, Runnable onDone) {
        deliveries.afterTurn(queue(), () -> {
            if (endsCredit) {
                consumer.clearCredit();
            }
            onDone.run();
        });
    }

    /** Whether the consumer receives messages as soon as it has credit. */
    boolean isActive() {
        return consumer.isActive();
    }

    /** Requeues any in-flight deliveries in the inclusive range, as not yet delivered to the application. */
    public void putBackAny(long from, long to) {
        if (consumer.hasAnyInFlight(from, to)) {
            putBack(from, to, Returns.Reason.UNSEEN);
        }
    }

    void activate() {
        if (!isClosed) {
            consumer.activate();
        }
    }

    public void addCredit(long messages, long bytes) {
        consumer.addCredit(messages, bytes);
    }

    void clearCredit() {
        consumer.clearCredit();
    }

    void lineUp() {
        consumer.queue().lineUp(consumer);
    }

    void takeInFlight(long from, long to, EntryVisitor visitor) {
        consumer.takeInFlight(from, to, visitor);
    }

    void putBack(long from, long to, Returns.Reason reason) {
        deliveries.returns().putBack(consumer, from, to, reason);
    }

    /** Handles the client's report that a message expired before it reached the application. */
    public void expire(long deliveryId) {
        deliveries.expire(consumer, deliveryId);
    }

    /**
     * Takes over a delivery from another consumer of the same queue; does nothing if that consumer no longer has it.
     */
    void load(ClientConsumer from, long id, long ownId) {
        from.takeInFlight(id, id, (chunk, index) -> consumer.hold(ownId, chunk, index));
    }

    /**
     * Whether the deliveries were loaded. If so, they may not have reached the application although the consumer is
     * closed.
     */
    boolean isLoaded() {
        return isLoaded;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Whether the consumer is closed and has no unacknowledged deliveries. */
    boolean isSpent() {
        return isClosed && consumer.inFlightCount() == 0;
    }

    /**
     * Stops delivery. Messages that reached the application stay locked until the session settles them; the rest are
     * requeued.
     */
    void close(long deliveredTo) {
        if (isClosed) {
            return;
        }
        isClosed = true;
        consumer.queue().detach(consumer);
        if (deliveredTo != Long.MAX_VALUE) {
            putBack(deliveredTo + 1, Long.MAX_VALUE, Returns.Reason.UNSEEN);
        }
        if (subscription != null) {
            subscription.onClosed();
        }
    }

    /** Removes the closed, fully settled consumer from its subscription. */
    void leave() {
        if (subscription != null) {
            subscription.leave(consumer);
        }
    }

    @Override
    public int prefetch() {
        return (int) sinceMs + deliveredPlace + (delivered == null ? 1 : 0);
    }

    /**
     * After a resume nothing is delivered until the client has reopened the consumer, which resets the delivery ids.
     */
    @Override
    public boolean isWritable() {
        Peer peer = connection.peer();
        return peer != null && generation == connection.generation() && peer.isWritable();
    }

    @Override
    public void deliver(long deliveryId, EntryChunk chunk, int index) {
        if (watchedId == 0) {
            watchedId = deliveryId;
            watchedNs = System.nanoTime();
        }
        if (delivered == null) {
            delivered = new DeliveryHistory.Happening(queue().fullName(), DeliveryHistory.DELIVERED, describeClient());
        }
        deliveredPlace = deliveries.traffic().history().onDelivered(chunk.number(index), delivered, deliveredPlace);
        boolean isAgain = subscription != null && subscription.isOfThePast(chunk.number(index));
        MessageReader message = isAgain ? deliveries.handOutAgain(chunk, index) : deliveries.handOut(chunk, index);
        OutgoingFrames.DeliveryFields fields = new OutgoingFrames.DeliveryFields(
                number,
                deliveryId,
                chunk.number(index),
                chunk.deliveryCount(index) + 1,
                message.isPersistent(),
                chunk.group(index));
        frames.delivery(connection.peer(), fields, message);
    }

    /** Describes the client with the keys of {@link ConsumerReport}, omitting empty values. */
    private String describeClient() {
        StringBuilder text = new StringBuilder("address=").append(connection.address());
        String[] others = {
            "clientId", connection.clientId(), "user", connection.userName(), "name", connection.ownName(),
        };
        for (int i = 0; i < others.length; i += 2) {
            if (!others[i + 1].isEmpty()) {
                text.append(' ').append(others[i]).append('=').append(others[i + 1]);
            }
        }
        return text.append(" connection=").append(connection.id()).toString();
    }

    void audit(StateAudit audit) {
        if (!isClosed) {
            audit.addConsumer(queue());
        }
        consumer.forEachInFlight(audit::addInFlight);
    }
}
