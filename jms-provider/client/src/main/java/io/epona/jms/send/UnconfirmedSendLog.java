package io.epona.jms.send;

import io.epona.jms.receive.AckRange;
import io.epona.jms.session.EncodedMessageSlice;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.SendBatch;
import io.epona.protocol.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The sends and commits of a session that the broker has not settled, in order. Persistent sends and commits each take
 * the session's next sequence; transacted sends are settled by their commit. Guarded by the session lock.
 *
 * <p>Sends are kept as the frames that carry them, and a frame is released when its last sequence is settled. Only the
 * loss of a link splits frames into messages, since each may then have an outcome of its own.
 */
public final class UnconfirmedSendLog {
    /** The rollback cause when a resumed broker rejects a delivery that the transaction consumed. */
    static final ErrorCodeAndText TAKEN_BY_OTHERS = new ErrorCodeAndText(
            ErrorCode.TRANSACTION_ROLLED_BACK,
            "a message of the transaction went to another consumer while the connection was lost");

    /** The rollback cause when the transaction's messages were too large to keep for replay. */
    static final ErrorCodeAndText LOST = new ErrorCodeAndText(
            ErrorCode.TRANSACTION_ROLLED_BACK,
            "the connection was lost during a transaction of more than transactionReplayBytes");

    /** In sequence order and without gaps. Entries leave at the head, so that no outcome costs a search. */
    private final ArrayDeque<UnconfirmedSendOrCommit> unsettled = new ArrayDeque<>();
    /** The rejected sequences that are still behind an unsettled one. */
    private final NavigableSet<Long> rejectedAhead = new TreeSet<>();

    private final UnsettledSendClock clock;
    private final ResendBufferArena arena = new ResendBufferArena();
    /** The rejections that the application has yet to learn. */
    private final Map<Long, ErrorCodeAndText> rejections = new HashMap<>();

    private long nextSequence = 1;
    /** All sequences up to this one are confirmed, apart from those rejected. */
    private long settledTo;

    private final long replayLimit;
    /** The number of messages in the current transaction. Either all of them are kept or none. */
    private int transactionCount;

    private long transactionLength;
    private boolean isTransactionKept = true;

    /** The sequence of the latest commit whose messages were not kept; 0 if there is none. */
    private long unkeptCommit;

    /** @param replayLimit the most bytes of a transaction to keep; nothing is kept of a larger one */
    UnconfirmedSendLog(long replayLimit, UnsettledSendClock clock) {
        this.replayLimit = replayLimit;
        this.clock = clock;
    }

    /**
     * Keeps a non-transacted message, under the next sequence, until it is confirmed.
     *
     * @return the new entry, which the caller must write; null if the message has joined an open frame
     */
    UnconfirmedSendOrCommit.Sends addSend(EncodedMessageSlice message) {
        return keep(0, takeSequence(), message);
    }

    private UnconfirmedSendOrCommit.Sends keep(long commitSequence, long sequence, EncodedMessageSlice message) {
        boolean isTransacted = commitSequence != 0;
        if (unsettled.peekLast() instanceof UnconfirmedSendOrCommit.Sends last
                && last.batch().tryAppend(isTransacted, sequence, message)) {
            arena.extendTo(last.chunk(), last.batch().end());
            return null;
        }
        ResendBufferArena.MessageCopy copy = arena.copyOf(message);
        SendBatch batch = new SendBatch(isTransacted, sequence, copy.bytes(), arena.roomBehind(copy));
        return add(new UnconfirmedSendOrCommit.Sends(commitSequence, batch, copy.chunk()));
    }

    private long takeSequence() {
        clock.onAdded(nextSequence);
        return nextSequence++;
    }

    /**
     * Adds a message to the current transaction, which {@link #canKeep} it.
     *
     * @return as {@link #addSend}
     */
    UnconfirmedSendOrCommit.Sends addTransacted(EncodedMessageSlice message) {
        assert canKeep(message);
        UnconfirmedSendOrCommit.Sends added = keep(nextSequence, transactionCount + 1, message);
        transactionCount++;
        transactionLength += message.length();
        return added;
    }

