package io.epona.jms.check;

import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.branch.SessionBranches;
import io.epona.jms.errors.JmsErrors;
import io.epona.jms.link.ClientLink;
import io.epona.jms.link.Credentials;
import io.epona.jms.link.Way;
import io.epona.protocol.BranchXid;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Inquiry;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BranchVerb;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends messages that belong to transactions of the application's own, as of a database without XA. They are safe and invisible
 * until the application says how its transaction ended. If it dies before that, the broker asks the {@link TransactionChecker} of
 * any process with the same group.
 *
 * <p>Any thread. Methods block until the broker has answered, over a lost connection, too.
 */
public final class CheckedTransactions implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CheckedTransactions.class);

    private final CheckSettings settings;
    private final ClientLink link;
    /** Ends transactions, whoever has begun them. */
    private final SessionBranches branches;

    private final XAConnection connection;
    /** Sessions that nobody sends by; guarded by itself. */
    private final Deque<XASession> idle = new ArrayDeque<>();

    private CheckedTransactions(CheckSettings settings, ClientLink link, XAConnection connection) throws JMSException {
        this.settings = settings;
        this.link = link;
        this.branches = link.openSession(false).branches();
        this.connection = connection;
    }

    /**
     * Connects, and lets the broker ask from now on.
     *
     * @param checker null for a process that only sends; another one of the group must have one
     */
    public static CheckedTransactions open(CheckSettings settings, TransactionChecker checker) throws JMSException {
        Way way = new Way(EponaUri.parse(settings.uri()), Credentials.of(settings.userName(), settings.password()));
        ClientLink link =
                ClientLink.connect(way, failure -> LOG.warn("checked transactions have lost the broker: {}", failure));
        XAConnection connection = null;
        boolean isOpen = false;
        try {
            link.introduce("");
            if (link.protocolVersion() < Protocol.BEGINNING_VERSION) {
                throw JmsErrors.of(
                        ErrorCode.NOT_SUPPORTED,
                        "broker is too old to ask about transactions: protocolVersion=" + link.protocolVersion());
            }
            connection = new EponaXAConnectionFactory(settings.uri(), settings.userName(), settings.password())
                    .createXAConnection();
            CheckedTransactions opened = new CheckedTransactions(settings, link, connection);
            if (checker != null) {
                Questions.listen(connection, settings, checker, opened::decide);
                connection.start();
            }
            isOpen = true;
            return opened;
        } finally {
            if (!isOpen) {
                if (connection != null) {
                    connection.close();
                }
                link.close();
            }
        }
    }

    /** Sends messages by a session, which it must neither commit nor keep. */
    @FunctionalInterface
    public interface Sending {
        /** Sends them. */
        void send(Session session) throws JMSException;
    }

    /**
     * Sends messages that stay invisible until it is decided how the application's transaction ended. To be called before that
     * is committed.
     *
     * @param id of the application's transaction, by which the {@link TransactionChecker} knows it; at most 64 bytes long, and
     *     never used again
     * @throws JMSException if they were not sent; then there is nothing to decide
     */
    public CheckedTransaction prepare(String id, Sending sending) throws JMSException {
        BranchXid xid = BranchXid.of(
                Inquiry.formatId(settings.askAfterSeconds()),
                CheckSettings.requireShort("id", id).getBytes(StandardCharsets.UTF_8),
                settings.group().getBytes(StandardCharsets.UTF_8));
        XASession session = take();
        XAResource resource = session.getXAResource();
        boolean isPrepared = false;
        try {
            resource.start(xid, XAResource.TMNOFLAGS);
            boolean isSent = false;
            try {
                sending.send(session.getSession());
                isSent = true;
            } finally {
                resource.end(xid, isSent ? XAResource.TMSUCCESS : XAResource.TMFAIL);
                if (!isSent) {
                    resource.rollback(xid);
                }
            }
            boolean isEmpty = resource.prepare(xid) == XAResource.XA_RDONLY;
            isPrepared = true;
            return new CheckedTransaction(this, isEmpty ? null : xid, id);
        } catch (XAException e) {
            throw JmsErrors.of(
                    ErrorCode.TRANSACTION_ROLLED_BACK,
                    "messages were not sent: id=" + id + " reason=" + e.getMessage(),
                    e);
        } finally {
            giveBack(session, isPrepared);
        }
    }

    private XASession take() throws JMSException {
        synchronized (idle) {
            if (!idle.isEmpty()) {
                return idle.pop();
            }
        }
        return connection.createXASession();
    }

    private void giveBack(XASession session, boolean isSound) throws JMSException {
        if (isSound) {
            synchronized (idle) {
                idle.push(session);
            }
        } else {
            session.close();
        }
    }

    /** Ends a transaction; one that has ended so already is no failure. */
    void decide(BranchVerb verb, BranchXid xid) throws JMSException {
        try {
            branches.complete(verb, xid);
        } catch (XAException e) {
            if (e.errorCode == XAException.XAER_RMFAIL || e.errorCode == XAException.XAER_PROTO) {
                throw JmsErrors.of(ErrorCode.OUTCOME_UNKNOWN, "transaction is still undecided: " + e.getMessage(), e);
            } else if (e.errorCode != XAException.XAER_NOTA) {
                throw JmsErrors.of(
                        ErrorCode.TRANSACTION_ROLLED_BACK, "transaction has ended otherwise: " + e.getMessage(), e);
            }
        }
    }

    /** Ends the connection. The broker asks another process about what is not decided. */
    @Override
    public void close() throws JMSException {
        try {
            connection.close();
        } finally {
            link.close();
        }
    }
}
