package io.epona.gateway.core;

import io.epona.gateway.budget.Account;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.WrappingCounter;
import io.epona.protocol.gateway.GatewayHost;
import io.epona.protocol.loop.EventLoops;
import io.epona.protocol.transport.FrameLink;
import io.epona.protocol.transport.FrameListener;
import io.epona.protocol.transport.GatewayClient;
import io.epona.protocol.transport.Transports;
import io.epona.shaded.io.netty.channel.EventLoop;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/**
 * The connection to the core for one client of a gateway. Its link is opened with the first frame, so a socket costs
 * the core nothing until its client logs in.
 */
public final class CoreConnection {
    private static final AsyncLogger LOGGER = AsyncLogger.of(CoreConnection.class);
    private static final int MAX_IDLE_SESSIONS = 16;
    /** So much may wait for the core's credit before the client's socket is paused, whatever the budget allows. */
    private static final long MAX_BUFFERED_BYTES = 8 * 1024 * 1024;

    private static final int MAX_PENDING_REQUESTS = 1_024;
    private static final CoreError LINK_CLOSED =
            new CoreError(ErrorCode.BROKER_CLOSING, "the broker has closed the connection");

    private final UUID id;
    private final EventLoop loop;
    private final GatewayHost host;
    private final Owner owner;
    private final CoreFrameWriter frames;
    private final PendingRequests requests = new PendingRequests();
    private final ReadBatching readBatching = new ReadBatching();
    private final CoreLogin login;
    private final CoreConsumers consumers;
    private final CoreDestinations destinations;
    private final Int2ObjectHashMap<CoreSession> sessions = new Int2ObjectHashMap<>();
    private final WrappingCounter sessionNumbers = new WrappingCounter(GatewayClient.STOPS_AT_FIRST_ERROR - 1);
    private final Set<CoreTransaction> transactions = new LinkedHashSet<>();
    /**
     * Sessions are reused, because opening one waits for the journal, and some clients open a link for each message.
     */
    private final List<CoreSession> idleSessions = new ArrayList<>();

    private boolean isLinking;
    private FrameLink link;
    private Runnable onOpened;
    private int maxMessageLength;
    private long bufferedBytes;
    private long messageCount;
    private long sendRateLimit;
    private boolean isClientGone;
    private boolean hasReportedClientGone;
    private volatile boolean hasEnded;

    /** The client's socket. */
    public interface Owner {
        /** Describes the client to the core. */
        GatewayClient client();

        /** Asks for a call of {@link CoreConnection#flush} before the event loop waits again. */
        void requestFlush();

        /** Frames from the core have been processed. Flushes now or later. */
        void onFramesRead();

        /** The socket's part of the gateway's budget. */
        Account account();

        /**
         * The connection has ended, and the core requeues its unsettled deliveries. Called once.
         *
         * @param error null after an orderly close
         */
        void onCoreEnded(CoreError error);
    }

    /** Connects to nothing yet. */
    public CoreConnection(EventLoop loop, GatewayHost host, PasswordKeys passwordKeys, Owner owner) {
        this.id = host.platform().newUuid();
        this.loop = loop;
        this.host = host;
        this.owner = owner;
        this.frames = new CoreFrameWriter(owner::requestFlush);
        this.login = new CoreLogin(this, frames, host, passwordKeys);
        this.consumers = new CoreConsumers(new Context(), frames, requests);
        this.destinations = new CoreDestinations(frames, requests, host.platform(), () -> link.cachedKindsVersion());
    }

    /** The wall clock, for the times in messages. */
    public long nowMs() {
        return host.platform().clock().millis();
    }

    /** For use before {@link #open}. */
    public CoreLogin login() {
        return login;
    }

    /**
     * Opens the connection, after which the other requests may follow. If the core rejects it, the connection ends.
     *
     * @param clientId which no other connection may have; empty for none
     * @param name what administrators see
     */
    public void open(String clientId, String name, Runnable task) {
        if (Math.max(clientId.length(), name.length()) > Protocol.MAX_NAME_LENGTH) {
            end(new CoreError(ErrorCode.PROTOCOL_VIOLATION, "client id too long: limit=" + Protocol.MAX_NAME_LENGTH));
        } else {
            onOpened = task;
            frames.hello(id, clientId, name);
        }
    }

    void onWelcome(int newMaxMessageLength) {
        maxMessageLength = newMaxMessageLength;
        onOpened.run();
    }

    /** Whether the core has accepted the connection. */
    public boolean isOpened() {
        return maxMessageLength > 0;
    }

    /** The longest encoded message that the core accepts; 0 until the connection is open. */
    public int maxMessageLength() {
        return maxMessageLength;
    }