    /** Counts a message that takes the current transaction beyond the replay limit, and drops those that were kept. */
    void addUnkept(EncodedMessageSlice message) {
        releaseKept();
        isTransactionKept = false;
        transactionCount++;
        transactionLength += message.length();
    }

    /** Whether the current transaction could still be replayed with this message added. */
    boolean canKeep(EncodedMessageSlice message) {
        return isTransactionKept() && transactionLength + message.length() <= replayLimit;
    }

    /** The total size of the unconfirmed non-transacted messages. */
    long unconfirmedBytes() {
        long bytes = 0;
        for (UnconfirmedSendOrCommit sent : snapshot()) {
            if (sent instanceof UnconfirmedSendOrCommit.Sends sends
                    && !sends.batch().isTransacted()) {
                bytes += sends.batch().first().length();
            }
        }
        return bytes;
    }

    /** Whether the current transaction can be replayed. */
    boolean isTransactionKept() {
        return isTransactionKept;
    }

    /** Whether the current transaction and all unsettled commits can be replayed. */
    boolean areTransactionsKept() {
        return isTransactionKept && isResolved(unkeptCommit);
    }

    private void releaseKept() {
        while (!unsettled.isEmpty() && isOfCurrentTransaction(unsettled.peekLast())) {
            release(unsettled.pollLast());
        }
    }

    private boolean isOfCurrentTransaction(UnconfirmedSendOrCommit sent) {
        return sent.settledBy() == nextSequence;
    }

    UnconfirmedSendOrCommit.Commit addCommit(List<AckRange> ranges) {
        UnconfirmedSendOrCommit.Commit commit =
                add(new UnconfirmedSendOrCommit.Commit(takeSequence(), transactionCount, ranges));
        unkeptCommit = isTransactionKept ? unkeptCommit : commit.settledBy();
        beginTransaction();
        return commit;
    }

    private <T extends UnconfirmedSendOrCommit> T add(T sent) {
        unsettled.add(sent);
        return sent;
    }

    /** The broker has confirmed everything up to this sequence that it has not rejected. */
    public void confirmTo(long sequence) {
        settledTo = Math.max(settledTo, sequence);
        releaseSettled();
    }

    /** Ignores the rejection of an already settled sequence, which a resume may repeat. */
    public void reject(long sequence, ErrorCodeAndText reason) {
        if (sequence > settledTo && sequence < nextSequence && rejectedAhead.add(sequence)) {
            rejections.put(sequence, reason);
            releaseSettled();
        }
    }

    /** Fails the sequences up to this one that are still unsettled. */
    void rejectTo(long last, ErrorCodeAndText reason) {
        while (settledTo < Math.min(last, nextSequence - 1)) {
            reject(settledTo + 1, reason);
        }
    }

    private void releaseSettled() {
        while (isRejectedAhead(settledTo + 1)) {
            settledTo++;
        }
        while (!unsettled.isEmpty() && unsettled.peek().settledBy() <= settledTo) {
            UnconfirmedSendOrCommit sent = unsettled.poll();
            // A rejected commit has acknowledged nothing.
            if (sent instanceof UnconfirmedSendOrCommit.Sends || !isRejectedAhead(sent.settledBy())) {
                release(sent);
            }
        }
        while (!rejectedAhead.isEmpty() && rejectedAhead.first() <= settledTo) {
            rejectedAhead.pollFirst();
        }
        clock.onSettledTo(settledTo);
    }

    /** Whether the broker has confirmed or rejected the sequence, so that it must not be resent. */
    boolean isResolved(long sequence) {
        return sequence <= settledTo || isRejectedAhead(sequence);
    }

    private boolean isRejectedAhead(long sequence) {
        return !rejectedAhead.isEmpty() && rejectedAhead.contains(sequence);
    }

    /** See {@link UnsettledSendClock#oldestAgeMs}. */
    long oldestAgeMs() {
        return clock.oldestAgeMs();
    }

    private void release(UnconfirmedSendOrCommit sent) {
        if (sent instanceof UnconfirmedSendOrCommit.Sends sends) {
            sends.batch().close();
            arena.release(sends.chunk());
        } else if (sent instanceof UnconfirmedSendOrCommit.Commit commit) {
            commit.ranges().forEach(range -> range.consumer().deliveries().confirm(range.from(), range.to()));
        }
    }

