package io.epona.jms.link;

import io.epona.jms.branch.BranchLink;
import io.epona.jms.branch.SharedBranches;
import io.epona.jms.errors.JmsErrors;
import io.epona.jms.receive.ClientConsumer;
import io.epona.jms.session.CloseLimit;
import io.epona.jms.session.Failure;
import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.LinkPhase;
import io.epona.jms.session.SessionContext;
import io.epona.jms.session.SessionMonitor;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.transport.BareThreads;
import io.epona.protocol.transport.ClientLoop;
import io.epona.protocol.transport.Transports;
import jakarta.jms.JMSException;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import javax.transaction.xa.XAException;

/**
 * A connection that outlives its sockets. It connects at once, but introduces itself to the broker only when its client id
 * is final; from then on a lost socket is replaced behind the application's back. Any thread; methods that block say so.
 */
public final class ClientLink implements BranchLink {
    private static final long WATCH_INTERVAL_MS = 1_000;

    private final ClientRuntime runtime;
    private final EponaUri uri;
    private final ClientLoop loop;
    private final FrameWriter writer;
    private final Routes routes = new Routes();
    private final TemporaryNames temporaryNames = new TemporaryNames(() -> openSession(false));
    private final LinkLife life;
    private final Consumer<JMSException> onFailure;
    private final ReentrantLock introducing = new ReentrantLock();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final AtomicBoolean isWatched = new AtomicBoolean();
    private final SecureRandom random = new SecureRandom();
    private volatile boolean isCloseDue;
    private boolean isIntroduced;

    private ClientLink(Way way, ClientRuntime runtime, SharedLoop.Lease lease, Consumer<JMSException> onFailure) {
        this.runtime = runtime;
        this.uri = way.uri();
        this.loop = lease.loop();
        this.onFailure = onFailure;
        writer = new FrameWriter(loop);
        life = new LinkLife(
                way, lease, writer, routes, temporaryNames, failure -> onFailure.accept(failure.toException()));
    }

    /**
     * Connects a socket and, if there is a user, has the broker know it. Blocks for the connect timeout at most, for each
     * host.
     *
     * @param onFailure hears on the event loop when the connection, or a consumer of it, is lost for good
     * @throws JMSException with {@link ErrorCode#CONNECT_FAILED}, naming every address tried
     * @throws jakarta.jms.JMSSecurityException if the user does not exist or the password is wrong
     */
    public static ClientLink connect(Way way, Consumer<JMSException> onFailure) throws JMSException {
        return connect(way, ClientRuntime.SHARED, onFailure);
    }

    /** As the other one, but shares only with others of the same runtime. */
    public static ClientLink connect(Way way, ClientRuntime runtime, Consumer<JMSException> onFailure)
            throws JMSException {
        ClientLink link = new ClientLink(way, runtime, runtime.loop().acquire(), onFailure);
        boolean isConnected = false;
        try {
            link.await(link.life::connect, "connect");
            isConnected = true;
        } finally {
            if (!isConnected) {
                link.close();
            }
        }
        return link;
    }

    /**
     * Has a broker welcome the connection, if none has yet. Blocks.
     *
     * @param clientId the JMS client id, empty for none
     * @throws jakarta.jms.InvalidClientIDException if the client id is in use; another may be tried
     */
    public void introduce(String clientId) throws JMSException {
        introducing.lock();
        try {
            if (!isIntroduced) {
                await(outcome -> life.introduce(clientId, outcome), "introduce clientId=" + clientId);
                isIntroduced = true;
            }
        } finally {
            introducing.unlock();
        }
    }

    private void await(Consumer<CompletableFuture<Void>> action, String what) throws JMSException {
        CompletableFuture<Void> outcome = new CompletableFuture<>();
        execute(() -> action.accept(outcome));
        try {
            outcome.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw JmsErrors.of(ErrorCode.INTERRUPTED, "interrupted: " + what, e);
        } catch (ExecutionException e) {
            throw (JMSException) e.getCause();
        }
    }

    /** @throws jakarta.jms.IllegalStateException if the connection was closed meanwhile, and the event loop with it */
    private void execute(Runnable task) throws JMSException {
        if (!Transports.execute(loop, task)) {
            throw JmsErrors.of(ErrorCode.CLOSED, "connection is closed");
        }
    }

