package io.epona.jms.send;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.receive.AckRange;
import io.epona.jms.receive.ClientConsumer;
import io.epona.jms.receive.SessionConsumerSet;
import io.epona.jms.receive.SessionRequestEncoder;
import io.epona.jms.session.EncodedMessageSlice;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.LinkAction;
import io.epona.jms.session.LinkCall;
import io.epona.jms.session.OutgoingFrame;
import io.epona.jms.session.SendBatch;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.UriOption;
import io.epona.protocol.wire.SessionOpenedDecoder;
import jakarta.jms.JMSException;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Writes the sends and commits of a session within the broker's credit, and resends them after a reconnect. Guarded by
 * the session lock.
 */
public final class SendFlowControlWindow {
    /** How many destinations are remembered on a link. */
    private static final int KNOWN_LIMIT = 1_000;

    /** The rejection of a send or commit that the broker may have executed and forgotten. */
    public static final ErrorCodeAndText FORGOTTEN = new ErrorCodeAndText(
            ErrorCode.OUTCOME_UNKNOWN,
            "outcome is unknown: the response was lost, and the broker no longer remembers it");

    private static final ErrorCodeAndText SENT_TO_LOST_SITE = new ErrorCodeAndText(
            ErrorCode.OUTCOME_UNKNOWN,
            "outcome is unknown: the request went to a site that a forced promotion has replaced");

    private final int sessionNumber;
    private final FrameWriter writer;
    private final SessionLink link;
    private final SessionLock lock;
    private final int sendTimeoutMs;
    private final UnconfirmedSendLog log;
    private final UnsentFrameLimit unsent;
    private final UnloggedSends unlogged = new UnloggedSends();
    private final Set<EponaDestination> knownDestinations = new HashSet<>();

    /** The sequence of the latest send to a destination that this session had not used before. */
    private long firstSendSequence;

    /** Whether the broker has warned on this link that it may reject the next message. */
    private boolean isRejectionAnnounced;

    /**
     * The first sequence after the last message that was sent without confirmation on this link; 0 if there is none.
     */
    private long sequenceAfterUnconfirmed;

    /** Its value when a drop was last reported on this link. */
    private long reportedSequence;

    /** When the latest frame of messages without confirmation was begun. */
    private long unconfirmedNs;

    private ArrayDeque<UnconfirmedSendOrCommit> toReplay = new ArrayDeque<>();
    private long creditBytes;

    /** Whether the session was opened early on this link, and the response has yet to arrive. */
    private boolean isAheadOfOpen;

    /** The quota that slows the session down, in bytes per second; 0 if none does. */
    private long throttledTo;
    /** The credit that the broker granted when the session was last opened. */
    private long windowBytes;
    /** How many more bytes may be buffered while disconnected. */
    private long offlineBufferBytes;

    /** The highest sequence that may have reached a broker. */
    private long writtenTo;

    private long lastSequenceBeforeRestart;

    /** The highest sequence that was written before the last forced promotion. */
    private long lostSiteTo;
    /** The shortest time for which one of this session's brokers remembers a lost producer. */
    private long retentionMs = Long.MAX_VALUE;

    public SendFlowControlWindow(int sessionNumber, EponaUri uri, FrameWriter writer, SessionLink link) {
        this.sessionNumber = sessionNumber;
        this.writer = writer;
        this.link = link;
        this.lock = link.lock();
        this.unsent = new UnsentFrameLimit(writer, lock);
        this.log = new UnconfirmedSendLog(
                uri.option(UriOption.TRANSACTION_REPLAY_BYTES), new UnsettledSendClock(lock::nowNs, lock::unixTimeMs));
        this.sendTimeoutMs = uri.option(UriOption.SEND_TIMEOUT_MS);
    }

    public UnconfirmedSendLog log() {
        return log;
    }

    /** Whether the session is connected, has credit, and need not wait for its socket. */
    public boolean hasRoom() {
        return creditBytes > 0 && !unsent.isReached() && link.allows(LinkCall.SEND);
    }

