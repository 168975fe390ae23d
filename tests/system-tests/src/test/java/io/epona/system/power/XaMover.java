package io.epona.system.power;

import io.epona.harness.ledger.DeliveryOutcome;
import io.epona.harness.ledger.ReceivedMessages;
import io.epona.harness.ledger.SendOutcome;
import io.epona.harness.ledger.SentMessages;
import io.epona.harness.ledger.SentTransaction;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * Receives from one queue and sends to another in XA branches. Each stays in doubt for a while, so that power losses
 * meet prepared branches, whose commit or rollback must then succeed.
 */
final class XaMover implements Client.Step {
    private static final int MAX_MESSAGES = 40;
    private static final int MAX_LENGTH = 2_000;
    private static final int ROLLBACK_ODDS = 10;
    private static final long POLL_MS = 10;
    private static final long IN_DOUBT_MS = 50;

    private final XASession session;
    private final XAResource resource;
    private final MessageConsumer consumer;
    private final MessageProducer producer;
    private final ReceivedMessages received;
    private final SentTransaction transaction;
    private final SentMessages target;
    private final Random random;
    private long branchCount;

    private record BranchId(int getFormatId, byte[] getGlobalTransactionId, byte[] getBranchQualifier) implements Xid {}

    XaMover(
            XAConnection connection,
            String source,
            ReceivedMessages received,
            SentTransaction transaction,
            SentMessages target,
            Random random)
            throws JMSException {
        session = connection.createXASession();
        resource = session.getXAResource();
        consumer = session.createConsumer(session.createQueue(source));
        producer = session.createProducer(null);
        this.received = received;
        this.transaction = transaction;
        this.target = target;
        this.random = random;
    }

    @Override
    public void run() throws JMSException, XAException {
        Xid branch = new BranchId(1, ("move-" + branchCount++).getBytes(StandardCharsets.US_ASCII), new byte[] {1});
        resource.start(branch, XAResource.TMNOFLAGS);
        move();
        boolean isCommitted = prepare(branch) && decide(branch);
        transaction.settle(isCommitted ? SendOutcome.CONFIRMED : SendOutcome.ROLLED_BACK);
        if (received.openCount() > 0) {
            received.settle(isCommitted ? DeliveryOutcome.CONSUMED : DeliveryOutcome.RETURNED);
        }
    }

    private void move() throws JMSException {
        for (int left = random.nextInt(MAX_MESSAGES); left >= 0; left--) {
            Message message = consumer.receive(POLL_MS);
            if (message == null) {
                return;
            }
            // The messages of a branch that is rolled back are redelivered after those that were prefetched meanwhile.
            LedgerMessages.delivered(received, message, ReceivedMessages.UNORDERED);
            LedgerMessages.send(session, producer, target, transaction.next(target), 1 + random.nextInt(MAX_LENGTH));
        }
    }

    /** Returns false if the branch is empty, or an outage has rolled it back. */
    private boolean prepare(Xid branch) throws XAException {
        try {
            resource.end(branch, XAResource.TMSUCCESS);
            return resource.prepare(branch) == XAResource.XA_OK;
        } catch (XAException e) {
            if (e.errorCode < XAException.XA_RBBASE || e.errorCode > XAException.XA_RBEND) {
                throw e;
            }
            return false;
        }
    }

    private boolean decide(Xid branch) throws XAException {
        Client.pause(IN_DOUBT_MS);
        if (random.nextInt(ROLLBACK_ODDS) == 0) {
            resource.rollback(branch);
            return false;
        }
        resource.commit(branch, false);
        return true;
    }
}
