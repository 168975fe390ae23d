package io.epona.gateway.budget;

import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides which sockets are read.
 *
 * <p>A socket may hold a fraction of what the others have left free, so those that hold most pause first. A message's
 * length is unknown until its end, and partial messages could fill the pool so that none completes. Therefore paused
 * sockets take turns at a reserve that fits any message.
 */
final class InputPool {
    private static final int FLOOR = Account.INPUT_FLOOR;

    /** Sockets that hold more than this leave half of the pool to the others. */
    static final int SHORT_INPUT = 128 * 1024;

    static final long STALL_MS = 10_000;
    static final long STALL_WITHOUT_LOGIN_MS = 2_000;

    private static final int MIN_READ = 256;

    private final long capacity;
    private final long reserve;
    private final NavigableSet<Input> paused = new TreeSet<>(
            Comparator.<Input>comparingLong(input -> input.held).thenComparingLong(input -> input.account.number()));
    private final Set<Input> awaitingTurn = new LinkedHashSet<>();
    private long pooledBytes;
    /** The input that holds the reserve; null for none. */
    private Input holder;
    /** Whether the holder has completed a message, and keeps the reserve only until the core has taken that. */
    private boolean isTurnOver;

    /** One socket's part. */
    static final class Input {
        private final Account account;
        private final Peer peer;
        private final Progress progress;
        private long partial;
        private long held;
        private long pooled;
        private long messageCount;
        private long received;
        private boolean isPaused;

        Input(Account account, Peer peer, Progress progress) {
            this.account = account;
            this.peer = peer;
            this.progress = progress;
        }

        boolean isPaused() {
            return isPaused;
        }
    }

    InputPool(long capacity, long reserve) {
        this.capacity = capacity;
        this.reserve = reserve;
    }

    /** How much a socket may hold without the reserve. */
    long limit(Input input) {
        long others = pooledBytes - input.pooled;
        long forShort = Math.min(SHORT_INPUT, (capacity - others) / 8);
        return FLOOR + Math.max(0, Math.max(forShort, (capacity / 2 - others) / 2));
    }

    /** Bytes that the holder reads beyond the end of its message return to the pool, so its reads are limited, too. */
    long readLength(Input input) {
        return input == holder ? limit(input) : Math.max(MIN_READ, limit(input) - input.held);
    }

    /** Measures a socket's input, and pauses or resumes it. */
    void update(Input input, long newlyReceived, boolean wantsToRead) {
        if (input.isPaused) {
            paused.remove(input);
        }
        long messageCount = input.peer.messageCount();
        boolean hasCompleted = messageCount != input.messageCount;
        input.messageCount = messageCount;
        input.received += newlyReceived;
        input.partial = input.peer.partialInput();
        input.held = input.partial + input.peer.queuedInput();
        if (input == holder) {
            reviewTurn(hasCompleted && input.partial <= SHORT_INPUT);
        }
        charge(input);
        input.isPaused = input == holder ? !mayHolderRead() : !hasRoom(input);
        if (input.isPaused) {
            paused.add(input);
        }
        if (input.isPaused && input != holder && wantsToRead && deservesTurn(input)) {
            awaitingTurn.add(input);
        } else {
            awaitingTurn.remove(input);
        }
        if (input.account.hasLogin()) {
            boolean isRead = wantsToRead && !input.isPaused || isBeyondReserve(input);
            input.progress.update(input.partial >= FLOOR && isRead, input.received + messageCount * Progress.MIN_BYTES);
        } else {
            // Only its login would be progress.
            input.progress.update(input.partial >= FLOOR, 0);
        }
        resume();
    }

    private void charge(Input input) {
        long pooled = Math.max(0, input.held - (input == holder ? reserve : FLOOR));
        pooledBytes += pooled - input.pooled;
        input.pooled = pooled;
    }

    /** A paused socket resumes only for a worthwhile amount, because it loses its place in the line. */
    private boolean hasRoom(Input input) {
        return input.held < FLOOR || input.held < limit(input) / 4 * (input.isPaused ? 3 : 4);
    }

    /**
     * A blocked sender would only park its message in the reserve. But if it also consumes, its acknowledgements are
     * behind that message, and may be what unblocks it.
     */
    private static boolean deservesTurn(Input input) {
        return input.account.hasLogin() && (mayUnblockItself(input) || input.partial > 0 && !input.peer.isBlocked());
    }

