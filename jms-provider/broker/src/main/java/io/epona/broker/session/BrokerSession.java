package io.epona.broker.session;

import io.epona.broker.destination.SendingConnectionIdentity;
import io.epona.broker.flow.BlockedSendQueue;
import io.epona.broker.flow.ProducerCredit;
import io.epona.broker.flow.SendCapacityCheck;
import io.epona.broker.runtime.ClientSocket;
import io.epona.broker.store.DuplicateSendDetector;
import io.epona.broker.store.JournalEffectWriter;
import io.epona.broker.transaction.DeliveryIdRange;
import io.epona.broker.transaction.TransactionSendBuffer;
import io.epona.broker.transaction.XaBranchAssociations;
import io.epona.broker.transaction.XaBranchWork;
import io.epona.broker.transaction.XaParticipantSession;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import java.util.function.Consumer;

/**
 * The broker's side of a JMS session: its producer identity, consumers and open transaction. Event loop only.
 *
 * <p>Sends go through {@link BrokerSendPipeline}, commits through {@link LocalTransactionCommitter} and acknowledgements
 * through {@link SessionAcknowledger}. {@link SessionConfirmationSender} reports their outcomes to the client.
 */
public final class BrokerSession implements XaParticipantSession {
    private final SendingConnectionIdentity sender;
    private final int number;
    private final long producerId;
    private final JournalEffectWriter effects;
    private final DuplicateSendDetector producers;
    private final XaBranchAssociations branches;
    private final Int2ObjectHashMap<BrokerConsumer> consumers = new Int2ObjectHashMap<>();
    private final TransactionSendBuffer transaction;
    private final ProducerCredit credit;
    private final BlockedSendQueue blocked;
    private final SessionConfirmationSender confirmer;
    private final SessionAcknowledger acknowledger;
    private final BrokerSendPipeline sendPipeline;
    private final LocalTransactionCommitter committer;

    private XaBranchAssociations.XaAssociation association;

    private int generation;

    BrokerSession(BrokerSessionDependencies service, BrokerConnection connection, int number, long producerId) {
        this.sender = connection.sender();
        this.number = number;
        this.producerId = producerId;
        this.effects = service.state().effects();
        this.producers = service.state().producers();
        this.branches = service.branches();
        this.transaction = new TransactionSendBuffer(service.space());
        this.credit = service.flow()
                .newCredit(bytes -> connection.write(peer -> service.frames().producerCredit(peer, number, bytes)));
        this.blocked = service.flow().newBlockedSendQueue();
        this.confirmer = new SessionConfirmationSender(
                service, connection.socket(), connection.totals(), number, producerId, credit);
        this.acknowledger = new SessionAcknowledger(service, consumers, connection.consumers(), confirmer);
        SessionProducerState producer =
                new SessionProducerState(number, producerId, sender, transaction, credit, blocked, confirmer);
        SendCapacityCheck admission = new SendCapacityCheck(service.throttle(), acknowledger::hasUnacknowledged);
        this.sendPipeline = new BrokerSendPipeline(service, producer, connection.permissions(), admission);
        this.committer = new LocalTransactionCommitter(service, producer, acknowledger);
    }

    int number() {
        return number;
    }

    @Override
    public long producerId() {
        return producerId;
    }

    public BrokerSendPipeline sendPipeline() {
        return sendPipeline;
    }

    public LocalTransactionCommitter committer() {
        return committer;
    }

    public SessionAcknowledger acknowledger() {
        return acknowledger;
    }

    BlockedSendQueue blocked() {
        return blocked;
    }

    @Override
    public SendingConnectionIdentity sender() {
        return sender;
    }

    @Override
    public TransactionSendBuffer transaction() {
        return transaction;
    }

    @Override
    public XaBranchAssociations.XaAssociation association() {
        return association;
    }

    @Override
    public void associate(XaBranchAssociations.XaAssociation newAssociation) {
        association = newAssociation;
    }

    /** Returns the connection generation in which the session was last opened. */
    int generation() {
        return generation;
    }

    public Int2ObjectHashMap<BrokerConsumer> consumers() {
        return consumers;
    }

    /** Opens the session, or reopens it after a resume. The client then resends everything unconfirmed. */
    void open(long request, int newGeneration, long sendTimeoutMs) {
        generation = newGeneration;
        transaction.clear();
        branches.onReopened(this);
        producers.adopt(producerId);
        blocked.begin(sendTimeoutMs);
        sendPipeline.requireConfirmationsNearLimit();
        confirmer.confirmOpen(request, credit.begin());
    }

    /** Whether the open has been confirmed to the client on its current socket. */
    boolean isOpenConfirmed() {
        return confirmer.isOpenConfirmed();
    }

    /** See {@link SessionConfirmationSender#afterDurable}. */
    void afterDurable(Consumer<ClientSocket> response) {
        confirmer.afterDurable(response);
    }

    @Override
    public void transferTo(DeliveryIdRange range, XaBranchWork work) {
        acknowledger.take(range, work);
    }

    @Override
    public void requeue(DeliveryIdRange range) {
        acknowledger.giveBack(range);
    }

    /**
     * Discards the transaction and requeues all unacknowledged deliveries, for a rollback or a recover.
     *
     * @param delivered for each consumer, the last delivery that reached the application
     */
    public void recover(Iterable<DeliveryIdRange> delivered) {
        transaction.clear();
        acknowledger.recover(delivered);
    }

    /** Releases the session's resources. The client can still resume it while its producer is retained. */
    void release() {
        producers.abandon(producerId);
        transaction.clear();
        branches.onEnded(this);
        credit.release();
        blocked.clear();
    }

    /** Discards the producer's sequences, because the client will not resume this session. */
    void forgetProducer() {
        branches.forget(this);
        if (producers.forget(producerId)) {
            effects.producerForgotten(producerId);
        }
    }
}
