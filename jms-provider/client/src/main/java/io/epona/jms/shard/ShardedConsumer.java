package io.epona.jms.shard;

import io.epona.jms.link.ClientSession;
import io.epona.jms.receive.BrokerPoller;
import io.epona.jms.receive.ClientConsumer;
import io.epona.jms.receive.ConsumerDestinationSpec;
import io.epona.jms.receive.DeliveryRun;
import io.epona.jms.receive.InboundDelivery;
import io.epona.jms.receive.MessageArrivalListener;
import io.epona.jms.receive.SessionReceiver;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.text.StartPosition;
import jakarta.jms.JMSException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A consumer that is attached to every shard, and takes their messages in turn. Lock held, unless a method says
 * otherwise.
 */
public final class ShardedConsumer {
    /**
     * How many unacknowledged messages in a row may come from one shard. A transaction that stays on one is cheaper.
     */
    private static final int RUN_LENGTH = 256;

    private final ConsumerDestinationSpec spec;
    private List<ShardConsumer> attached = List.of();
    private MessageArrivalListener listener;
    private ShardConsumer source;
    private int turn;
    private int runCount;
    /** The consumer that the first receive waits for; null if there is none, or after that. */
    private ShardConsumer firstTurn;
    /** See {@link #keepGroupOf}; 0 for none. */
    private long keptGroup;

    private boolean isMoving;

    ShardedConsumer(ConsumerDestinationSpec spec) {
        this.spec = spec;
    }

    /** The name of its queue or topic. Any thread. */
    public String destination() {
        return spec.destination();
    }

    ConsumerDestinationSpec spec() {
        return spec;
    }

    /** The consumers on the shards. */
    public List<ShardConsumer> attached() {
        return attached;
    }

    boolean isAttachedTo(ClientSession session) {
        return attached.stream().anyMatch(each -> each.session() == session);
    }

    void attach(ClientSession session, ClientConsumer consumer) {
        consumer.onArrival(listener);
        attached = Stream.concat(attached.stream(), Stream.of(new ShardConsumer(session, consumer)))
                .toList();
    }

    /** Attaches to new shards without waiting, and drops those that were removed. A new shard has no history. */
    void follow(SessionShards shards) throws JMSException {
        List<ClientSession> sessions = shards.of(spec.destination());
        attached = attached.stream()
                .filter(each -> sessions.contains(each.session()))
                .toList();
        for (ClientSession session : sessions) {
            if (!isAttachedTo(session)) {
                attach(session, session.consumers().openInBackground(spec.from(StartPosition.AT_END)));
            }
        }
        isMoving = shards.map() != null && shards.map().moving() != null;
        keepOnAllShards();
    }

    /**
     * Keeps the group of the delivery that was just taken from other consumers, until {@link #releaseGroup}. During a
     * move, any shard may get the group's next message.
     */
    public void keepGroupOf(InboundDelivery delivery) {
        keptGroup = delivery.groupHash();
        if (isMoving) {
            keepOnAllShards();
        } else {
            source.session().receiving().keepGroup(source.consumer(), keptGroup);
        }
    }

    public void releaseGroup() {
        if (keptGroup != 0) {
            keptGroup = 0;
            keepOnAllShards();
        }
    }

    private void keepOnAllShards() {
        for (ShardConsumer each : attached) {
            each.session().receiving().keepGroup(each.consumer(), keptGroup);
        }
    }

    /**
     * Gives the first turn to a random shard, so that all are served even if each consumer takes only one message.
     *
     * @param slots the set of shards with slots of the destination
     */
    void chooseFirstTurn(int slots, RandomGenerator random) {
        List<ShardConsumer> partitions = attached.stream()
                .filter(each -> ShardSets.contains(slots, each.session().shard()))
                .toList();
        if (partitions.size() > 1) {
            firstTurn = partitions.get(random.nextInt(partitions.size()));
            turn = attached.indexOf(firstTurn);
        } else {
            // Any shard may have dead letters.
            turn = random.nextInt(attached.size());
        }
    }

    /**
     * Before the first receive, polls the shard that has the turn. Otherwise the one that was attached first would
     * always win. Blocks like {@link #pollBriefly}.
     */
    public void awaitFirstTurn(BooleanSupplier isCancelled) throws JMSException, InterruptedException {
        ShardConsumer first = firstTurn;
        firstTurn = null;
        if (first != null && attached.contains(first) && first.peek() == null) {
            long startNs = first.session().link().lock().nowNs();
            poll(first, (poller, consumer) -> poller.pollBriefly(consumer, startNs, isCancelled));
        }
    }

    /** Sets the arrival listener; null removes it. */
    public void onArrival(MessageArrivalListener newListener) {
        listener = newListener;
        attached.forEach(each -> each.consumer().onArrival(newListener));
    }

    /** The consumer from which the last delivery was taken or peeked. */
    public ShardConsumer source() {
        return source;
    }

