package io.epona.broker.session;

import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.destination.delivery.MessageRemover;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.flow.BlockedSendQueue;
import io.epona.broker.destination.flow.FlowControl;
import io.epona.broker.destination.flow.ProducerCredit;
import io.epona.broker.destination.flow.SendCapacityCheck;
import io.epona.broker.security.quota.SessionSendRate;
import io.epona.broker.session.outbound.BrokerFrameEncoder;
import io.epona.broker.session.outbound.ResponsesAwaitingDurability;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.memory.InMemoryMessageStore;
import io.epona.broker.storage.producer.DuplicateSendDetector;
import io.epona.broker.transaction.TransactionSendBuffer;
import io.epona.broker.transaction.xa.CrossShardKeyHolds;
import io.epona.broker.transaction.xa.XaBranchAssociations;
import java.util.function.Supplier;

/** Assembles the parts of a session. Event loop only. */
public final class BrokerSessionFactory implements BrokerConnection.SessionFactory {
    private final JournalEffectWriter effects;
    private final SentMessageRouter router;
    private final InMemoryMessageStore memory;
    private final DuplicateSendDetector duplicateDetector;
    private final SentMessageValidator validator;
    private final SendBatch received;
    private final FlowControl flow;
    private final MessageRemover removal;
    private final XaBranchAssociations branches;
    private final CrossShardKeyHolds holds;
    private final Supplier<TransactionSendBuffer> transactions;
    private final ResponsesAwaitingDurability awaitingDurability;
    private final BrokerFrameEncoder frames;

    /** @param transactions creates the send buffer of a session */
    public BrokerSessionFactory(
            JournalEffectWriter effects,
            SentMessageRouter router,
            InMemoryMessageStore memory,
            DuplicateSendDetector duplicateDetector,
            int messageLimit,
            FlowControl flow,
            MessageRemover removal,
            DeliveryStatistics statistics,
            XaBranchAssociations branches,
            CrossShardKeyHolds holds,
            Supplier<TransactionSendBuffer> transactions,
            ResponsesAwaitingDurability awaitingDurability,
            BrokerFrameEncoder frames) {
        this.effects = effects;
        this.router = router;
        this.memory = memory;
        this.duplicateDetector = duplicateDetector;
        this.validator = new SentMessageValidator(messageLimit, statistics);
        this.received = new SendBatch(router.parser());
        this.flow = flow;
        this.removal = removal;
        this.branches = branches;
        this.holds = holds;
        this.transactions = transactions;
        this.awaitingDurability = awaitingDurability;
        this.frames = frames;
    }

    @Override
    public BrokerSession create(BrokerConnection connection, int number, long producerId) {
        TransactionSendBuffer transaction = transactions.get();
        ProducerCredit credit = newCredit(connection, number);
        BlockedSendQueue blocked = flow.newBlockedSendQueue();
        SessionConfirmationSender confirmer = new SessionConfirmationSender(
                connection.socket(),
                connection.totals(),
                number,
                producerId,
                credit,
                effects,
                duplicateDetector,
                awaitingDurability,
                frames);
        SessionAcknowledger acknowledger = new SessionAcknowledger(connection.consumers(), confirmer, effects, removal);
        SendPipeline sendPipeline = new SendPipeline(
                connection,
                received,
                validator,
                transaction,
                credit,
                blocked,
                newAdmission(connection, transaction, blocked, confirmer, acknowledger),
                confirmer,
                router,
                effects,
                memory,
                flow);
        LocalTransactionCommitter committer = new LocalTransactionCommitter(
                connection.sender(), transaction, blocked, acknowledger, confirmer, effects, flow.throttle(), holds);
        return new BrokerSession(
                connection.sender(),
                branches,
                transaction,
                credit,
                blocked,
                confirmer,
                acknowledger,
                sendPipeline,
                committer);
    }

    private ProducerCredit newCredit(BrokerConnection connection, int number) {
        SessionSendRate rate = new SessionSendRate(
                connection.quotas(),
                connection::maySendAhead,
                (bytesPerSecond, isThrottled) ->
                        connection.write(socket -> frames.sendRateLimit(socket, number, bytesPerSecond, isThrottled)));
        return flow.newCredit(rate, bytes -> connection.write(socket -> frames.producerCredit(socket, number, bytes)));
    }

    private SendAdmission newAdmission(
            BrokerConnection connection,
            TransactionSendBuffer transaction,
            BlockedSendQueue blocked,
            SessionConfirmationSender confirmer,
            SessionAcknowledger acknowledger) {
        return new SendAdmission(
                connection.authorizer(),
                validator,
                new SendCapacityCheck(flow.throttle(), acknowledger::hasUnacknowledged),
                confirmer,
                router,
                memory,
                flow.throttle(),
                holds,
                transaction,
                new SendDeadlockBreaker(flow.loop(), connection, blocked)::tryPass);
    }
}
