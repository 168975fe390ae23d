package io.epona.jms.link;

import io.epona.jms.session.ClientPlatform;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.protocol.EponaUri;
import io.epona.protocol.EponaUri.Host;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.UriOption;
import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.tls.ClientTls;
import io.epona.protocol.tls.TlsException;
import io.epona.protocol.transport.FrameLink;
import io.epona.protocol.transport.FrameListener;
import io.epona.protocol.transport.Transports;
import io.epona.shaded.io.netty.util.concurrent.FutureListener;
import io.epona.shaded.io.netty.util.concurrent.ScheduledFuture;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * Tries the {@linkplain BrokerAddressRotation addresses of a URI} in turn. An attempt lasts until the owner reports its
 * success or failure. Its timeout does not run while it {@linkplain DialLimiter queues} for a broker that responds to
 * others. Event loop only.
 */
final class BrokerDialer {
    private final ClientLoop loop;
    private final ClientPlatform platform;
    private final SharedClientSocketPool sockets;
    private final DialLimiter dials;
    private final SilentAddresses silent;
    private final SharedDnsLookups lookups;
    private final Function<FrameLink, FrameListener> onConnected;
    private final Consumer<ErrorCodeAndText> onRoundFailed;
    private final int timeoutMs;
    private final Set<String> reasons = new LinkedHashSet<>();
    private EponaUri uri;
    private BrokerAddressRotation brokerAddressRotation;
    /** The URI for the next round; null unless it has changed. */
    private EponaUri nextUri;

    /** The error code for this round: that of a rejection, which retrying may not fix, if there was one. */
    private ErrorCode code = ErrorCode.CONNECT_FAILED;

    /** Whether an attempt of this round failed because of a rejection by the broker or of its certificate. */
    private boolean isRejected;
    /**
     * Whether a socket was ever accepted and then closed silently, as by a load balancer that has picked a follower.
     */
    private boolean wasDropped;
    /** Whether the peer has accepted the socket of the current attempt. */
    private boolean isAccepted;
    /** Whether an attempt of this round has timed out although the peer had accepted its socket. */
    private boolean isPeerSlow;
    /** Incremented when an attempt ends, so that callbacks of earlier attempts are ignored. */
    private int attempt;

    private String target = "";
    private SharedClientSocketPool.SocketKey socketKey;
    /** Whether the current attempt uses an existing shared socket. */
    private boolean isOnSharedSocket;

    /** The timeout of the current attempt, or the delay before a round. */
    private ScheduledFuture<?> timer;

    /** Null unless the current attempt is queued or is dialing an address. */
    private DialLimiter.Ticket ticket;

    /**
     * Whether the attempt is still queued. Unlike the ticket's state, this changes only when the task for its turn
     * runs, which a due timer may precede.
     */
    private boolean isAwaitingTurn;

    private long queuedNs;

    /**
     * @param onConnected creates the listener for a connected link
     * @param onRoundFailed receives the addresses that were tried, and why each failed
     */
    BrokerDialer(
            EponaUri uri,
            SharedClientEventLoop.Lease lease,
            Function<FrameLink, FrameListener> onConnected,
            Consumer<ErrorCodeAndText> onRoundFailed) {
        this.uri = uri;
        this.loop = lease.loop();
        this.platform = lease.platform();
        this.sockets = lease.sockets();
        this.dials = lease.dials();
        this.silent = lease.silent();
        this.lookups = lease.lookups();
        this.onConnected = onConnected;
        this.onRoundFailed = onRoundFailed;
        this.timeoutMs = uri.option(UriOption.CONNECT_TIMEOUT_MS);
        this.brokerAddressRotation = new BrokerAddressRotation(uri.hosts());
    }

    /** Dials other hosts from the next round on. A broker in this JVM stays where it is. */
    void readdress(EponaUri next) {
        if (uri.vmName() == null) {
            nextUri = next;
        }
    }

    void startRound() {
        allowRound();
        next();
    }

    /** Starts a round after a delay, unless {@link #stop} comes first. */
    void startRoundAfter(long delayMs) {
        stop();
        timer = loop.schedule(this::startRound, delayMs, TimeUnit.MILLISECONDS);
    }

    /** Treats the existing link as the current attempt; if it fails, a full round follows. */
    void allowRound() {
        if (nextUri != null) {
            uri = nextUri;
            nextUri = null;
            brokerAddressRotation = new BrokerAddressRotation(uri.hosts());
        }
        reasons.clear();
        code = ErrorCode.CONNECT_FAILED;
        isRejected = false;
        isPeerSlow = false;
        brokerAddressRotation.startRound();
        startAttempt();
    }

    private void startAttempt() {
        stop();
        restartTimer();
    }

