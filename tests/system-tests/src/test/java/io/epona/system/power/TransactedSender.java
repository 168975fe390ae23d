package io.epona.system.power;

import io.epona.harness.ledger.SendOutcome;
import io.epona.harness.ledger.SentMessages;
import io.epona.harness.ledger.SentTransaction;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import java.util.List;
import java.util.Random;

/** Sends transactions that span several destinations, and rolls some of them back. */
final class TransactedSender implements Client.Step {
    private static final int MAX_MESSAGES = 20;
    private static final int ROLLBACK_ODDS = 10;

    private final Session session;
    private final MessageProducer producer;
    private final SentTransaction transaction;
    private final List<SentMessages> streams;
    private final int maxLength;
    private final long pauseMs;
    private final Random random;

    TransactedSender(
            Connection connection,
            SentTransaction transaction,
            List<SentMessages> streams,
            int maxLength,
            long pauseMs,
            Random random)
            throws JMSException {
        session = connection.createSession(Session.SESSION_TRANSACTED);
        producer = session.createProducer(null);
        this.transaction = transaction;
        this.streams = streams;
        this.maxLength = maxLength;
        this.pauseMs = pauseMs;
        this.random = random;
    }

    @Override
    public void run() throws JMSException {
        for (int left = random.nextInt(MAX_MESSAGES); left >= 0; left--) {
            SentMessages stream = streams.get(random.nextInt(streams.size()));
            LedgerMessages.send(session, producer, stream, transaction.next(stream), 1 + random.nextInt(maxLength));
        }
        transaction.settle(end(session, random) ? SendOutcome.CONFIRMED : SendOutcome.ROLLED_BACK);
        Client.pause(pauseMs);
    }

    /** Commits, or now and then rolls back. Returns whether the transaction is committed. */
    static boolean end(Session session, Random random) throws JMSException {
        if (random.nextInt(ROLLBACK_ODDS) == 0) {
            session.rollback();
            return false;
        }
        try {
            session.commit();
            return true;
        } catch (TransactionRolledBackException _) {
            return false;
        }
    }
}