    /** Like {@link ShardConsumer#next}, from any shard. */
    public InboundDelivery next(boolean mayFetch) throws JMSException {
        if (attached.size() == 1) {
            source = attached.get(0);
            return source.next(mayFetch);
        }
        if (source != null && (!source.consumer().hasUnacknowledged() || runCount >= RUN_LENGTH)) {
            passTurn();
        }
        InboundDelivery delivery = take(false);
        if (delivery != null
                || !mayFetch
                || attached.stream()
                        .anyMatch(each -> each.session().receiving().poller().fetchReturned(each.consumer()))) {
            return delivery;
        }
        return take(true);
    }

    /** See {@link ClientConsumer#isAskedForDemand}. */
    public boolean isAskedForDemand() {
        for (int i = 0; i < attached.size(); i++) {
            if (attached.get(i).consumer().isAskedForDemand()) {
                return true;
            }
        }
        return false;
    }

    /** See {@link SessionReceiver#onWaiting}. */
    public void onWaiting() {
        if (isAskedForDemand()) {
            attached.forEach(each -> each.session().receiving().onWaiting(each.consumer()));
        }
    }

    /** See {@link SessionReceiver#beginRun}. The run stays on the {@link #source}. */
    public DeliveryRun beginRun(int maxCount) {
        int limit = attached.size() == 1 ? maxCount : Math.min(maxCount, RUN_LENGTH - runCount);
        return source.session().receiving().beginRun(source.consumer(), limit);
    }

    /** Takes the next delivery that a run has claimed. */
    public InboundDelivery takeClaimed() {
        runCount = Math.min(runCount + 1, RUN_LENGTH);
        return source.session().receiving().take(source.consumer());
    }

    private void passTurn() {
        turn = (turn + 1) % attached.size();
        runCount = 0;
    }

    private InboundDelivery take(boolean mayFetch) throws JMSException {
        for (int i = 0; i < attached.size(); i++) {
            source = attached.get(turn % attached.size());
            InboundDelivery delivery = source.next(mayFetch);
            if (delivery != null) {
                onTaken(delivery);
                return delivery;
            }
            passTurn();
        }
        return null;
    }

    private void onTaken(InboundDelivery delivery) {
        runCount++;
        source.session().link().setNeeded();
        for (int i = 0; i < attached.size(); i++) {
            ShardConsumer other = attached.get(i);
            if (other != source) {
                if (delivery.deliveryCount() > 1) {
                    other.session().receiving().withdrawDemand(other.consumer());
                }
                other.session().receiving().poller().returnSurplus(other.consumer());
            }
        }
    }

    /** The delivery that {@link #takePeeked} would return; null if there is none. It stays the next one until then. */
    public InboundDelivery peek() throws JMSException {
        for (int i = 0; i < attached.size(); i++) {
            source = attached.get(turn % attached.size());
            InboundDelivery delivery = source.peek();
            if (delivery != null) {
                return delivery;
            }
            passTurn();
        }
        return null;
    }

    /** Takes the delivery that {@link #peek} has just returned. */
    public InboundDelivery takePeeked() throws JMSException {
        InboundDelivery delivery = source.next(false);
        onTaken(delivery);
        passTurn();
        return delivery;
    }

    /** One of the polls of a {@link BrokerPoller}. */
    private interface Poll {
        void run(BrokerPoller poller, ClientConsumer consumer) throws JMSException, InterruptedException;
    }

    /** Like {@link BrokerPoller#poll}, for the reachable shards until one has a message. Blocks. */
    public void poll() throws JMSException, InterruptedException {
        pollAll(BrokerPoller::poll);
    }

    /** Like {@link #poll()}, with {@link BrokerPoller#pollBriefly}. */
    public void pollBriefly(long startNs, BooleanSupplier isCancelled) throws JMSException, InterruptedException {
        pollAll((poller, consumer) -> poller.pollBriefly(consumer, startNs, isCancelled));
    }

    private void pollAll(Poll poll) throws JMSException, InterruptedException {
        List<ShardConsumer> polled = attached;
        for (int i = 0; i < polled.size(); i++) {
            ShardConsumer each = polled.get((turn + i) % polled.size());
            poll(each, poll);
            if (polled.size() > 1 && attached.contains(each) && each.peek() != null) {
                return;
            }
        }
    }

    private void poll(ShardConsumer polled, Poll poll) throws JMSException, InterruptedException {
        try {
            poll.run(polled.session().receiving().poller(), polled.consumer());
        } catch (JMSException e) {
            // A shard that was removed meanwhile has no messages, and its closed link is no failure of the consumer.
            if (attached.contains(polled)) {
                throw e;
            }
        }
    }

    /** Whether it has failed permanently on any shard. */
    public boolean hasFailed() {
        return attached.stream().anyMatch(each -> each.session().receiving().hasFailed(each.consumer()));
    }
}
