package io.epona.system.model;

import io.epona.jms.EponaJms;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.protocol.BranchXid;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.production.Login;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/** One incarnation of an application: a connection with a session of each mode. It fetches nothing ahead. */
final class JmsApplication implements AutoCloseable {
    private static final int FORMAT_ID = 7;
    private static final long CLOSE_LIMIT_NS = TimeUnit.SECONDS.toNanos(1);

    final XAConnection connection;
    /** The name of its connection in reports. */
    final String name;

    /** A prepared branch keeps a closed connection open, with its client id, until the process ends. */
    boolean hasPrepared;

    private final List<FrameProxy> proxies = new ArrayList<>();
    private final Map<ModelSessionId.Mode, Session> sessions = new EnumMap<>(ModelSessionId.Mode.class);
    private final XAResource resource;
    private int branchCount;
    private boolean isInBranch;

    JmsApplication(ModelBroker broker, String name, String clientId, boolean isCompressing, int busyPollUs)
            throws JMSException, IOException {
        this.name = name;
        for (int port : broker.ports()) {
            proxies.add(new FrameProxy(port, broker.isSecured()));
        }
        String options = "?prefetchMessages=0&sendTimeoutMs=100&connectionName=" + name + "&earlyBranchStarts="
                + (isCompressing ? 1 : 0) + "&compression=" + (isCompressing ? "lz4" : "none") + "&busyPollUs="
                + busyPollUs;
        EponaXAConnectionFactory factory = new EponaXAConnectionFactory(
                broker.uri(proxies.stream().map(FrameProxy::port).toList(), options));
        connection = broker.isSecured()
                ? factory.createXAConnection(Login.APPLICATION.user(), Login.PASSWORD)
                : factory.createXAConnection();
        if (!clientId.isEmpty()) {
            connection.setClientID(clientId);
        }
        XASession xa = connection.createXASession();
        resource = xa.getXAResource();
        sessions.put(ModelSessionId.Mode.XA, xa);
        sessions.put(ModelSessionId.Mode.TRANSACTED, connection.createSession(Session.SESSION_TRANSACTED));
        sessions.put(
                ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE, connection.createSession(EponaJms.INDIVIDUAL_ACKNOWLEDGE));
        connection.start();
    }

    Session session(ModelSessionId.Mode mode) {
        return sessions.get(mode);
    }

    /** The session, for sending or receiving; an XA session works on a branch from now on. */
    Session working(ModelSessionId.Mode mode) throws XAException {
        if (mode == ModelSessionId.Mode.XA && !isInBranch) {
            resource.start(xid(branch()), XAResource.TMNOFLAGS);
            isInBranch = true;
        }
        return session(mode);
    }

    String branch() {
        return name + "-" + branchCount;
    }

    static BranchXid xid(String branch) {
        return BranchXid.of(FORMAT_ID, branch.getBytes(StandardCharsets.UTF_8), new byte[] {1});
    }

    /** Ends the branch, which the caller completes. */
    BranchXid endBranch() throws XAException {
        working(ModelSessionId.Mode.XA);
        BranchXid xid = xid(branch());
        isInBranch = false;
        branchCount++;
        resource.end(xid, XAResource.TMSUCCESS);
        return xid;
    }

    /**
     * Ends the branch that an empty receive began. The model does not know it, and it would keep a closed connection
     * open.
     */
    void dropEmptyBranch() throws XAException {
        if (isInBranch) {
            resource.rollback(endBranch());
        }
    }

    XAResource resource() {
        return resource;
    }

    /**
     * Returns when the connection is resumed, and the broker has all that was sent. Unsubscribing waits for every
     * shard.
     */
    void roundTrip() throws JMSException {
        try (Session session = connection.createSession()) {
            session.unsubscribe("round-trip");
        } catch (InvalidDestinationException _) {
            // That is the response, unless the request was repeated after a crash.
        }
    }

    void dropSocket() {
        proxies.forEach(FrameProxy::cut);
    }

    /**
     * The last frames of a close get no response. If a proxy dropped them, the broker would keep the consumers for a
     * resume. A connection with an active branch stays open, so reaching the deadline is not a failure.
     */
    private void awaitProxies() {
        long startNs = System.nanoTime();
        while (proxies.stream().anyMatch(proxy -> proxy.socketCount() > 0)
                && System.nanoTime() - startNs < CLOSE_LIMIT_NS) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    @Override
    public void close() throws JMSException, IOException {
        try {
            connection.close();
            awaitProxies();
        } finally {
            for (FrameProxy proxy : proxies) {
                proxy.close();
            }
        }
    }
}