    /** The error for a message of more than {@link #maxMessageLength}. */
    public CoreError tooLong(long length) {
        return new CoreError(
                ErrorCode.MESSAGE_TOO_LONG, "message too long: length=" + length + " limit=" + maxMessageLength);
    }

    /** Decides when the client's socket is left unread, to gather a batch. */
    public ReadBatching readBatching() {
        return readBatching;
    }

    /** Opens consumers and browsers. */
    public CoreConsumers consumers() {
        return consumers;
    }

    /** Resolves addresses, and manages temporary destinations and durable subscriptions. */
    public CoreDestinations destinations() {
        return destinations;
    }

    /** Opens a session, which can be used at once. For a transaction, see {@link #begin}. */
    public CoreSession openSession(CoreSession.Mode mode) {
        for (int i = idleSessions.size() - 1; i >= 0; i--) {
            if (idleSessions.get(i).mode() == mode) {
                return idleSessions.remove(i);
            }
        }
        int flags = mode == CoreSession.Mode.STOP_AT_FIRST_ERROR ? GatewayClient.STOPS_AT_FIRST_ERROR : 0;
        int number = sessionNumbers.next(
                each -> each == CoreFrameWriter.CONSUMER_SESSION || sessions.containsKey(each | flags));
        CoreSession session = new CoreSession(this, frames, number | flags, mode);
        sessions.put(session.number(), session);
        openSession(session.number(), session::onOpened);
        return session;
    }

    /** See {@link Account#admitsState}. */
    public boolean admitsState() {
        return owner.account().admitsState();
    }

    private void openSession(int number, Result<Long> credit) {
        long producerId = host.platform().random().nextLong() | 1;
        frames.openSession(requests.add(Long.class, credit), number, producerId);
    }

    void closeSession(CoreSession session) {
        if (session.isReusable() && idleSessions.size() < MAX_IDLE_SESSIONS) {
            idleSessions.add(session);
        } else if (sessions.remove(session.number()) != null && !session.hasFailed()) {
            frames.closeSession(requests.add(Completion.IGNORED), session.number());
        }
    }

    void withSession(long number, Consumer<CoreSession> action) {
        CoreSession session = sessions.get((int) number);
        if (session != null) {
            action.accept(session);
        }
    }

    /** Begins a transaction, which can be used at once. The end of the connection rolls it back. */
    public CoreTransaction begin() {
        CoreTransaction transaction =
                new CoreTransaction(this, frames, requests, openSession(CoreSession.Mode.TRANSACTED));
        transactions.add(transaction);
        return transaction;
    }

    void onTransactionEnded(CoreTransaction transaction, CoreSession session) {
        transactions.remove(transaction);
        closeSession(session);
    }

    /**
     * Ends the connection once the sends, commits and settlements that were made have completed, so that a client that
     * does not wait for them loses none.
     */
    public void close() {
        consumers.stopAll();
        Optional<CoreTransaction> ending =
                transactions.stream().filter(CoreTransaction::isEnding).findAny();
        Optional<CoreSession> busy =
                sessions.values().stream().filter(CoreSession::isBusy).findAny();
        if (ending.isPresent()) {
            ending.get().whenEnded(() -> execute(this::close));
        } else if (busy.isPresent()) {
            busy.get().whenIdle(() -> execute(this::close));
        } else if (isOpened()) {
            consumers.whenSettled(frames::disconnect);
        } else {
            end(null);
        }
    }

    /** The quota of the client's user in bytes per second, once a session is open; 0 for none. */
    public long sendRateLimit() {
        return sendRateLimit;
    }

    void setSendRateLimit(long bytesPerSecond) {
        sendRateLimit = bytesPerSecond;
        reportClientGone();
    }

    /** Notes that the client's socket has ended, so that the sends which it has left need not wait for that quota. */
    public void onClientGone() {
        isClientGone = true;
        reportClientGone();
    }

    /** A client may have gone before its first session is open, and the quota is known. */
    private void reportClientGone() {
        if (isClientGone && sendRateLimit > 0 && !hasReportedClientGone && !hasEnded) {
            hasReportedClientGone = true;
            frames.clientGone();
        }
    }

    /** Whether a send waits for that quota, and so is certain to advance. */
    public boolean isThrottled() {
        return sessions.values().stream().anyMatch(CoreSession::isThrottled);
    }

    /** A number that changes whenever a send advances. */
    public long sendPosition() {
        return sessions.values().stream().mapToLong(CoreSession::position).sum();
    }

    /**
     * Ends the connection at once. The core still processes the frames that were written.
     *
     * @param error null if nothing went wrong
     */
    public void end(CoreError error) {
        if (!hasEnded) {
            hasEnded = true;
            if (link != null) {
                frames.flushTo(link);
                link.close();
            }
            frames.discard();
            login.onEnded(error);
            owner.onCoreEnded(error);
        }
    }

