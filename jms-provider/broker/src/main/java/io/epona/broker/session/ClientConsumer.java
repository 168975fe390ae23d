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

/** A consumer of a client: its place at a queue, and the way to it. */
final class ClientConsumer implements DeliveryTarget {
    /** One that has not acknowledged anything for so long is slow, if messages wait. */
    private static final long SLOW_MS = 30_000;

    private final Connection connection;
    private final ClientSession session;
    private final int number;
    private final Deliveries deliveries;
    private final OutgoingFrames frames;
    private final QueueConsumer consumer;
    /** The subscription that ends with its last consumer, null if it takes from something else. */
    private final VolatileSubscription subscription;

    private final boolean isLoaded;
    private final String selector;
    private final long sinceMs;

    /** The deliveries that a resuming client has yet to name. */
    private final Holding holding = new Holding(this);

    private int generation;
    private boolean isClosed;
    /** What is remembered of all that it gets, null before it got anything. */
    private DeliveryHistory.Happening delivered;

    private int deliveredPlace = DeliveryHistory.NOWHERE;

    /** When its client's process last sent something that acknowledged a message, by {@link System#nanoTime}. */
    private long acknowledgedNs;

    private boolean hasAcknowledged;
    /** The delivery whose time until its acknowledgement is measured, 0 for none, and when it was handed out. */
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
            subscription.join(this);
        }
    }

    /**
     * A consumer for messages that are loaded from another one: it takes none by itself, and ends when they are
     * settled.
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
            subscription.join(this);
        }
    }

    /**
     * What a consumer takes from.
     *
     * @param subscription the one without durability whose queue it is, else null
     * @param filter which messages of the queue it wants, null for all
     */
    record Source(MessageQueue queue, VolatileSubscription subscription, EntryFilter filter) {
        static Source of(VolatileSubscription subscription) {
            return new Source(subscription.queue(), subscription, null);
        }
    }

    /**
     * Its client has acknowledged messages.
     *
     * @param alone how many of them by themselves, not in a transaction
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
            // If it is not among these it has come back.
            if (watchedId >= range.from()) {
                deliveries.stages().of(StageTimes.Stage.ACKNOWLEDGED).add(acknowledgedNs - watchedNs);
            }
            watchedId = 0;
        }
    }

    /** When that was, 0 for never. */
    long acknowledgedMs(long nowMs) {
        return hasAcknowledged ? nowMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - acknowledgedNs) : 0;
    }

    /** Whether others wait for messages that it has and does not acknowledge, or for it to take more. */
    boolean isSlow(long nowMs) {
        long longAgoMs = nowMs - SLOW_MS;
        return !isLoaded && Math.max(sinceMs, acknowledgedMs(nowMs)) < longAgoMs && consumer.isHoldingUp(longAgoMs);
    }

    long sinceMs() {
        return sinceMs;
    }

    /** Empty for none. */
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

    /** Its place at the queue. */
    QueueConsumer place() {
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

    /** Starts anew on another socket. What the former one left in flight stays so until it is known what the client holds. */
    void reopen(long nextDeliveryId) {
        consumer.clearCredit();
        consumer.deactivate();
        consumer.resumeAt(nextDeliveryId);
        consumer.limitInFlight(Protocol.MAX_IN_FLIGHT);
        generation = connection.generation();
        // Its client may be elsewhere.
        delivered = null;
    }

    /** As {@link QueueConsumer#setPriority}. */
    void setPriority(int priority) {
        consumer.setPriority(priority);
    }

    /** As {@link QueueConsumer#treatGroups}. */
    void treatGroups(boolean singly, boolean canSayWhenStarved) {
        consumer.treatGroups(singly, canSayWhenStarved);
    }

    /** Its application waits for more before it settles what it has. */
    void starve() {
        consumer.starve();
    }

    /** Whether messages that it gives back may go to consumers of other connections. */
    boolean isSharing() {
        boolean isOwn = subscription == null
                ? TemporaryDestinations.isTemporary(queue().name())
                : !subscription.terms().isShared();
        return !isOwn;
    }

    /**
     * Keeps or takes a message that the client says it holds, behind all that are in flight and stay.
     *
     * <p>A message that is gone was acknowledged by this client as long as it was locked for it: nobody else could have it.
     * Once the hold has ended, others may have acknowledged it.
     *
     * @param hasHoldEnded whether the messages went back to the queue since the client got them
     * @return false if the client must not go on with the message
     */
    boolean hold(long deliveryId, long messageNumber, boolean hasHoldEnded) {
        if (subscription != null && subscription.isEnded() || consumer.hasInFlight(deliveryId, messageNumber)) {
            return true;
        } else if (hasHoldEnded && !consumer.queue().awaitedHolders().isEmpty()) {
            // Of the holders that are awaited after a restart, one may have got the message meanwhile.
            return false;
        } else if (hasHoldEnded && (consumer.isStandby() || HeldMessageLocks.isGroupElsewhere(queue(), messageNumber, consumer))) {
            // Another consumer has taken over the exclusive queue, or the group of the message.
            return false;
        }
        HeldState state = HeldMessageLocks.lockHeld(consumer.queue(), messageNumber, (chunk, index) -> {
            putBackAny(deliveryId, Long.MAX_VALUE);
            consumer.hold(deliveryId, chunk, index);
            if (hasHoldEnded && chunk.deliveryCount(index) == 0) {
                // Should it come again, its first delivery counts: that of this client, before the hold ended.
                chunk.countDelivery(index);
            }
        });
        return state == HeldState.LOCKED || state == HeldState.GONE && !hasHoldEnded;
    }

    /** Gives the client what there is for it at this time, then takes back what credit is left if that is asked for. */
    void look(boolean endsCredit, Runnable onDone) {
        deliveries.afterTurn(queue(), () -> {
            if (endsCredit) {
                consumer.clearCredit();
            }
            onDone.run();
        });
    }

    /** Whether it gets messages as soon as it has credit. */
    boolean isActive() {
        return consumer.isActive();
    }

    /** Puts back what is in flight from one delivery to another, both included, which the client has not seen. */
    void putBackAny(long from, long to) {
        if (consumer.hasAnyInFlight(from, to)) {
            putBack(from, to, Returns.Reason.UNSEEN);
        }
    }

    void activate() {
        if (!isClosed) {
            consumer.activate();
        }
    }

    void addCredit(long messages, long bytes) {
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

    /** The client says that a message had expired before the application could see it. */
    void expire(long deliveryId) {
        deliveries.expire(consumer, deliveryId);
    }

    /** Takes over a delivery of another consumer of the same queue; nothing if that does not have it any more. */
    void load(ClientConsumer from, long id, long ownId) {
        from.takeInFlight(id, id, (chunk, index) -> consumer.hold(ownId, chunk, index));
    }

    /** Whether its deliveries were loaded, so that the application need not have seen them although it is closed. */
    boolean isLoaded() {
        return isLoaded;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Whether it is closed and has nothing left to acknowledge. */
    boolean isSpent() {
        return isClosed && consumer.inFlightCount() == 0;
    }

    /**
     * Takes nothing more. What the application has seen stays locked until its session settles it; the rest goes back.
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

    /** The consumer is spent: its subscription need not know it any more. */
    void leave() {
        if (subscription != null) {
            subscription.leave(this);
        }
    }

    @Override
    public int prefetch() {
        return (int) sinceMs + deliveredPlace + (delivered == null ? 1 : 0);
    }

    /** On a new socket the client gets nothing before it has said what it holds: until then ids count from another place. */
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

    /** As {@link ConsumerReport} has it, without what there is not. */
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