    /** The messages of the current transaction in order; none if it is too large to keep. */
    List<EncodedMessageSlice> transactionMessages() {
        return unsettled.stream()
                .filter(this::isOfCurrentTransaction)
                .flatMap(sent -> ((UnconfirmedSendOrCommit.Sends) sent).batch().split().stream())
                .map(SendBatch::first)
                .toList();
    }

    long transactionLength() {
        return transactionLength;
    }

    /** Forgets the sends of the current transaction. */
    void dropTransaction() {
        releaseKept();
        beginTransaction();
    }

    private void beginTransaction() {
        transactionCount = 0;
        transactionLength = 0;
        isTransactionKept = true;
    }

    /** Returns a new list of the unsettled commits. */
    List<UnconfirmedSendOrCommit.Commit> commits() {
        List<UnconfirmedSendOrCommit.Commit> commits = new ArrayList<>();
        for (UnconfirmedSendOrCommit sent : snapshot()) {
            if (sent instanceof UnconfirmedSendOrCommit.Commit commit) {
                commits.add(commit);
            }
        }
        return commits;
    }

    /**
     * Replaces a commit that can no longer succeed, and its sends, with an empty commit of the same sequence, so that
     * the sequences have no gap. The application sees a rollback.
     */
    void voidCommit(UnconfirmedSendOrCommit.Commit commit) {
        List<UnconfirmedSendOrCommit> kept = new ArrayList<>();
        for (UnconfirmedSendOrCommit sent : unsettled) {
            if (sent == commit) {
                kept.add(new UnconfirmedSendOrCommit.Commit(commit.settledBy(), 0, List.of()));
            } else if (sent.settledBy() == commit.settledBy()) {
                release(sent);
            } else {
                kept.add(sent);
            }
        }
        unsettled.clear();
        unsettled.addAll(kept);
        rejections.put(commit.settledBy(), TAKEN_BY_OTHERS);
    }

    /** Replaces each non-persistent message outside a transaction, up to this sequence, with an empty commit. */
    void voidNonPersistentTo(long last) {
        splitFrames();
        for (int left = unsettled.size(); left > 0; left--) {
            UnconfirmedSendOrCommit sent = unsettled.remove();
            if (sent instanceof UnconfirmedSendOrCommit.Sends sends
                    && !sends.batch().isTransacted()
                    && sends.settledBy() <= last
                    && !sends.batch().first().isPersistent()) {
                release(sent);
                sent = new UnconfirmedSendOrCommit.Commit(sends.settledBy(), 0, List.of());
            }
            unsettled.add(sent);
        }
    }

    /** Gives each message an entry of its own. */
    private void splitFrames() {
        for (int left = unsettled.size(); left > 0; left--) {
            UnconfirmedSendOrCommit sent = unsettled.remove();
            if (sent instanceof UnconfirmedSendOrCommit.Sends sends
                    && sends.batch().count() > 1) {
                arena.divide(sends.chunk(), sends.batch().count());
                for (SendBatch part : sends.batch().split()) {
                    unsettled.add(new UnconfirmedSendOrCommit.Sends(sends.commitSequence(), part, sends.chunk()));
                }
            } else {
                unsettled.add(sent);
            }
        }
    }

    /** The sequence that the next send or commit gets. */
    long nextSequence() {
        return nextSequence;
    }

    public boolean isSettled(long sequence) {
        return isResolved(sequence) || !rejections.isEmpty() && rejections.containsKey(sequence);
    }

    /** Returns and forgets the reason why this sequence was rejected; null if it was not. */
    public ErrorCodeAndText takeRejection(long sequence) {
        return rejections.isEmpty() ? null : rejections.remove(sequence);
    }

    /** Returns the entries to resend, oldest first, with one message in each. */
    ArrayDeque<UnconfirmedSendOrCommit> snapshot() {
        splitFrames();
        ArrayDeque<UnconfirmedSendOrCommit> entries = new ArrayDeque<>(unsettled);
        entries.removeIf(sent -> isResolved(sent.settledBy()));
        return entries;
    }

    boolean isEmpty() {
        return unsettled.isEmpty();
    }

    /** Number of sends in the current transaction. */
    int transactionCount() {
        return transactionCount;
    }
}
