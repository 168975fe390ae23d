package io.epona.jms.check;

import io.epona.jms.check.TransactionChecker.Outcome;
import io.epona.protocol.BranchXid;
import io.epona.protocol.Inquiry;
import io.epona.protocol.wire.BranchVerb;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers what the broker asks about transactions. A question is a message: one that cannot be answered yet goes back, and comes
 * again after a pause, to whoever has the time. Called on the thread of its session.
 */
final class Questions implements MessageListener {
    private static final Logger LOG = LoggerFactory.getLogger(Questions.class);

    private final Session session;
    private final CheckSettings settings;
    private final TransactionChecker checker;
    private final Decider decider;

    /** Ends transactions. */
    interface Decider {
        /** @throws TransactionRolledBackException if it has ended otherwise; after any other exception it may be undecided */
        void decide(BranchVerb verb, BranchXid xid) throws JMSException;
    }

    private Questions(Session session, CheckSettings settings, TransactionChecker checker, Decider decider) {
        this.session = session;
        this.settings = settings;
        this.checker = checker;
        this.decider = decider;
    }

    /** Answers as soon as the connection is started. */
    static void listen(Connection connection, CheckSettings settings, TransactionChecker checker, Decider decider)
            throws JMSException {
        Session session = connection.createSession(Session.SESSION_TRANSACTED);
        session.createConsumer(session.createQueue(Inquiry.queueOf(settings.group())))
                .setMessageListener(new Questions(session, settings, checker, decider));
    }

    /** Always ends the session's transaction: a question that stayed in it would be consumed by the next commit. */
    @Override
    public void onMessage(Message question) {
        boolean isAnswered = false;
        try {
            isAnswered = answer(question);
        } catch (JMSException e) {
            LOG.warn("question about a transaction could not be answered: group={}", settings.group(), e);
        } finally {
            settle(isAnswered);
        }
    }

    private void settle(boolean isAnswered) {
        try {
            if (isAnswered) {
                session.commit();
            } else {
                session.rollback();
            }
        } catch (JMSException e) {
            LOG.warn("question about a transaction will be redelivered: group={}", settings.group(), e);
        }
    }

    /** Whether the transaction is decided. */
    private boolean answer(Message question) throws JMSException {
        String id = question.getBody(String.class);
        BranchXid xid = BranchXid.parse(question.getStringProperty(Inquiry.XID));
        Outcome outcome = outcome(id);
        if (outcome == Outcome.UNKNOWN) {
            int checks = question.getIntProperty("JMSXDeliveryCount");
            if (settings.maxChecks() == 0 || checks < settings.maxChecks()) {
                return false;
            }
            LOG.warn(
                    "transaction is given up, since nobody knows how it ended: id={} group={} checks={} deadLettered={}",
                    id,
                    settings.group(),
                    checks,
                    settings.isDeadLettered());
            end(settings.isDeadLettered() ? BranchVerb.DEAD_LETTER : BranchVerb.ROLLBACK, xid);
        } else {
            end(outcome == Outcome.COMMITTED ? BranchVerb.COMMIT : BranchVerb.ROLLBACK, xid);
        }
        return true;
    }

    private Outcome outcome(String id) {
        try {
            return Objects.requireNonNull(checker.check(id), "checker returned null");
        } catch (Exception e) {
            LOG.warn("checker does not know how a transaction ended: id={} group={}", id, settings.group(), e);
            return Outcome.UNKNOWN;
        }
    }

    private void end(BranchVerb verb, BranchXid xid) throws JMSException {
        try {
            decider.decide(verb, xid);
        } catch (TransactionRolledBackException e) {
            // An operator or another process has decided, so to ask again changes nothing.
            LOG.warn("transaction was already decided otherwise: xid={} wanted={}", xid, verb, e);
        }
    }
}
