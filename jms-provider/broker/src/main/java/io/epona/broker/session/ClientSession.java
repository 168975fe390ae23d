package io.epona.broker.session;

import io.epona.broker.agent.Peer;
import io.epona.broker.destination.Sender;
import io.epona.broker.store.EffectWriter;
import io.epona.broker.store.Producers;
import io.epona.broker.transaction.BranchMember;
import io.epona.broker.transaction.BranchWork;
import io.epona.broker.transaction.Branches;
import io.epona.broker.transaction.Range;
import io.epona.broker.transaction.Transaction;
import io.epona.protocol.ErrorCode;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The broker's side of a JMS session: its producer identity, consumers and open transaction. Event loop only.
 *
 * <p>Sends go through {@link SendPipeline}, commits through {@link LocalTransactionCommitter} and acknowledgements
 * through {@link SessionAcknowledger}. {@link SessionConfirmer} reports their outcomes to the client.
 */
public final class ClientSession implements BranchMember {
    private final Sender sender;
    private final int number;
    private final long producerId;
    private final EffectWriter effects;
    private final Producers producers;
    private final Branches branches;
    private final OutgoingFrames frames;
    private final Int2ObjectHashMap<ClientConsumer> consumers = new Int2ObjectHashMap<>();
    private final Transaction transaction;
    private final ProducerCredit credit;
    private final HeldWork held;
    private final SessionConfirmer confirmer;
    private final SessionAcknowledger acknowledger;
    private final SendPipeline sendPipeline;
    private final LocalTransactionCommitter committer;

    private Branches.Association association;

    private int generation;
    /** The generation in which the open was last confirmed to the client. */
    private int answeredGeneration = -1;

    ClientSession(Service service, Connection connection, int number, long producerId) {
        this.sender = connection.sender();
        this.number = number;
        this.producerId = producerId;
        this.effects = service.state().effects();
        this.producers = service.state().producers();
        this.branches = service.branches();
        this.frames = service.frames();
        this.transaction = new Transaction(service.space());
        this.credit = new ProducerCredit(service, number, connection::tell);
        this.held = new HeldWork(service.loop());
        this.confirmer =
                new SessionConfirmer(service, connection.socket(), connection.population(), number, producerId, credit);
        this.acknowledger = new SessionAcknowledger(service, consumers, connection.consumers(), confirmer);
        SessionProducer producer = new SessionProducer(number, producerId, sender, transaction, credit, held, confirmer);
        SendAdmission admission = new SendAdmission(service.throttle(), acknowledger::hasUnacknowledged);
        this.sendPipeline = new SendPipeline(service, producer, connection.permissions(), admission);
        this.committer = new LocalTransactionCommitter(service, producer, acknowledger);
    }

    int number() {
        return number;
    }

    @Override
    public long producerId() {
        return producerId;
    }

    public SendPipeline sendPipeline() {
        return sendPipeline;
    }

    public LocalTransactionCommitter committer() {
        return committer;
    }

    public SessionAcknowledger acknowledger() {
        return acknowledger;
    }

    HeldWork held() {
        return held;
    }

    @Override
    public Sender sender() {
        return sender;
    }

    @Override
    public Transaction transaction() {
        return transaction;
    }

    @Override
    public Branches.Association association() {
        return association;
    }

    @Override
    public void associate(Branches.Association newAssociation) {
        association = newAssociation;
    }

    /** Returns the connection generation in which the session was last opened. */
    int generation() {
        return generation;
    }

    public Int2ObjectHashMap<ClientConsumer> consumers() {
        return consumers;
    }

    /** Opens the session, or reopens it after a resume. The client then resends everything unconfirmed. */
    void open(long request, int newGeneration, long patienceMs) {
        generation = newGeneration;
        transaction.clear();
        branches.onReopened(this);
        producers.adopt(producerId);
        held.begin(patienceMs);
        sendPipeline.requireConfirmationsNearLimit();
        long granted = credit.begin();
        long lastSequence = producers.lastSequence(producerId);
        Map<Long, ErrorCode> rejected = Map.copyOf(producers.rejections(producerId));
        // The response promises that the last sequence is durable, so it must wait for that.
        afterDurable(peer -> {
            frames.sessionOpened(peer, request, number, lastSequence, granted, rejected);
            answeredGeneration = newGeneration;
        });
    }

    /** Whether the open has been confirmed to the client on its current socket. */
    boolean isAnswered() {
        return answeredGeneration == generation;
    }

    /** Responds to the client once everything appended so far is durable. */
    void afterDurable(Consumer<Peer> response) {
        confirmer.afterDurable(response);
    }

    @Override
    public void take(Range range, BranchWork work) {
        acknowledger.take(range, work);
    }

    @Override
    public void giveBack(Range range) {
        acknowledger.giveBack(range);
    }

    /**
     * Discards the transaction and requeues all unacknowledged deliveries, for a rollback or a recover.
     *
     * @param delivered for each consumer, the last delivery that reached the application
     */
    public void recover(Iterable<Range> delivered) {
        transaction.clear();
        acknowledger.recover(delivered);
    }

    /** Releases the session's resources. The client can still resume it while its producer is retained. */
    void release() {
        producers.abandon(producerId, branches.store().nowMs());
        transaction.clear();
        branches.onEnded(this);
        credit.release();
        held.clear();
    }

    /** Discards the producer's sequences, because the client will not resume this session. */
    void forgetProducer() {
        if (producers.forget(producerId)) {
            effects.producerForgotten(producerId);
        }
    }
}