    /**
     * Blocks until the session {@linkplain #hasRoom has room} or, while disconnected, buffer space.
     *
     * @param hasRoomHere whether the message may be buffered until the reconnect
     */
    public void awaitRoom(String destination, BooleanSupplier hasRoomHere) throws JMSException {
        assert lock.isHeld();
        link.await(
                () -> hasRoom() || link.action(LinkCall.SEND) == LinkAction.KEEP && hasRoomHere.getAsBoolean(),
                SessionLink.Wait.ofSend(LinkCall.SEND, sendTimeoutMs, () -> describeSend(destination)));
    }

    private String describeSend(String destination) {
        return "send destination=" + destination
                + (unsent.isReached() ? " waitsFor=socket" : "")
                + (throttledTo == 0 ? "" : " quota=sendBytesPerSecond limit=" + throttledTo);
    }

    public void setThrottledTo(long bytesPerSecond) {
        throttledTo = bytesPerSecond;
    }

    /**
     * Whether one more message can be buffered while disconnected; a transacted one only if the whole transaction stays
     * replayable.
     */
    public boolean canKeep(EncodedMessageSlice message, boolean isTransacted) {
        return isTransacted ? log.canKeep(message) : offlineBufferBytes > 0;
    }

    /**
     * Whether the broker may reject or block a non-persistent message, which the caller must then send with
     * confirmation. That is the first one to a destination on this link, or after a warning or rejection. If a
     * permission is revoked later, the broker closes the link.
     *
     * @param checksSends whether the broker has permissions or limits, or creates no destinations
     */
    public boolean needsConfirmation(EponaDestination destination, boolean checksSends) {
        // The warning of a broker that is near a limit precedes the response to the open.
        if (!checksSends && !isRejectionAnnounced && !isAheadOfOpen
                || destination.name().startsWith(Protocol.TEMPORARY_PREFIX)) {
            return false;
        } else if (knownDestinations.size() >= KNOWN_LIMIT) {
            knownDestinations.clear();
        }
        if (knownDestinations.add(destination)) {
            firstSendSequence = log.nextSequence();
            return true;
        }
        // Keep requesting confirmations until that first send is settled: an asynchronous sender has not waited for it,
        // and later sends may be rejected for the same reason.
        return !log.isSettled(firstSendSequence);
    }

    /**
     * The broker has rejected a message, and may reject the next one to the same destination. Sequence 0 is only that
     * warning.
     */
    public void reject(long sequence, ErrorCodeAndText reason) {
        knownDestinations.clear();
        isRejectionAnnounced |= sequence == 0;
        log.reject(sequence, reason);
    }

    /** Acts like the broker's warning: the next send to each destination is confirmed. */
    public void requireConfirmations() {
        knownDestinations.clear();
        isRejectionAnnounced = true;
    }

    /** Sends a message without confirmation. */
    public void sendUnconfirmed(EncodedMessageSlice message) {
        sequenceAfterUnconfirmed = log.nextSequence();
        SendBatch started = unlogged.add(false, 0, message);
        if (started != null) {
            unconfirmedNs = lock.nowNs();
        }
        write(started, message, false);
    }

    /**
     * Whether a reconnect would lose neither a local transaction nor a message without confirmation.
     *
     * @param arrivedNs what was sent before this time is taken to have arrived
     */
    public boolean canReplay(long arrivedNs) {
        return log.areTransactionsKept() && (log.isSettled(sequenceAfterUnconfirmed) || unconfirmedNs - arrivedNs < 0);
    }

    /**
     * Whether the broker could have dropped a message unnoticed. It processes a session's sends in order, so the
     * outcome of a later one rules that out. True only once between two confirmed sends.
     */
    public boolean takeUnconfirmed() {
        boolean isInTransit = sequenceAfterUnconfirmed != reportedSequence && !log.isSettled(sequenceAfterUnconfirmed);
        reportedSequence = sequenceAfterUnconfirmed;
        return isInTransit;
    }

