package io.epona.jms.link;

import io.epona.jms.session.ClientPlatform;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.protocol.EponaUri;
import io.epona.protocol.EponaUri.Host;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.UriOption;
import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.tls.ClientTls;
import io.epona.protocol.tls.TlsException;
import io.epona.protocol.transport.FrameLink;
import io.epona.protocol.transport.FrameListener;
import io.epona.protocol.transport.Transports;
import io.epona.protocol.wire.WelcomeDecoder;
import io.epona.shaded.io.netty.util.concurrent.FutureListener;
import io.epona.shaded.io.netty.util.concurrent.ScheduledFuture;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * Tries the {@linkplain BrokerAddressRotation addresses of a URI} in turn. An attempt lasts until the owner reports its
 * success or failure. Its timeout does not run while it {@linkplain DialLimiter queues} for a broker that responds to
 * others. While an attempt or a link is silent, a {@link LeaderWatch} looks for a cluster's leader at the other
 * addresses. Event loop only.
 */
final class BrokerDialer {
    /** After this time of an attempt, the other addresses are asked beside it. */
    private static final long STAGGER_MS = 200;

    /** A leader is silent if its heartbeat is this late. */
    private static final long LATE_MS = 100;

    /** The least silence for which the client leaves a broker that has accepted its socket. */
    private static final long SILENCE_MS = 1_000 + LATE_MS;

    /** The least time for a verdict on a login. A client that left sooner would never learn of a rejection. */
    private static final long VERDICT_MS = Protocol.MAX_LOGIN_DELAY_MS + 1_000;

    private final SharedClientEventLoop.Lease lease;
    private final ClientLoop loop;
    private final ClientPlatform platform;
    private final SharedClientSocketPool sockets;
    private final DialLimiter dials;
    private final SilentAddresses silent;
    private final SharedDnsLookups lookups;
    private final Function<FrameLink, FrameListener> onConnected;
    private final Consumer<ErrorCodeAndText> onRoundFailed;
    private final Runnable onAbandoned;
    private final int timeoutMs;
    private final Set<String> reasons = new LinkedHashSet<>();
    /** The leaders for which attempts were abandoned since the last handshake, so that none causes that twice. */
    private final Set<Leader> triedLeaders = new HashSet<>();

    private EponaUri uri;
    private BrokerAddressRotation brokerAddressRotation;
    /** The URI for the next round; null unless it has changed. */
    private EponaUri nextUri;

    /** The error code for this round: that of a rejection, which retrying may not fix, if there was one. */
    private ErrorCode code = ErrorCode.CONNECT_FAILED;

    /** Whether an attempt of this round was rejected, has rejected a certificate, or has used up the only login. */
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
    /** The attempt that has produced the latest link. */
    private int linkAttempt;
    /** Whether the current attempt has sent its secret, and the broker has neither accepted nor rejected that. */
    private boolean isAwaitingVerdict;

    private String target = "";
    private Host host;
    private SharedClientSocketPool.SocketKey socketKey;

    /** Of the current attempt or link; null if there is none, or only one address. */
    private LeaderWatch watch;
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
     * @param onAbandoned closes the link of an attempt that is given up
     * @param onRoundFailed receives the addresses that were tried, and why each failed
     */
    BrokerDialer(
            EponaUri uri,
            SharedClientEventLoop.Lease lease,
            Function<FrameLink, FrameListener> onConnected,
            Runnable onAbandoned,
            Consumer<ErrorCodeAndText> onRoundFailed) {
        this.lease = lease;
        this.onAbandoned = onAbandoned;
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
        resetRound();
        next();
    }

    /** Starts a round after a delay, unless {@link #stop} comes first. */
    void startRoundAfter(long delayMs) {
        stop();
        timer = loop.schedule(this::startRound, delayMs, TimeUnit.MILLISECONDS);
    }

    /** Treats the existing link as the current attempt; if it fails, a full round follows. */
    void allowRound() {
        resetRound();
        startAttempt();
        watchAttempt(() -> false);
    }

    private void resetRound() {
        if (nextUri != null) {
            uri = nextUri;
            nextUri = null;
            brokerAddressRotation = new BrokerAddressRotation(uri.hosts());
        }
        reasons.clear();
        code = ErrorCode.CONNECT_FAILED;
        isRejected = false;
        isPeerSlow = false;
        brokerAddressRotation.startRound(lease.leaders().get(uri.hosts()));
    }

