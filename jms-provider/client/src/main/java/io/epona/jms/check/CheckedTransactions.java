package io.epona.jms.check;

import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.BrokerUriAndCredentials;
import io.epona.jms.link.Credentials;
import io.epona.jms.link.SharedClientResources;
import io.epona.jms.shard.ShardedConnection;
import io.epona.jms.shard.ShardedSession;
import io.epona.jms.shard.XaCoordinator;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.BranchXid;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.TransactionStatusCheckProtocol;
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

/**
 * Sends messages atomically with the application's own transactions, such as those of a database without XA. The
 * messages are durable but invisible until the application reports its transaction's outcome. If it dies before that,
 * the broker queries the {@link TransactionChecker} of any process in the same group.
 *
 * <p>Thread-safe. Methods block until the broker responds, through a reconnect too.
 */
public final class CheckedTransactions implements AutoCloseable {
    private static final AsyncLogger LOG = AsyncLogger.of(CheckedTransactions.class);

    private final CheckSettings settings;
    private final ShardedConnection link;
    /** Completes transactions, whichever session or process started them. */
    private final XaCoordinator branches;

    private final XAConnection connection;
    /** The pool of idle sessions; guarded by itself. */
    private final Deque<XASession> idle = new ArrayDeque<>();

    private CheckedTransactions(
            CheckSettings settings, ShardedConnection link, XaCoordinator branches, XAConnection connection) {
        this.settings = settings;
        this.link = link;
        this.branches = branches;
        this.connection = connection;
    }

    /**
     * Connects, and starts handling the broker's check requests.
     *
     * @param checker null for a process that only sends; another process of the group must then have one
     */
    public static CheckedTransactions open(CheckSettings settings, TransactionChecker checker) throws JMSException {
        BrokerUriAndCredentials target = BrokerUriAndCredentials.withoutFactory(
                EponaUri.parse(settings.uri()), Credentials.of(settings.userName(), settings.password()));
        ShardedConnection link = new ShardedConnection(
                target,
                SharedClientResources.SHARED,
                failure -> LOG.warn("checked transactions lost the connection to the broker: {}", failure));
        XAConnection connection = null;
        boolean isOpen = false;
        try {
            link.handshake("");
            ShardedSession session = link.openSession(false);
            connection = new EponaXAConnectionFactory(settings.uri(), settings.userName(), settings.password())
                    .createXAConnection();
            CheckedTransactions opened = new CheckedTransactions(settings, link, session.branches(), connection);
            if (checker != null) {
                TransactionStatusCheckResponder.listen(connection, settings, checker, opened::decide);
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

    /** Sends the messages of a checked transaction. It must neither commit nor keep the session. */
    @FunctionalInterface
    public interface Sending {
        /** Sends the messages on this session. */
        void send(Session session) throws JMSException;
    }

    /**
     * Sends messages that stay invisible until the outcome of the application's transaction is known. Call this before
     * committing that transaction.
     *
     * @param id identifies the application's transaction to the {@link TransactionChecker}; at most 64 bytes, and never
     *     reused
     * @throws JMSException if the messages were not sent; then there is nothing to decide. With the code EPONA-4003
     *     they may be prepared: roll the application's transaction back, and a check drops them
     */
    public CheckedTransaction prepare(String id, Sending sending) throws JMSException {
        BranchXid xid = BranchXid.of(
                TransactionStatusCheckProtocol.formatId(settings.askAfterSeconds()),
                CheckSettings.requireShort("id", id).getBytes(StandardCharsets.UTF_8),
                settings.group().getBytes(StandardCharsets.UTF_8));
        XASession session = take();
        XAResource resource = session.getXAResource();
        boolean isStarted = false;
        boolean isPrepareRequested = false;
        boolean isPrepared = false;
        try {
            resource.start(xid, XAResource.TMNOFLAGS);
            isStarted = true;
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
            isPrepareRequested = true;
            boolean isEmpty = resource.prepare(xid) == XAResource.XA_RDONLY;
            isPrepared = true;
            return new CheckedTransaction(this, isEmpty ? null : xid, id);
        } catch (XAException e) {
            if (isPrepareRequested && e.errorCode == XAException.XAER_RMFAIL) {
                throw JmsExceptionFactory.of(
                        ErrorCode.OUTCOME_UNKNOWN,
                        "messages may be prepared: id=" + id + " reason=" + e.getMessage(),
                        e);
            }
            // A prepare that reports a rollback completes the branch. A denied one does not, nor does an end.
            if (isPrepareRequested
                    ? e.errorCode == XAException.XAER_PROTO
                    : isStarted && e.errorCode >= XAException.XA_RBBASE) {
                rollBackAfter(e, resource, xid);
            }
            throw JmsExceptionFactory.of(
                    ErrorCode.TRANSACTION_ROLLED_BACK,
                    "messages were not sent: id=" + id + " reason=" + e.getMessage(),
                    e);
        } finally {
            release(session, isPrepared);
        }
    }

    /** A branch that stayed open would hold its messages until it times out, and keep the connection from closing. */
    private static void rollBackAfter(XAException failure, XAResource resource, BranchXid xid) {
        try {
            resource.rollback(xid);
        } catch (XAException e) {
            failure.addSuppressed(e);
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

    private void release(XASession session, boolean isSound) throws JMSException {
        if (isSound) {
            synchronized (idle) {
                idle.push(session);
            }
        } else {
            session.close();
        }
    }

    /** Completes a transaction; succeeds if it was already completed with the same outcome. */
    void decide(BranchVerb verb, BranchXid xid) throws JMSException {
        try {
            branches.complete(verb, xid);
        } catch (XAException e) {
            boolean isCommitted = e.errorCode == XAException.XA_HEURCOM;
            boolean isRolledBack = e.errorCode == XAException.XA_HEURRB || e.errorCode >= XAException.XA_RBBASE;
            if (!isCommitted && !isRolledBack) {
                throw JmsExceptionFactory.of(
                        ErrorCode.OUTCOME_UNKNOWN, "transaction's outcome is unknown: " + e.getMessage(), e);
            } else if (isCommitted != (verb == BranchVerb.COMMIT)) {
                throw JmsExceptionFactory.of(
                        isCommitted ? ErrorCode.ILLEGAL_STATE : ErrorCode.TRANSACTION_ROLLED_BACK,
                        "transaction was completed with a different outcome: " + e.getMessage(),
                        e);
            }
        }
    }

    /** Closes the connection. Another process of the group checks any undecided transactions. */
    @Override
    public void close() throws JMSException {
        try {
            connection.close();
        } finally {
            link.close();
        }
    }
}