    /**
     * Sends a non-transacted message with confirmation, and returns its sequence.
     *
     * @param isAwaited whether the caller awaits the confirmation next
     */
    public long sendConfirmed(EncodedMessageSlice message, boolean isAwaited) {
        long sequence = log.nextSequence();
        if (sendKept(log.addSend(message), message, isAwaited)) {
            writtenTo = sequence;
        } else {
            offlineBufferBytes -= message.length();
        }
        return sequence;
    }

    public void sendTransacted(EncodedMessageSlice message) {
        if (log.canKeep(message)) {
            sendKept(log.addTransacted(message), message, false);
        } else {
            log.addUnkept(message);
            if (link.allows(LinkCall.ORDERED_FRAME)) {
                writeTransacted(message, log.transactionCount());
            }
        }
    }

    /**
     * Writes a message of the log, or leaves it to the replay on the next link. If a replay is in progress, it is
     * appended to that.
     *
     * @param added null if the message has joined an open frame
     * @return whether the message was written
     */
    private boolean sendKept(UnconfirmedSendOrCommit.Sends added, EncodedMessageSlice message, boolean isAwaited) {
        if (added == null || link.allows(LinkCall.ORDERED_FRAME)) {
            write(added == null ? null : added.batch(), message, isAwaited);
            return true;
        } else if (link.action(LinkCall.ORDERED_FRAME) == LinkAction.APPEND) {
            toReplay.add(added);
        }
        return false;
    }

    /** Writes a message of a local transaction or an XA branch that is not in the log. */
    public void writeTransacted(EncodedMessageSlice message, long sequence) {
        writeUnlogged(true, sequence, message);
    }

    private void writeUnlogged(boolean isTransacted, long sequence, EncodedMessageSlice message) {
        write(unlogged.add(isTransacted, sequence, message), message, false);
    }

    /** @param started the batch that the message starts; null if it has joined one that the writer already has */
    private void write(SendBatch started, EncodedMessageSlice message, boolean isAwaited) {
        if (started == null) {
            unsent.onAppended(message.length());
            creditBytes -= message.length();
        } else {
            creditBytes -= unsent.send(sessionNumber, started, isAwaited);
        }
        if (creditBytes <= 0) {
            // Transacted sends may still be buffered, and the broker grants credit only for what it has received.
            writer.flushDeferred();
        }
    }

    public boolean hasCredit() {
        return creditBytes > 0;
    }

    /** Sends the commit. */
    UnconfirmedSendOrCommit.Commit commit(SessionConsumerSet consumers) {
        consumers.acknowledgeDelivered();
        UnconfirmedSendOrCommit.Commit commit = log.addCommit(consumers.sendAcknowledgements());
        write(commit, true);
        return commit;
    }

    /** Acknowledges a single delivery as a commit, and returns its sequence. */
    public long commit(ClientConsumer consumer, long deliveryId) {
        UnconfirmedSendOrCommit.Commit commit = log.addCommit(List.of(new AckRange(consumer, deliveryId, deliveryId)));
        write(commit, true);
        return commit.settledBy();
    }

    /** Blocks until the outcome is known. Returns the rejection, to one caller only, or null on success. */
    public ErrorCodeAndText awaitOutcome(long sequence, String what) throws JMSException {
        if (!log.isSettled(sequence)) {
            link.await(() -> log.isSettled(sequence), link.outcomeWait(what));
        }
        return log.takeRejection(sequence);
    }

    public void addCredit(long bytes) {
        creditBytes += bytes;
    }

    /** Starts with the credit that the broker has promised to an early session. */
    public void onOpenedEarly(long brokerRetentionMs) {
        isAheadOfOpen = true;
        creditBytes = Protocol.EARLY_CREDIT_BYTES;
        windowBytes = creditBytes;
        retentionMs = brokerRetentionMs;
    }

    /** Whether the broker is known to have processed every send and commit. */
    public boolean isAllSettled() {
        return log.isSettled(Math.max(sequenceAfterUnconfirmed, log.nextSequence() - 1));
    }

