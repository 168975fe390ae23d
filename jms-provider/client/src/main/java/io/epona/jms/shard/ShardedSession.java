package io.epona.jms.shard;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.ClientSession;
import io.epona.jms.link.ResumableConnection;
import io.epona.jms.link.SessionSender;
import io.epona.jms.link.SharedClientResources;
import io.epona.jms.link.TransactionParticipant;
import io.epona.jms.receive.SessionReceiver;
import io.epona.jms.session.CloseDeadline;
import io.epona.jms.session.EncodedMessageSlice;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.UriOption;
import io.epona.protocol.shard.ShardMap;
import jakarta.jms.JMSException;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The protocol side of a JMS session, across all shards. Any thread; blocking methods are marked, and take the session
 * lock themselves.
 */
public final class ShardedSession {
    private final SessionShards shards;
    private final SessionLock lock;
    private final SendRouter router;
    private final ShardedConsumers consumers;
    private final CommitCoordinator transactions;
    private final XaCoordinator branches;
    private final Consumer<ShardedSession> onClosed;

    /**
     * A message that has been sent.
     *
     * @param sequence the one to wait for with {@link SessionSender#awaitSent}; 0 if there is nothing to wait for
     */
    public record Sent(SessionSender sender, long sequence) {}

    ShardedSession(
            ResumableConnection firstLink,
            boolean isTransacted,
            EponaUri uri,
            SharedClientResources resources,
            DuplicateIdKeys idKeys,
            Consumer<ShardedSession> onClosed) {
        this.shards = new SessionShards(firstLink, isTransacted);
        this.lock = shards.lock();
        this.router = new SendRouter(shards, idKeys, uri.option(UriOption.SEND_TIMEOUT_MS));
        this.consumers = new ShardedConsumers(shards);
        this.transactions =
                new CommitCoordinator(shards, resources.platform(), uri.option(UriOption.EARLY_SHARD_COMMITS) == 1);
        this.branches = new XaCoordinator(shards, resources);
        this.onClosed = onClosed;
    }

    /**
     * Follows the connection's topology, which is read under the lock so that no older one replaces a newer. Work
     * that is unsettled on a removed shard fails its transaction, and nothing else.
     */
    void apply(Supplier<Topology> topology) {
        lock.lock();
        try {
            List<ClientSession> removed = shards.apply(topology.get());
            lock.signalResponse();
            for (ClientSession session : removed) {
                transactions.onRemoved(session);
                if (session.transactions().hasWork()) {
                    // Before the lock is released, or a commit could go on without the removed shard's part.
                    TransactionParticipant first = shards.first().transactions();
                    branches.onLostWork(session.transactions().passLostWorkTo(first));
                }
                session.link().setRemoved(session.shard());
            }
            consumers.follow();
        } finally {
            lock.unlock();
        }
    }

    /** Blocks until shard 0 has opened the session, unless it is unreachable or silent and there are others. */
    void awaitOpen() throws JMSException {
        shards.first().awaitOpenUnlessSilent(() -> shards.count() > 1 && !shards.isConnected(0) && !link().hasFailed());
    }

    /** Ends a session that could not be opened. */
    void discard() {
        beginClose();
        shards.opened().forEach(ClientSession::discard);
        onClosed.accept(this);
    }

    /** The lock that all shards share. */
    public SessionLock lock() {
        return lock;
    }

    /** See {@link SessionShards#link}. */
    public SessionLink link() {
        return shards.link();
    }

    public SessionShards shards() {
        return shards;
    }

    public ShardedConsumers consumers() {
        return consumers;
    }

    public CommitCoordinator transactions() {
        return transactions;
    }

    public XaCoordinator branches() {
        return branches;
    }

    /**
     * Returns the part on a shard once that has opened it; null if the shard is unreachable before that, or not in the
     * map.
     */
    public ClientSession awaitPartOn(int shard) throws JMSException {
        ClientSession session = shards.on(shard);
        return session != null && session.awaitOpen(() -> !shards.hasSocket(shard)) ? session : null;
    }

    /** Whether any shard verifies senders. */
    public boolean verifiesSender() {
        return shards.verifiesSender();
    }

    /** The highest message limit of all shards. */
    public int messageLimit() {
        return shards.messageLimit();
    }

    /**
     * Sends an encoded message to its shard, unless it exceeds that shard's limit. Blocks like
     * {@link SessionSender#awaitRoom}, and while a move pauses the senders of its slot. Lock held.
     *
     * @param group the message's {@code JMSXGroupID}; null for none
     */
    public Sent send(
            EncodedMessageSlice message,
            boolean isPersistent,
            boolean isAwaited,
            EponaDestination destination,
            String group)
            throws JMSException {
        Sent sent;
        do {
            sent = sendUnlessPaused(message, isPersistent, isAwaited, destination, group);
        } while (sent == null);
        return sent;
    }