    /** Any thread. */
    public boolean hasEnded() {
        return hasEnded;
    }

    /** Runs a task on the event loop, unless the connection has ended by then. Any thread. */
    public void execute(Runnable task) {
        EventLoops.execute(loop, () -> guard(task));
    }

    /** Runs a step unless the connection has ended. Whatever it throws ends this connection, and no other. */
    public void guard(Runnable step) {
        try {
            if (!hasEnded) {
                step.run();
            }
        } catch (Throwable e) {
            onFailure(e);
        }
    }

    /** Logs an unexpected exception, and ends the connection. */
    public void onFailure(Throwable cause) {
        LOGGER.error(
                "gateway connection failed: peer={} cause={}", owner.client().address(), cause.toString(), cause);
        end(new CoreError(ErrorCode.INTERNAL_ERROR, "internal error, see the broker's log"));
    }

    /** Passes on the deliveries that have arrived, and sends the buffered frames to the core. */
    public void flush() {
        guard(consumers::beforeFlush);
        if (requests.count() > 0 || consumers.awaitsConfirmation()) {
            readBatching.onRequest();
        }
        if (hasEnded) {
            frames.discard();
        } else if (link != null) {
            frames.flushTo(link);
        } else if (!isLinking && frames.length() > 0) {
            isLinking = true;
            try {
                host.connect(owner.client(), new Transports.Endpoint(loop, LinkListener::new));
            } catch (RejectedExecutionException _) {
                end(LINK_CLOSED);
            }
        }
    }

    /** Whether so much is waiting for the core that nothing more should be read from the client. */
    public boolean isCongested() {
        return bufferedBytes > MAX_BUFFERED_BYTES
                || requests.count() > MAX_PENDING_REQUESTS
                || link != null && !link.isWritable();
    }

    /** Whether the client has sessions, and the core gives none of them credit. */
    public boolean isBlocked() {
        return sessions.size() > idleSessions.size()
                && sessions.values().stream()
                        .allMatch(session -> !session.hasCredit() || idleSessions.contains(session));
    }

    /** The bytes that wait for the core's credit, or for the core to read them. */
    public long queuedBytes() {
        return bufferedBytes + linkBacklog();
    }

    /** The bytes that the core has yet to read. */
    public long linkBacklog() {
        return hasEnded ? 0 : frames.length() + (link == null ? 0 : link.backlogLength());
    }

    /** How many messages the client has sent. */
    public long messageCount() {
        return messageCount;
    }

    void addBuffered(int messageLength) {
        messageCount++;
        bufferedBytes += messageLength;
    }

    void removeBuffered(int messageLength) {
        bufferedBytes -= messageLength;
    }

    UUID id() {
        return id;
    }

    private final class Context implements ConsumerContext {
        @Override
        public CoreConsumers consumers() {
            return consumers;
        }

        @Override
        public void openSession(int number, Result<Long> credit) {
            CoreConnection.this.openSession(number, credit);
        }

        @Override
        public void loadIntoTransactions(CoreConsumer consumer) {
            transactions.forEach(transaction -> transaction.load(consumer));
        }

        @Override
        public void failTransactions(CoreError error) {
            transactions.stream().filter(each -> !each.isEnding()).forEach(each -> each.fail(error));
        }

        @Override
        public ReadBatching readBatching() {
            return readBatching;
        }

        @Override
        public Account account() {
            return owner.account();
        }

        @Override
        public void requestFlush() {
            owner.requestFlush();
        }

        @Override
        public void execute(Runnable task) {
            CoreConnection.this.execute(task);
        }

        @Override
        public boolean hasEnded() {
            return hasEnded;
        }

        @Override
        public void end(CoreError error) {
            CoreConnection.this.end(error);
        }
    }

    private final class LinkListener implements FrameListener {
        private final CoreFrameReader reader = new CoreFrameReader(CoreConnection.this, requests);

        LinkListener(FrameLink newLink) {
            link = newLink;
            if (hasEnded) {
                link.close();
            }
            owner.requestFlush();
        }

        @Override
        public void onFrame(DirectBuffer buffer, int offset, int length) {
            guard(() -> reader.read(buffer, offset, length));
        }

        @Override
        public void onFramesEnd() {
            owner.onFramesRead();
        }

        @Override
        public void onMalformed(ErrorCode code, String reason) {
            end(new CoreError(code, reason));
        }

        @Override
        public void onWritabilityChanged() {
            owner.requestFlush();
        }

        @Override
        public void onClosed() {
            end(LINK_CLOSED);
        }
    }
}