    private void restartTimer() {
        cancelTimer();
        timer = loop.schedule(this::onTimeout, timeoutMs, TimeUnit.MILLISECONDS);
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    private void onTimeout() {
        if (ticket != null && isAwaitingTurn && ticket.takeProgress()) {
            restartTimer();
        } else {
            isPeerSlow |= isAccepted;
            endTicket(DialLimiter.Outcome.TIMED_OUT);
            failed(attempt, unreachable("no response within connectTimeoutMs=" + timeoutMs), false);
        }
    }

    /** Ends the current attempt, which has reached a broker. */
    void onSucceeded() {
        endTicket(DialLimiter.Outcome.CONNECTED);
        stop();
    }

    /** Ends the current attempt, whatever its outcome. */
    void stop() {
        attempt++;
        isAccepted = false;
        cancelTimer();
        endTicket(DialLimiter.Outcome.FAILED);
    }

    private void endTicket(DialLimiter.Outcome outcome) {
        if (ticket != null) {
            queuedNs += ticket.queuedNs();
            ticket.end(outcome);
            ticket = null;
        }
    }

    /** How long all attempts so far have queued behind others that connected. */
    long queuedMs() {
        return TimeUnit.NANOSECONDS.toMillis(queuedNs + (ticket == null ? 0 : ticket.queuedNs()));
    }

    /** Fails the current attempt and continues with the next address, or ends the round. */
    void fail(ErrorCodeAndText reason) {
        failed(attempt, reason, reason.equals(FrameReader.LOST));
    }

    /**
     * Whether several nodes may be behind the URI, so that a failed round may only mean that they are electing a
     * leader.
     */
    boolean mayReachCluster() {
        return brokerAddressRotation.areSeveral() || wasDropped && uri.vmName() == null;
    }

    /** Whether a first connection should be tried again after the round that has just failed. */
    boolean isWorthRetrying() {
        return (mayReachCluster() || brokerAddressRotation.isNameUnknown()) && !isRejected;
    }

    /** The remedy for a round in which no broker has responded. */
    String advice() {
        if (brokerAddressRotation.isNameUnknown()) {
            return "the host name does not resolve, so check the URI and the name server";
        }
        String question = isPeerSlow
                ? "the port is open, so raise connectTimeoutMs in the URI if either machine is busy. Otherwise, "
                : "is it running? If so, ";
        return question + FrameReader.PORT_ADVICE;
    }

    private static ErrorCodeAndText unreachable(String text) {
        return new ErrorCodeAndText(ErrorCode.CONNECT_FAILED, text);
    }

    private void failed(int failedAttempt, ErrorCodeAndText reason, boolean isDrop) {
        if (failedAttempt == attempt) {
            stop();
            if (isOnSharedSocket) {
                // The shared socket may just have closed, which says nothing about the broker.
                startAttempt();
                enqueue(attempt, false);
            } else {
                reasons.add(target + " (" + reason.text() + ")");
                boolean isRejection = reason.code() == ErrorCode.TLS_FAILED
                        || reason.code() == ErrorCode.TOO_MANY_CONNECTIONS
                        || reason.code() == ErrorCode.WRONG_SHARD
                        || reason.code() == ErrorCode.DIRECTORY_UNAVAILABLE;
                // The site that has superseded this one may be in the middle of a failover, so a retry can help.
                code = isRejection || reason.code() == ErrorCode.SITE_SUPERSEDED ? reason.code() : code;
                isRejected |= isRejection && !isDrop;
                wasDropped |= isDrop;
                next();
            }
        }
    }

    private void next() {
        if (brokerAddressRotation.isRoundOver()) {
            stop();
            onRoundFailed.accept(new ErrorCodeAndText(code, String.join(", ", reasons)));
            return;
        }
        startAttempt();
        int current = attempt;
        if (brokerAddressRotation.hasAddress()) {
            connect(current);
            return;
        }
        brokerAddressRotation.nextHost();
        if (uri.vmName() != null) {
            target = "vm://" + uri.vmName();
            connectInVm(current);
        } else {
            Host host = brokerAddressRotation.host();
            target = host.name() + ":" + host.port();
            lookups.resolve(host, addresses -> onResolved(current, addresses));
        }
    }

    private void onResolved(int current, List<InetSocketAddress> addresses) {
        if (current == attempt) {
            brokerAddressRotation.onResolved(addresses);
            connect(current);
        }
    }

    private void connectInVm(int current) {
        try {
            Transports.connectInVm(uri.vmName(), endpoint(current)).addListener(outcomeListener(current));
        } catch (RejectedExecutionException e) {
            failed(current, unreachable("the broker's event loop has stopped"), false);
        }
    }

    private Transports.Endpoint endpoint(int current) {
        return new Transports.Endpoint(loop, link -> connected(current, link));
    }

    private void connect(int current) {
        socketKey = new SharedClientSocketPool.SocketKey(
                brokerAddressRotation.nextAddress(),
                uri.tls(),
                uri.tls() == null ? null : brokerAddressRotation.host().name());
        target = brokerAddressRotation.describe();
        enqueue(current, true);
    }

    private void enqueue(int current, boolean mayShare) {
        isOnSharedSocket = false;
        ticket = dials.enter(socketKey, timeoutMs, () -> onTurn(current, mayShare));
        isAwaitingTurn = ticket.isQueued();
        if (!isAwaitingTurn) {
            open(current, mayShare);
        }
    }

    private void onTurn(int current, boolean mayShare) {
        if (current == attempt) {
            isAwaitingTurn = false;
            if (ticket.takeProgress()) {
                restartTimer();
            }
            open(current, mayShare);
        }
    }

    private void open(int current, boolean mayShare) {
        int limit = uri.option(UriOption.CONNECTIONS_PER_SOCKET);
        isOnSharedSocket =
                mayShare && sockets.open(socketKey, limit, endpoint(current).listeners());
        if (isOnSharedSocket) {
            return;
        }
        if (brokerAddressRotation.areSeveral() && silent.isSilent(socketKey.address())) {
            probe(socketKey.address());
            skip(current);
        } else {
            dial(current);
        }
    }

    private void probe(InetSocketAddress address) {
        if (silent.takeProbe(address)) {
            long startNs = loop.nowNs();
            platform.connect(address, timeoutMs, new Transports.Endpoint(loop, BrokerDialer::discard))
                    .addListener(future -> silent.onOutcome(address, startNs, future.isSuccess()));
        }
    }

    private void skip(int current) {
        endTicket(DialLimiter.Outcome.TIMED_OUT);
        failed(current, unreachable("no response"), false);
    }

    /**
     * Goes on to the next address if a TCP connect that starts now stays silent. The result takes whether that has
     * succeeded.
     */
    private Consumer<Boolean> watchConnect(int current) {
        InetSocketAddress address = socketKey.address();
        Consumer<Boolean> noteAccepted = isConnected -> isAccepted |= isConnected && current == attempt;
        if (!brokerAddressRotation.areSeveral()) {
            return noteAccepted;
        }
        long startNs = loop.nowNs();
        ScheduledFuture<?> silence = loop.schedule(
                () -> {
                    if (current == attempt && !silent.isSlow(address)) {
                        silent.onSilent(address);
                        skip(current);
                    }
                },
                SilentAddresses.SILENCE_MS,
                TimeUnit.MILLISECONDS);
        return isConnected -> {
            noteAccepted.accept(isConnected);
            silence.cancel(false);
            silent.onOutcome(address, startNs, isConnected);
        };
    }

    private void dial(int current) {
        if (socketKey.tls() == null) {
            Consumer<Boolean> onTcpOutcome = watchConnect(current);
            platform.connect(socketKey.address(), timeoutMs, endpoint(current))
                    .addListener(future -> onTcpOutcome.accept(future.isSuccess()))
                    .addListener(outcomeListener(current));
        } else {
            SharedClientSocketPool.SocketKey wanted = socketKey;
            // Reading certificate files can block.
            CompletableFuture.supplyAsync(() -> engine(wanted), task -> platform.offload(task, "epona-client-tls"))
                    .whenComplete((engine, failure) -> loop.execute(() -> dialSecurely(current, engine, failure)));
        }
    }

    private static SSLEngine engine(SharedClientSocketPool.SocketKey socketKey) {
        try {
            return socketKey.tls().engine(socketKey.host(), socketKey.address().getPort());
        } catch (TlsException e) {
            throw new CompletionException(e);
        }
    }

    private void dialSecurely(int current, SSLEngine engine, Throwable failure) {
        if (failure != null) {
            onOutcome(current, failure.getCause());
        } else if (current == attempt) {
            // A JVM's first engine can take seconds to create, which says nothing about the broker.
            restartTimer();
            Transports.connect(socketKey.address(), timeoutMs, endpoint(current), engine, watchConnect(current))
                    .addListener(outcomeListener(current));
        }
    }

    /** Lets other connections use the socket of this link. */
    void share(FrameLink link) {
        if (uri.vmName() == null && uri.option(UriOption.CONNECTIONS_PER_SOCKET) > 1) {
            sockets.add(socketKey, link);
        }
    }

    void onEnded(FrameLink link) {
        sockets.remove(link);
    }

    /** Netty only logs the exception of a listener, which may have ended one attempt without starting the next. */
    private FutureListener<Object> outcomeListener(int current) {
        return future -> {
            try {
                onOutcome(current, future.cause());
            } catch (Throwable e) {
                loop.failures().failAll(e);
            }
        };
    }

    /** @param cause null if the socket is connected */
    private void onOutcome(int current, Throwable cause) {
        if (cause != null && current == attempt) {
            boolean isOfTls = cause instanceof TlsException || cause instanceof SSLException;
            String text = cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
            if (text.startsWith(ClientTls.UNTRUSTED_CA) && uri.tls().context() == null) {
                text += "; give the client the CA's certificate with the URI option tlsTrust";
            }
            failed(
                    current,
                    new ErrorCodeAndText(isOfTls ? ErrorCode.TLS_FAILED : ErrorCode.CONNECT_FAILED, text),
                    ConnectFailures.isDrop(cause));
        }
    }

    private FrameListener connected(int current, FrameLink link) {
        return current == attempt ? onConnected.apply(link) : discard(link);
    }

    private static FrameListener discard(FrameLink link) {
        link.close();
        return new DiscardingFrameListener();
    }
}