    /** Like {@link #send}, but at the end of a pause it returns null, and has sent nothing. */
    public Sent sendUnlessPaused(
            EncodedMessageSlice message,
            boolean isPersistent,
            boolean isAwaited,
            EponaDestination destination,
            String group)
            throws JMSException {
        assert lock.isHeld();
        transactions.beforeSend();
        while (true) {
            ClientSession session = router.route(destination, group, message);
            if (session == null) {
                return null;
            }
            session.link().setNeeded();
            ShardMap routedBy = shards.map();
            if (!session.sender().isWithinLimit(message)) {
                throw JmsExceptionFactory.messageTooLong(
                        message.plainLength(), session.sender().messageLimit());
            }
            branches.beforeSend(session);
            try {
                session.sender().awaitRoom(message, isAwaited, destination);
            } catch (JMSException e) {
                // Nothing was sent, so another shard takes the message if this one was removed meanwhile.
                if (!shards.isRemoved(session) || ErrorCode.INTERRUPTED.label().equals(e.getErrorCode())) {
                    onSendFailed(session);
                    throw e;
                }
            }
            branches.checkBranchNotEnded();
            // The connection may have told the shards meanwhile that it no longer routes by that map.
            if (shards.map() == routedBy) {
                branches.onRouted(session);
                return new Sent(session.sender(), session.sender().send(message, isPersistent, isAwaited, destination));
            }
        }
    }

    private void onSendFailed(ClientSession session) {
        if (shards.isUnreachable(session.shard())) {
            transactions.onShardUnreachable();
            branches.markUncounted();
        }
    }

    /**
     * Notes that a move has recalled messages of the current work, whose rollback or recovery is then no failed
     * delivery. Lock held.
     */
    public void onRecalled() {
        transactions.onRecalled();
        branches.markUncounted();
    }

    /** See {@link SessionReceiver#endBatch}. Lock held. */
    public void flushAcknowledgements() {
        shards.opened().forEach(session -> session.receiving().endBatch());
    }

    /** Identifies the session's sends to brokers. */
    public long producerId() {
        return shards.first().producerId();
    }

    /** Whether delivery to the application is started. Lock held. */
    public boolean isStarted() {
        return shards.first().receiving().isStarted();
    }

    /** The send path to shard 0, whose options apply to all shards. */
    public SessionSender firstSender() {
        return shards.first().sender();
    }

    /** Starts or stops delivery to the application. */
    public void setStarted(boolean isStarted) {
        lock.lock();
        try {
            shards.opened().forEach(session -> session.receiving().setStarted(isStarted));
        } finally {
            lock.unlock();
        }
    }

    /**
     * Whether any shard has stored a message. Blocks during the search.
     *
     * @param sentTo the URI of its destination; empty if that is unknown
     * @param sentMs its send time by this machine's clock; 0 if that is unknown
     * @throws JMSException if it is not found, but a log may have dropped it
     */
    public boolean isStored(String messageId, String sentTo, long sentMs) throws JMSException {
        long completeForMs = Long.MAX_VALUE;
        for (ClientSession session : shards.all()) {
            OptionalLong searchedMs = session.administration().searchLog(messageId, sentTo);
            if (searchedMs.isEmpty()) {
                return true;
            }
            completeForMs = Math.min(completeForMs, searchedMs.getAsLong());
        }
        // Durations are compared, since the broker's clock may differ.
        long ageMs = sentMs == 0 ? Long.MAX_VALUE : Math.max(1, lock.unixTimeMs() - sentMs);
        if (ageMs > completeForMs) {
            throw JmsExceptionFactory.of(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "message is not in the log, but may have been consumed and dropped from it: messageId=" + messageId
                            + " logCompleteForMs=" + completeForMs + " ageMs=" + (sentMs == 0 ? "unknown" : ageMs));
        }
        return false;
    }

    /** Returns the deadline for a close that starts now. */
    public CloseDeadline closeDeadline() {
        return shards.first().closeDeadline();
    }

    /** See {@link ClientSession#failCallsAfterOutage}. */
    public void failCallsAfterOutage() {
        shards.opened().forEach(ClientSession::failCallsAfterOutage);
    }

    private void beginClose() {
        lock.lock();
        try {
            shards.beginClose();
        } finally {
            lock.unlock();
        }
    }

    /** Closes the session on all shards. Blocks and throws like {@link ClientSession#close}. */
    public void close(CloseDeadline deadline, boolean isConnectionClosing) throws JMSException {
        beginClose();
        transactions.abandon();
        transactions.beforeClose();
        transactions.awaitConfirmations();
        branches.beforeClose();
        JMSException failure = null;
        for (ClientSession session : shards.opened()) {
            try {
                // Each shard needs its own deadline, because a deadline is shortened when its shard does not respond.
                session.close(session == shards.first() ? deadline : session.closeDeadline(), isConnectionClosing);
            } catch (JMSException e) {
                failure = e;
            }
        }
        onClosed.accept(this);
        if (failure != null) {
            throw failure;
        }
    }
}