    private static boolean mayUnblockItself(Input input) {
        return input.account.hasUnsettled() && !input.peer.isThrottled();
    }

    private void reviewTurn(boolean isBetweenMessages) {
        isTurnOver |= isBetweenMessages;
        long limit = limit(holder);
        if (holder.held < Math.max(FLOOR, limit / 2)
                || isTurnOver && (holder.held < limit || holder.held - holder.partial < FLOOR)) {
            holder = null;
        } else if (isTurnOver && awaitingTurn.isEmpty() && mayUnblockItself(holder)) {
            isTurnOver = false;
        }
    }

    private boolean mayHolderRead() {
        return !isTurnOver && (holder.held < reserve || pooledBytes < capacity / 2);
    }

    /** Only AMQP can interleave the frames of several messages, which may exceed the reserve together. */
    private boolean isBeyondReserve(Input input) {
        return input == holder && input.isPaused && input.partial >= reserve;
    }

    private void resume() {
        if (holder == null && !awaitingTurn.isEmpty()) {
            holder = awaitingTurn.iterator().next();
            isTurnOver = false;
            charge(holder);
            wake(holder);
        }
        while (!paused.isEmpty() && hasRoom(paused.first())) {
            wake(paused.first());
        }
    }

    private void wake(Input input) {
        paused.remove(input);
        awaitingTurn.remove(input);
        input.isPaused = false;
        input.peer.wake();
    }

    void remove(Input input) {
        paused.remove(input);
        awaitingTurn.remove(input);
        pooledBytes -= input.pooled;
        holder = input == holder ? null : holder;
        resume();
    }

    /** Closes stalled senders whose memory others wait for. */
    void evictStalled(Collection<Account> accounts) {
        if (needsRoom(false)) {
            evictFromPool(accounts.stream()
                    .map(Account::input)
                    .filter(input -> input.pooled > 0)
                    .sorted(Comparator.comparingLong(input -> -input.pooled))
                    .toList());
        }
        if (holder != null && holder.isPaused) {
            holder.account.refresh();
        }
        if (holder != null && isStalled(holder) && isBeyondReserve(holder)) {
            evict(holder, "this client's incomplete messages do not fit the gateway buffers together");
        } else if (holder != null && isStalled(holder) && !awaitingTurn.isEmpty()) {
            evict(holder, "gateway buffers are full, and this client does not complete its message");
        }
    }

    private void evictFromPool(List<Input> holders) {
        String reason = "gateway buffers are full, and this client does not complete its frame";
        boolean isNeededWithLogin = needsRoom(true);
        long heldWithoutLogin = 0;
        for (Input input : holders) {
            // One that is paused itself gives way only to a client with a login.
            boolean isInTheWay = pooledBytes > capacity / 4 * 3 && (isNeededWithLogin || !input.isPaused);
            if (!input.account.hasLogin() && isInTheWay && isStalled(input)) {
                evict(input, reason);
            } else if (!input.account.hasLogin()) {
                heldWithoutLogin += input.pooled;
            }
        }
        // Otherwise the rest of those without a login go first, at a later tick.
        if (heldWithoutLogin < capacity / 8) {
            for (Input input : holders) {
                if (input.account.hasLogin() && isStalled(input) && needsRoom(false)) {
                    evict(input, reason);
                }
            }
        }
    }

    /** Whether a short frame waits. A long one waits for the reserve, and gains nothing from room in the pool. */
    private boolean needsRoom(boolean mustHaveLogin) {
        return paused.stream()
                .takeWhile(input -> input.held < SHORT_INPUT / 4 * 3)
                .anyMatch(input -> input.account.hasLogin() ? awaitingTurn.contains(input) : !mustHaveLogin);
    }

    private static boolean isStalled(Input input) {
        return input.progress.stalledMs() >= (input.account.hasLogin() ? STALL_MS : STALL_WITHOUT_LOGIN_MS);
    }

    private static void evict(Input input, String reason) {
        input.account.evict(reason + ": held=" + input.held + " stalledMs=" + input.progress.stalledMs());
    }

    long heldBytes() {
        return pooledBytes + (holder == null ? 0 : holder.held - holder.pooled);
    }

    int pausedCount() {
        return paused.size();
    }
}
