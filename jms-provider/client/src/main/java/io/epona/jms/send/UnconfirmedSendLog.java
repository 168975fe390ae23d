package io.epona.jms.send;

import io.epona.jms.receive.AckRange;
import io.epona.jms.session.EncodedMessageSlice;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.protocol.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The sends and commits of a session that the broker has not settled, in order. Persistent sends and commits each take
 * the session's next sequence; transacted sends are settled by their commit. Guarded by the session lock.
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
    /** The rejected sequences whose entries are still behind an unsettled one. */
    private final Set<Long> rejectedAhead = new HashSet<>();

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
    private int keptCount;

    /** @param replayLimit the most bytes of a transaction to keep; nothing is kept of a larger one */
    UnconfirmedSendLog(long replayLimit, UnsettledSendClock clock) {
        this.replayLimit = replayLimit;
        this.clock = clock;
    }

    /** Keeps a non-transacted message until it is confirmed. */
    UnconfirmedSendOrCommit.Message addSend(EncodedMessageSlice message) {
        ResendBufferArena.MessageCopy copy = arena.copyOf(message);
        long sequence = takeSequence();
        return add(new UnconfirmedSendOrCommit.Message(sequence, sequence, false, copy));
    }

    private long takeSequence() {
        clock.onAdded(nextSequence);
        return nextSequence++;
    }

    /**
     * Adds a message to the current transaction, and keeps it unless the transaction exceeds the replay limit.
     *
     * @return its index in the transaction, starting at 1
     */
    int addTransacted(EncodedMessageSlice message) {
        boolean isKept = canKeep(message);
        transactionCount++;
        transactionLength += message.length();
        if (isKept) {
            add(new UnconfirmedSendOrCommit.Message(nextSequence, transactionCount, true, arena.copyOf(message)));
            keptCount++;
        } else {
            releaseKept();
        }
        return transactionCount;
    }

    /** Whether the current transaction could still be replayed with this message added. */
    boolean canKeep(EncodedMessageSlice message) {
        return isTransactionKept() && transactionLength + message.length() <= replayLimit;
    }

    /** The most recent entry; the log must not be empty. */
    UnconfirmedSendOrCommit last() {
        return unsettled.getLast();
    }

    /** The total size of the unconfirmed non-transacted messages. */
    long unconfirmedBytes() {
        long bytes = 0;
        for (UnconfirmedSendOrCommit sent : snapshot()) {
            if (sent instanceof UnconfirmedSendOrCommit.Message message && !message.isTransacted()) {
                bytes += message.copy().length();
            }
        }
        return bytes;
    }

    /** Whether the current transaction can be replayed. */
    boolean isTransactionKept() {
        return keptCount == transactionCount;
    }

    private void releaseKept() {
        for (; keptCount > 0; keptCount--) {
            release(unsettled.pollLast());
        }
    }

    UnconfirmedSendOrCommit.Commit addCommit(List<AckRange> ranges) {
        UnconfirmedSendOrCommit.Commit commit =
                add(new UnconfirmedSendOrCommit.Commit(takeSequence(), transactionCount, ranges));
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
        while (!unsettled.isEmpty() && isResolved(unsettled.peek().settledBy())) {
            UnconfirmedSendOrCommit sent = unsettled.poll();
            // A sequence's last entry is its commit, or a message outside a transaction.
            boolean isLast = !(sent instanceof UnconfirmedSendOrCommit.Message message && message.isTransacted());
            boolean isRejected = isLast && !rejectedAhead.isEmpty() && rejectedAhead.remove(sent.settledBy());
            if (isRejected) {
                settledTo = Math.max(settledTo, sent.settledBy());
            }
            // A rejected commit has acknowledged nothing.
            if (!isRejected || sent instanceof UnconfirmedSendOrCommit.Message) {
                release(sent);
            }
        }
        clock.onSettledTo(settledTo);
    }

    /** Whether the broker has confirmed or rejected the sequence, so that it must not be resent. */
    boolean isResolved(long sequence) {
        return sequence <= settledTo || !rejectedAhead.isEmpty() && rejectedAhead.contains(sequence);
    }

    /** See {@link UnsettledSendClock#oldestAgeMs}. */
    long oldestAgeMs() {
        return clock.oldestAgeMs();
    }

    private void release(UnconfirmedSendOrCommit sent) {
        if (sent instanceof UnconfirmedSendOrCommit.Message message) {
            arena.release(message.copy());
        } else if (sent instanceof UnconfirmedSendOrCommit.Commit commit) {
            commit.ranges().forEach(range -> range.consumer().deliveries().confirm(range.from(), range.to()));
        }
    }

    /** See {@link ResendBufferArena#trim}. */
    public void trimBuffers() {
        arena.trim();
    }

    /** The messages of the current transaction in order; none if it is too large to keep. */
    List<EncodedMessageSlice> transactionMessages() {
        return unsettled.stream()
                .skip(unsettled.size() - keptCount)
                .map(sent -> ((UnconfirmedSendOrCommit.Message) sent).copy().bytes())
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
        keptCount = 0;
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
        for (int left = unsettled.size(); left > 0; left--) {
            UnconfirmedSendOrCommit sent = unsettled.remove();
            if (sent instanceof UnconfirmedSendOrCommit.Message message
                    && !message.isTransacted()
                    && message.sequence() <= last
                    && !message.copy().bytes().isPersistent()) {
                release(sent);
                sent = new UnconfirmedSendOrCommit.Commit(message.sequence(), 0, List.of());
            }
            unsettled.add(sent);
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

    /** Returns the entries to resend, oldest first. */
    ArrayDeque<UnconfirmedSendOrCommit> snapshot() {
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
