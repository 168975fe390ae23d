package io.epona.jms.check;

import io.epona.jms.check.TransactionChecker.Outcome;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.BranchXid;
import io.epona.protocol.TransactionStatusCheckProtocol;
import io.epona.protocol.wire.BranchVerb;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.jms.Session;
import java.util.Objects;
import javax.transaction.xa.XAException;

/**
 * Handles the broker's check requests. Each request is a message: if the outcome is still unknown, it is rolled back
 * and redelivered after a delay, to any process of the group. Runs on its session's listener thread.
 */
final class TransactionStatusCheckResponder implements MessageListener {
    private static final AsyncLogger LOG = AsyncLogger.of(TransactionStatusCheckResponder.class);

    private final Session session;
    private final CheckSettings settings;
    private final TransactionChecker checker;
    private final Decider decider;

    /** Completes transactions. */
    interface Decider {
        /**
         * @throws JMSException if it did not end as requested; the cause is the XAException, if the broker responded
         */
        void decide(BranchVerb verb, BranchXid xid) throws JMSException;
    }

    private TransactionStatusCheckResponder(
            Session session, CheckSettings settings, TransactionChecker checker, Decider decider) {
        this.session = session;
        this.settings = settings;
        this.checker = checker;
        this.decider = decider;
    }

    /** Registers the listener, which runs once the connection is started. */
    static void listen(Connection connection, CheckSettings settings, TransactionChecker checker, Decider decider)
            throws JMSException {
        Session session = connection.createSession(Session.SESSION_TRANSACTED);
        session.createConsumer(session.createQueue(TransactionStatusCheckProtocol.queueOf(settings.group())))
                .setMessageListener(new TransactionStatusCheckResponder(session, settings, checker, decider));
    }

    /** Always ends the session's transaction: a request left in it would be consumed by the next commit. */
    @Override
    public void onMessage(Message request) {
        boolean hasResponded = false;
        try {
            hasResponded = respond(request);
        } catch (JMSException e) {
            LOG.warn("transaction check failed: group={}", settings.group(), e);
        } finally {
            settle(hasResponded);
        }
    }

    private void settle(boolean hasResponded) {
        try {
            if (hasResponded) {
                session.commit();
            } else {
                session.rollback();
            }
        } catch (JMSException e) {
            LOG.warn("transaction check request will be redelivered: group={}", settings.group(), e);
        }
    }

    /** Returns whether the transaction is now decided. */
    private boolean respond(Message request) throws JMSException {
        String id = request.getBody(String.class);
        BranchXid xid = BranchXid.parse(request.getStringProperty(TransactionStatusCheckProtocol.XID));
        Outcome outcome = outcome(id);
        if (outcome == Outcome.UNKNOWN) {
            int checks = request.getIntProperty("JMSXDeliveryCount");
            if (settings.maxChecks() == 0 || checks < settings.maxChecks()) {
                return false;
            }
            LOG.warn(
                    "transaction abandoned, outcome still unknown: id={} group={} checks={} deadLettered={}",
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
            LOG.warn("transaction checker failed, outcome unknown: id={} group={}", id, settings.group(), e);
            return Outcome.UNKNOWN;
        }
    }

    private void end(BranchVerb verb, BranchXid xid) throws JMSException {
        try {
            decider.decide(verb, xid);
        } catch (JMSException e) {
            int code = e.getCause() instanceof XAException cause ? cause.errorCode : XAException.XAER_RMFAIL;
            if (code == XAException.XAER_NOTA) {
                // A request can outlive the outcome of its transaction, which then needs no decision any more.
                return;
            } else if (code < 0) {
                throw e;
            }
            // An operator or another process has decided, so checking again would change nothing.
            LOG.warn("transaction was already decided otherwise: xid={} wanted={}", xid, verb, e);
        }
    }
}
