package io.epona.jms.send;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.receive.AckRange;
import io.epona.jms.receive.ClientConsumer;
import io.epona.jms.receive.Consumers;
import io.epona.jms.receive.Frames;
import io.epona.jms.session.Bytes;
import io.epona.jms.session.Failure;
import io.epona.jms.session.Frame;
import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.LinkPhase;
import io.epona.jms.session.SessionContext;
import io.epona.jms.session.SessionMonitor;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.UriOption;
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
public final class Sends {
    /** How many destinations are remembered on a link. */
    private static final int KNOWN_LIMIT = 1_000;

    private final SessionContext context;
    private final FrameWriter writer;
    private final int sendTimeoutMs;
    private final SendLog log;
    private final Set<EponaDestination> knownDestinations = new HashSet<>();
    private boolean isWatched;
    private ArrayDeque<Unsettled> toReplay = new ArrayDeque<>();
    private long creditBytes;
    /** The credit that the broker granted when the session was last opened. */
    private long windowBytes;
    /** How many more bytes may be buffered while disconnected. */
    private long roomHereBytes;

    public Sends(SessionContext context) {
        this.context = context;
        this.writer = context.writer();
        this.log = new SendLog(context.uri().option(UriOption.TRANSACTION_REPLAY_BYTES));
        this.sendTimeoutMs = context.uri().option(UriOption.SEND_TIMEOUT_MS);
    }

    public SendLog log() {
        return log;
    }

    /** Whether the session is connected and has credit. */
    public boolean hasRoom() {
        return creditBytes > 0 && context.phase().isLinked();
    }

    /**
     * Blocks until there is credit or, while disconnected, buffer space.
     *
     * @param hasRoomHere whether the message may be buffered until the reconnect
     */
    public void awaitRoom(String destination, BooleanSupplier hasRoomHere) throws JMSException {
        SessionMonitor monitor = context.monitor();
        assert monitor.isHeld();
        monitor.await(
                () -> hasRoom() || !context.phase().isLinked() && !monitor.hasFailed() && hasRoomHere.getAsBoolean(),
                new SessionMonitor.Wait(
                        sendTimeoutMs, ErrorCode.SEND_TIMED_OUT, null, () -> "send destination=" + destination));
    }

    /**
     * Whether one more message can be buffered while disconnected; a transacted one only if the whole transaction stays
     * replayable.
     */
    public boolean canKeep(Bytes message, boolean isTransacted) {
        return isTransacted ? log.canKeep(message) : roomHereBytes > 0;
    }

    /**
     * Whether this is the first send to the destination on this link. The broker may reject it for lack of permission,
     * so it is confirmed even if it is non-persistent. If the permission is revoked later, the broker closes the link.
     */
    public boolean isFirstTo(EponaDestination destination) {
        if (knownDestinations.size() >= KNOWN_LIMIT) {
            knownDestinations.clear();
        }
        return !destination.name().startsWith(Protocol.TEMPORARY_PREFIX) && knownDestinations.add(destination);
    }

    /** Whether the broker has warned on this link that it may reject the next message. */
    public boolean isWatched() {
        return isWatched;
    }

    /**
     * The broker has rejected a message, and may reject the next one to the same destination. Sequence 0 is only that
     * warning.
     */
    public void reject(long sequence, Failure reason) {
        knownDestinations.clear();
        isWatched |= sequence == 0;
        log.reject(sequence, reason);
    }

    /** Sends a message without confirmation. */
    public void sendUnconfirmed(Bytes message) {
        creditBytes -= message.length();
        writer.send(context.number(), false, 0, message, false);
    }

    /**
     * Sends a non-transacted message with confirmation, and returns its sequence.
     *
     * @param isAwaited whether the caller awaits the confirmation next
     */
    public long sendConfirmed(Bytes message, boolean isAwaited) {
        Unsettled.Message sent = log.addSend(message);
        if (context.phase().isLinked()) {
            write(sent, isAwaited);
        } else {
            roomHereBytes -= message.length();
            sendLater(sent);
        }
        return sent.sequence();
    }

    public void sendTransacted(Bytes message) {
        int place = log.addTransacted(message);
        if (context.phase().isLinked()) {
            writeTransacted(message, place);
        } else {
            sendLater(log.last());
        }
    }

    /** Unsettled sends are replayed on the next link; if a replay is in progress, this one is appended to it. */
    private void sendLater(Unsettled sent) {
        if (context.phase().is(LinkPhase.Phase.REPLAYING)) {
            toReplay.add(sent);
        }
    }

    /** Writes a message of a local transaction or an XA branch. */
    public void writeTransacted(Bytes message, long sequence) {
        creditBytes -= message.length();
        writer.send(context.number(), true, sequence, message, false);
    }

    public boolean hasCredit() {
        return creditBytes > 0;
    }

    /** Sends the commit and returns its sequence. */
    public long commit(Consumers consumers) {
        consumers.acknowledgeShown();
        Unsettled.Commit commit = log.addCommit(consumers.sendAcknowledgements());
        write(commit, true);
        return commit.settledBy();
    }

    /** Acknowledges a single delivery as a commit, and returns its sequence. */
    public long commit(ClientConsumer consumer, long deliveryId) {
        Unsettled.Commit commit = log.addCommit(List.of(new AckRange(consumer, deliveryId, deliveryId)));
        write(commit, true);
        return commit.settledBy();
    }

    /** Blocks until the outcome is known. Returns the rejection, to one caller only, or null on success. */
    public Failure awaitOutcome(long sequence, String what) throws JMSException {
        if (!log.isSettled(sequence)) {
            context.monitor().await(() -> log.isSettled(sequence), context.outcome(what));
        }
        return log.takeRejection(sequence);
    }

    public void addCredit(long bytes) {
        creditBytes += bytes;
    }

    public void setCredit(long bytes) {
        creditBytes = bytes;
        windowBytes = bytes;
    }

    /** Called when the link is lost. */
    public void onLost() {
        creditBytes = 0;
        isWatched = false;
        knownDestinations.clear();
        roomHereBytes = windowBytes - log.unconfirmedBytes();
    }

    public void prepareReplay() {
        toReplay = log.snapshot();
    }

    /** Resends as much as the credit allows; returns whether the replay is complete. */
    public boolean replay() {
        for (Unsettled next = toReplay.peek(); next != null; next = toReplay.peek()) {
            // A commit is resent even if it is settled: a voided one has an outcome here, but the broker has not seen
            // it.
            boolean isNeeded = next instanceof Unsettled.Commit || !log.isSettled(next.settledBy());
            if (isNeeded && next instanceof Unsettled.Message && creditBytes <= 0) {
                return false;
            }
            toReplay.poll();
            if (isNeeded) {
                write(next, false);
            }
        }
        return true;
    }

    private void write(Unsettled sent, boolean isAwaited) {
        if (sent instanceof Unsettled.Message message) {
            Bytes bytes = message.piece().bytes();
            creditBytes -= bytes.length();
            writer.send(context.number(), message.isTransacted(), message.sequence(), bytes, isAwaited);
        } else if (sent instanceof Unsettled.Commit commit) {
            Frame frame = Frames.commit(context.number(), commit.settledBy(), commit.sendCount(), commit.ranges());
            if (isAwaited) {
                writer.writeAwaited(frame);
            } else {
                writer.write(frame);
            }
        }
    }
}