    /**
     * Settles the sequences that the broker has processed or may have forgotten. Only the rest may be resent.
     *
     * @param isCloseSent whether the broker may have closed the session, which makes it forget the producer
     */
    public void onOpened(SessionOpenedDecoder opened, boolean isCloseSent) {
        windowBytes = opened.creditBytes();
        if (isAheadOfOpen) {
            // The response precedes all sends, and says nothing about them.
            isAheadOfOpen = false;
            creditBytes += windowBytes - Protocol.EARLY_CREDIT_BYTES;
            return;
        }
        creditBytes = windowBytes;
        retentionMs = Math.min(retentionMs, opened.retentionMs());
        log.rejectTo(opened.unknownTo(), FORGOTTEN);
        for (SessionOpenedDecoder.RejectedDecoder rejected : opened.rejected()) {
            String text = "broker rejected the send before the connection was lost: sequence=" + rejected.sequence();
            log.reject(rejected.sequence(), new ErrorCodeAndText(ErrorCode.of(rejected.code()), text));
        }
        log.confirmTo(opened.lastSequence());
        log.rejectTo(lostSiteTo, SENT_TO_LOST_SITE);
        // No record means "never arrived" only while the broker cannot have forgotten.
        if (opened.lastSequence() == 0 && (isCloseSent || mayBeForgotten(log.oldestAgeMs()))) {
            log.rejectTo(writtenTo, FORGOTTEN);
        }
    }

    /** Whether the broker may have forgotten what this session sent that long ago. The margin is for clock drift. */
    public boolean mayBeForgotten(long ageMs) {
        return ageMs >= retentionMs / 2;
    }

    /** Called when the link is lost. */
    public void onLost() {
        isAheadOfOpen = false;
        creditBytes = 0;
        unsent.reset();
        throttledTo = 0;
        isRejectionAnnounced = false;
        sequenceAfterUnconfirmed = 0;
        reportedSequence = 0;
        knownDestinations.clear();
        offlineBufferBytes = windowBytes - log.unconfirmedBytes();
    }

    /**
     * Gives up the unconfirmed non-persistent messages that were written to an earlier incarnation of the broker. It
     * may have delivered them and lost their sequences, and such a message may be lost but never be delivered twice.
     */
    public void onBrokerRestarted() {
        log.voidNonPersistentTo(writtenTo);
        lastSequenceBeforeRestart = writtenTo;
    }

    /** The sends so far have an unknown outcome, unless the promoted site has them. */
    public void onForcedPromotion() {
        lostSiteTo = writtenTo;
    }

    /** The last sequence that an earlier incarnation of the broker may have received. */
    public long lastSequenceBeforeRestart() {
        return lastSequenceBeforeRestart;
    }

    public void prepareReplay() {
        toReplay = log.snapshot();
    }

    /** Resends as much as the credit allows; returns whether the replay is complete. */
    public boolean replay() {
        for (UnconfirmedSendOrCommit next = toReplay.peek(); next != null; next = toReplay.peek()) {
            boolean isNeeded = !log.isResolved(next.settledBy());
            if (isNeeded && next instanceof UnconfirmedSendOrCommit.Sends && creditBytes <= 0) {
                return false;
            }
            toReplay.poll();
            if (isNeeded) {
                write(next, false);
            }
        }
        return true;
    }

    private void write(UnconfirmedSendOrCommit sent, boolean isAwaited) {
        if (sent instanceof UnconfirmedSendOrCommit.Sends sends) {
            // A resend makes new frames, of the messages that are still needed and that this link's credit allows.
            SendBatch one = sends.batch();
            writeUnlogged(one.isTransacted(), one.firstSequence(), one.first());
            writtenTo = one.isTransacted() ? writtenTo : Math.max(writtenTo, one.firstSequence());
        } else if (sent instanceof UnconfirmedSendOrCommit.Commit commit) {
            writtenTo = Math.max(writtenTo, commit.settledBy());
            OutgoingFrame frame = SessionRequestEncoder.commit(
                    sessionNumber, commit.settledBy(), commit.sendCount(), commit.ranges());
            if (isAwaited) {
                writer.writeAwaited(frame);
            } else {
                writer.write(frame);
            }
        }
    }
}