    /**
     * Abandons an attempt for a leader at another address: at once if its socket is not accepted, or if that leader
     * succeeds the known one. Otherwise the broker may just be busy, and gets as much time as that of a link.
     */
    private void watchAttempt(BooleanSupplier awaitsAccept) {
        if (brokerAddressRotation.areSeveral()) {
            long startNs = loop.nowNs();
            Optional<Leader> known = lease.leaders().get(uri.hosts());
            Predicate<Leader> isBetter = leader -> !isAwaitingVerdict
                    && !triedLeaders.contains(leader)
                    && (awaitsAccept.getAsBoolean()
                            || known.filter(leader::succeeds).isPresent()
                            || loop.nowNs() - startNs >= TimeUnit.MILLISECONDS.toNanos(SILENCE_MS));
            watch = new LeaderWatch(
                    lease, uri, socketKey.address(), () -> startNs, STAGGER_MS, isBetter, this::switchTo);
        }
    }

    private void switchTo(Leader leader) {
        triedLeaders.add(leader);
        remember(leader);
        onAbandoned.run();
        startRound();
    }

    private void remember(Leader leader) {
        lease.leaders().put(uri.hosts(), leader);
        silent.onOutcome(leader.address(), loop.nowNs(), true);
    }

    /**
     * Ends the current attempt, whose handshake is complete, and watches its link until the next attempt.
     *
     * @param onSuccessor is called if the link is silent, and another node leads a later term
     */
    void onWelcomed(WelcomeDecoder welcome, FrameLink link, Consumer<Leader> onSuccessor) {
        onSucceeded();
        triedLeaders.clear();
        if (welcome.clusterId() != 0 && brokerAddressRotation.areSeveral()) {
            Leader current = new Leader(host, socketKey.address(), welcome.clusterId(), welcome.term());
            Consumer<Leader> onFound = this::remember;
            lease.leaders().put(uri.hosts(), current);
            watch = new LeaderWatch(
                    lease,
                    uri,
                    current.address(),
                    link::lastReadNs,
                    Math.max(SILENCE_MS, welcome.heartbeatMs() + LATE_MS),
                    other -> other.succeeds(current),
                    onFound.andThen(onSuccessor));
        }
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

    /** Whether the latest link belongs to the current attempt, and not to one that has timed out. */
    boolean isLinkCurrent() {
        return linkAttempt == attempt;
    }

    /**
     * Stays with the current attempt, which sends its secret next. The broker's silence may be the delay of a
     * rejection, and each further address would count as another failed login.
     *
     * @param mayRepeat whether the other addresses are tried if no verdict arrives
     */
    void awaitVerdict(boolean mayRepeat) {
        isAwaitingVerdict = true;
        cancelTimer();
        long waitMs = Math.max(timeoutMs, VERDICT_MS);
        timer = loop.schedule(() -> onNoVerdict(mayRepeat, waitMs), waitMs, TimeUnit.MILLISECONDS);
    }

    private void onNoVerdict(boolean mayRepeat, long waitedMs) {
        isPeerSlow = true;
        endTicket(DialLimiter.Outcome.TIMED_OUT);
        onAbandoned.run();
        if (!mayRepeat) {
            isRejected = true;
            isOnSharedSocket = false;
            brokerAddressRotation.endRound();
        }
        failed(attempt, unreachable("no response to the login: waitedMs=" + waitedMs), false);
    }

    /** The broker has accepted the login, and the attempt goes on. */
    void onVerdict() {
        isAwaitingVerdict = false;
        restartTimer();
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
        isAwaitingVerdict = false;
        cancelTimer();
        endTicket(DialLimiter.Outcome.FAILED);
        if (watch != null) {
            watch.stop();
            watch = null;
        }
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

    /** The error for a first connection whose last round has failed. */
    ErrorCodeAndText explain(ErrorCodeAndText tried) {
        // A rejection names its own remedy.
        boolean needsAdvice = tried.code() == ErrorCode.CONNECT_FAILED && uri.vmName() == null;
        String advice = needsAdvice ? "; " + advice() : "";
        return new ErrorCodeAndText(tried.code(), "no broker could be reached: tried=" + tried.text() + advice);
    }

    /** The remedy for a round in which no broker has responded. */
    private String advice() {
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
            Host next = brokerAddressRotation.host();
            target = next.name() + ":" + next.port();
            lookups.resolve(next, addresses -> onResolved(current, addresses));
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
        host = brokerAddressRotation.host();
        socketKey = new SharedClientSocketPool.SocketKey(
                brokerAddressRotation.nextAddress(), uri.tls(), uri.tls() == null ? null : host.name());
        target = brokerAddressRotation.describe();
        enqueue(current, true);
    }

    private void enqueue(int current, boolean mayShare) {
        isOnSharedSocket = false;
        watchAttempt(() -> !isAccepted && !isAwaitingTurn && !isOnSharedSocket);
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
            platform.connect(address, timeoutMs, new Transports.Endpoint(loop, DiscardingFrameListener::closing))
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
            socketKey.createEngine(lease, (engine, failure) -> dialSecurely(current, engine, failure));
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
        if (current != attempt) {
            return DiscardingFrameListener.closing(link);
        }
        linkAttempt = current;
        return onConnected.apply(link);
    }
}