    /** Blocks until a broker has opened the session; the connection must be introduced. */
    public ClientSession openSession(boolean isTransacted) throws JMSException {
        int number = routes.nextSession();
        ClientSession session = new ClientSession(
                this,
                new SessionContext(number, uri, writer, new SessionMonitor(loop), new LinkPhase(number)),
                newProducerId(),
                isTransacted);
        try {
            execute(() -> life.add(number, session));
            session.awaitOpen();
            return session;
        } catch (JMSException e) {
            remove(number);
            throw e;
        }
    }

    /** No two sessions of any client may have the same one, or the broker would take sends for repetitions; 0 is none. */
    private long newProducerId() {
        long id = random.nextLong();
        while (id == 0) {
            id = random.nextLong();
        }
        return id;
    }

    /**
     * Says goodbye to the broker, which forgets the connection. Sessions are to be closed before. Blocks until that is
     * said, a second or two at most: a process that ends next would else leave its messages locked for a while. As long
     * as sessions that were closed have to do with branches of distributed transactions, and somebody can still end those,
     * that is put off.
     */
    public void close() {
        isCloseDue = true;
        if (routes.sessions().stream().noneMatch(ClientSession::isCloseDue)) {
            end();
        } else if (isWatched.compareAndSet(false, true)) {
            Transports.execute(loop, this::watch);
        }
    }

    /** Whether {@link #close} would keep the socket open for an XA branch, so that no disconnect closes the other sessions. */
    public boolean isInAnyBranch() {
        return routes.sessions().stream().anyMatch(session -> sharedBranches().involves(session.branches()));
    }

    /** As {@link #close}, but puts nothing off: whoever may have had something left to end is gone. */
    public void abandon() {
        isCloseDue = true;
        end();
    }

    /** A transaction manager that was taken down with its application ends nothing any more. Event loop. */
    private void watch() {
        boolean isUsed = routes.sessions().stream()
                .anyMatch(session -> session.isCloseDue() && sharedBranches().canEnd(session.branches()));
        if (isUsed && !isClosed.get()) {
            loop.schedule(this::watch, WATCH_INTERVAL_MS, TimeUnit.MILLISECONDS);
        } else {
            end();
        }
    }

    private void end() {
        if (isClosed.compareAndSet(false, true)) {
            CompletableFuture<Void> said = new CompletableFuture<>();
            loop.execute(() -> life.close(() -> said.complete(null)));
            if (loop.inEventLoop()) {
                // It cannot wait for its own end.
                said.thenRun(() -> BareThreads.newThread(runtime.loop()::release, "epona-client-end")
                        .start());
            } else {
                said.join();
                runtime.loop().release();
            }
        }
    }

    @Override
    public SharedBranches sharedBranches() {
        return runtime.branches();
    }

    @Override
    public CloseLimit closeLimit() {
        return CloseLimit.of(uri, life::unresponsiveNs);
    }

    /** Whether a socket to a broker is established, with all sessions resumed. */
    public boolean isConnected() {
        return !isCloseDue && life.isConnected();
    }

    /** The temporary destinations of the connection. */
    public TemporaryNames temporaryNames() {
        return temporaryNames;
    }

    @Override
    public int protocolVersion() {
        return life.protocolVersion();
    }

    @Override
    public boolean checksSends() {
        return life.checksSends();
    }

    /** Whether it is, or was last, connected to the same broker as another one, as far as is known, and shares a runtime with it. */
    public boolean canShareBranches(ClientLink other) {
        return this == other
                || runtime == other.runtime
                        && life.brokerRunId() != 0
                        && life.brokerRunId() == other.life.brokerRunId();
    }

    @Override
    public int nextConsumer() {
        return routes.nextConsumer();
    }

    @Override
    public int addRequest(int session) {
        return routes.addRequest(session);
    }

    @Override
    public void add(ClientConsumer consumer) {
        routes.add(consumer);
    }

    @Override
    public void remove(ClientConsumer consumer) {
        routes.remove(consumer);
    }

    @Override
    public boolean isOpen(int session) {
        return routes.session(session) != null;
    }

    @Override
    public long askBranchTimeoutMs() throws JMSException, XAException {
        ClientSession session = openSession(false);
        try {
            return new TimeoutInquiry(session).ask();
        } finally {
            session.close(closeLimit(), false);
        }
    }

    @Override
    public void report(Failure failure) {
        onFailure.accept(failure.toException());
    }

    @Override
    public void remove(int session) {
        routes.removeSession(session);
        Transports.execute(loop, life::checkResumed);
        if (isCloseDue) {
            close();
        }
    }
}
