package io.epona.broker.session;

import io.epona.broker.destination.SendingConnectionIdentity;
import io.epona.broker.destination.delivery.ConsumerProgress;
import io.epona.broker.destination.flow.BlockedSendQueue;
import io.epona.broker.destination.flow.ProducerCredit;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.broker.transaction.DeliveryIdRange;
import io.epona.broker.transaction.TransactionSendBuffer;
import io.epona.broker.transaction.XaBranchWork;
import io.epona.broker.transaction.xa.XaAssociation;
import io.epona.broker.transaction.xa.XaBranchAssociations;
import io.epona.broker.transaction.xa.XaParticipantSession;
import io.epona.protocol.Protocol;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The broker's side of a JMS session: its producer identity, consumers and open transaction. Event loop only.
 *
 * <p>Sends go through {@link SendPipeline}, commits through {@link LocalTransactionCommitter} and acknowledgements
 * through {@link SessionAcknowledger}. {@link SessionConfirmationSender} reports their outcomes to the client.
 */
public final class BrokerSession implements XaParticipantSession {
    private final SendingConnectionIdentity sender;
    private final int number;
    private final long producerId;
    private final XaBranchAssociations branches;
    private final TransactionSendBuffer transaction;
    private final ProducerCredit credit;
    private final BlockedSendQueue blocked;
    private final SessionConfirmationSender confirmer;
    private final SessionAcknowledger acknowledger;
    private final SendPipeline sendPipeline;
    private final LocalTransactionCommitter committer;

    private final ConsumerProgress.SessionCount settlements = new ConsumerProgress.SessionCount();
    private final DeliveryOrder.Turns turns = new DeliveryOrder.Turns();

    private XaAssociation association;
    private boolean hasStartedBranch;

    private int generation;

    BrokerSession(
            SendingConnectionIdentity sender,
            XaBranchAssociations branches,
            TransactionSendBuffer transaction,
            ProducerCredit credit,
            BlockedSendQueue blocked,
            SessionConfirmationSender confirmer,
            SessionAcknowledger acknowledger,
            SendPipeline sendPipeline,
            LocalTransactionCommitter committer) {
        this.sender = sender;
        this.branches = branches;
        this.transaction = transaction;
        this.credit = credit;
        this.blocked = blocked;
        this.confirmer = confirmer;
        this.acknowledger = acknowledger;
        this.sendPipeline = sendPipeline;
        this.committer = committer;
        this.number = confirmer.sessionNumber();
        this.producerId = confirmer.producerId();
    }

    ConsumerProgress.SessionCount settlements() {
        return settlements;
    }

    DeliveryOrder.Turns turns() {
        return turns;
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
    public XaAssociation association() {
        return association;
    }

    @Override
    public void associate(XaAssociation newAssociation) {
        association = newAssociation;
    }

    @Override
    public boolean hasStartedBranch() {
        return hasStartedBranch;
    }

    @Override
    public void onBranchStarted() {
        hasStartedBranch = true;
    }

    /** Whether the broker holds up a send or a commit, or withholds the credit for the next send. */
    boolean isUnderBackpressure() {
        return !blocked.isEmpty() || credit.isUsedUp();
    }

    /** Grants the credit that has become available. */
    void grantCredit() {
        credit.grantUnlessSaturated();
    }

    /** Returns the connection generation in which the session was last opened. */
    int generation() {
        return generation;
    }

    public Int2ObjectHashMap<BrokerConsumer> consumers() {
        return acknowledger.consumers();
    }

    @Override
    public Stream<MessageQueue> queuesInFlight() {
        return consumers().values().stream()
                .filter(consumer -> consumer.unacknowledgedCount() > 0)
                .map(BrokerConsumer::queue);
    }

    /** The queues of which its unprepared XA branches hold messages. */
    Stream<MessageQueue> queuesInBranches() {
        return branches.unpreparedOf(this).stream().flatMap(branch -> branch.work().consumed().keySet().stream());
    }

    /** Opens the session, or reopens it after a resume. The client then resends everything unconfirmed. */
    void open(int newGeneration, long sendTimeoutMs) {
        generation = newGeneration;
        transaction.clear();
        if (association != null) {
            consumers().values().forEach(consumer -> consumer.claims().onBranchInterrupted());
        }
        branches.onReopened(this);
        confirmer.adoptProducer();
        blocked.begin(sendTimeoutMs);
        sendPipeline.onOpen();
    }

    /** Responds to the request that opened the session, with its first credit and this many {@link SessionPermits}. */
    void confirmOpen(long request, boolean isEarly, boolean isResuming, int permits) {
        confirmer.confirmOpen(request, credit.begin(isEarly ? Protocol.EARLY_CREDIT_BYTES : 0), isResuming, permits);
    }

    /** Responds to the request that closed the session, once everything appended so far is durable. */
    void confirmClose(long request) {
        confirmer.confirmClose(request);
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
    public void requeue(DeliveryIdRange range, boolean isUncounted) {
        acknowledger.requeue(range, isUncounted);
    }

    /**
     * Discards the transaction and requeues all unacknowledged deliveries, for a rollback or a recover.
     *
     * @param delivered for each consumer, the last delivery that reached the application
     * @param isUncounted whether backpressure or an outage has caused the rollback
     */
    public void recover(Iterable<DeliveryIdRange> delivered, boolean isUncounted) {
        transaction.clear();
        acknowledger.recover(delivered, isUncounted);
    }

    /** Releases the session's resources. The client can still resume it while its producer is retained. */
    void release() {
        confirmer.abandonProducer();
        transaction.clear();
        branches.onEnded(this);
        credit.release();
        blocked.clear();
    }

    /** Discards the producer's sequences, because the client will not resume this session. */
    void forgetProducer() {
        confirmer.forgetProducer(() -> branches.forget(this));
    }
}
