package io.epona.gateway.budget;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.ErrorCode;
import java.util.ArrayDeque;
import java.util.function.IntSupplier;

/**
 * A client with its socket and its part of the gateway. As a real one, it is measured only after an event, and asks for
 * deliveries again only when told to, so a lost wake-up leaves it hanging.
 */
final class SimulatedClient implements Peer {
    private static final int MAX_READ = 64 * 1024;
    private static final int KERNEL_BYTES = 128 * 1024;

    final Account account;
    boolean isOpen = true;
    /** Null unless the budget has closed it. */
    String evictionReason;

    long evictedMs;
    int bytesPerStep = 4 << 20;
    /** How many more bytes the client writes before it hangs. */
    long writeLimit = Long.MAX_VALUE;
    /** Until then the core takes none of its messages. */
    long blockedUntilMs;

    /** Whether it is a quota that blocks them. */
    boolean isThrottled;

    boolean isReading = true;
    int prefetch = 1_000;
    /** The client does not read during a job, unless it {@link #readsAhead}. */
    long jobMs;

    boolean readsAhead;
    long stateBytes;

    private final SimulatedGateway gateway;
    private final ArrayDeque<Integer> toSend = new ArrayDeque<>();
    private final ArrayDeque<Integer> toReceive = new ArrayDeque<>();
    /** For each unsettled delivery, the position of its end in the output. */
    private final ArrayDeque<Long> unsettled = new ArrayDeque<>();

    private boolean isWoken = true;
    private long partial;
    private long queued;
    private long messageCount;
    private DeliveryQuota quota;
    private boolean isChanged;
    private boolean isDeferred;
    // Positions in the output: what the gateway has written, the kernel has taken, and the client has read.
    private long written;
    private long sent;
    private long read;
    private long jobEndMs = -1;

    SimulatedClient(SimulatedGateway gateway, boolean hasLogin) {
        this.gateway = gateway;
        this.account = gateway.budget.add(this);
        if (hasLogin) {
            gateway.budget.onHandshakeComplete(account);
        }
    }

    SimulatedClient send(int count, IntSupplier lengths) {
        for (int i = 0; i < count; i++) {
            toSend.add(lengths.getAsInt());
        }
        return this;
    }

    SimulatedClient receive(String source, boolean isWorkQueue, int count, IntSupplier lengths) {
        quota = account.openQuota(source, isWorkQueue, () -> isChanged = true);
        isChanged = true;
        for (int i = 0; i < count; i++) {
            toReceive.add(lengths.getAsInt());
        }
        return this;
    }

    boolean isDone() {
        return toSend.isEmpty() && toReceive.isEmpty() && unsettled.isEmpty();
    }

    boolean isWaiting() {
        return isDeferred || !account.mayRead();
    }

    int unsettledCount() {
        return unsettled.size();
    }

    void close() {
        isOpen = false;
        gateway.budget.remove(account);
    }

    void step() {
        if (queued > 0 && !isBlocked()) {
            queued = 0;
            isWoken = true;
        } else if (gateway.nowMs == blockedUntilMs) {
            isWoken = true;
        }
        flush();
        write();
        work();
        if (isChanged) {
            fetch();
        }
        flush();
    }

    private void flush() {
        long formerlySent = sent;
        sent = Math.min(written, read + KERNEL_BYTES);
        if (isWoken || sent == written && formerlySent < written) {
            isWoken = false;
            account.update();
        }
    }

    private void write() {
        long left = Math.min(bytesPerStep, writeLimit);
        while (left > 0 && !toSend.isEmpty() && account.mayRead()) {
            long length = Math.min(Math.min(left, MAX_READ), account.readLength());
            left -= length;
            writeLimit -= length;
            partial += length;
            while (!toSend.isEmpty() && partial >= toSend.element()) {
                queued += toSend.element();
                partial -= toSend.remove();
                messageCount++;
            }
            partial = toSend.isEmpty() ? 0 : partial;
            account.onRead(length);
            isWoken = true;
        }
    }

    private void work() {
        if (isReading && (jobEndMs < 0 || readsAhead)) {
            long wanted = readsAhead || jobMs == 0 || unsettled.isEmpty() ? written : unsettled.element();
            read = Math.max(read, Math.min(wanted, read + bytesPerStep));
        }
        while (!unsettled.isEmpty() && read >= unsettled.element()) {
            jobEndMs = jobEndMs < 0 ? gateway.nowMs + jobMs : jobEndMs;
            if (gateway.nowMs < jobEndMs || !account.mayRead()) {
                return;
            }
            jobEndMs = -1;
            // Only STOMP renews its credit with each acknowledgement.
            isChanged |= unsettled.size() == prefetch;
            unsettled.remove();
            quota.onSettled();
        }
    }

    private void fetch() {
        isChanged = false;
        if (toReceive.isEmpty() || unsettled.size() == prefetch) {
            return;
        } else if (quota.allowance() == 0) {
            quota.cancel();
            quota.awaitAllowance();
            return;
        } else if (isDeferred && !quota.tryReserve(toReceive.element())) {
            return;
        }
        isDeferred = false;
        long window = quota.window();
        while (window > 0 && !toReceive.isEmpty() && unsettled.size() < prefetch && quota.allowance() > 0) {
            int length = toReceive.element();
            isChanged = true;
            isWoken = true;
            isDeferred = !quota.tryAdmit(length);
            if (isDeferred) {
                return;
            }
            quota.onPolled(toReceive.remove());
            written += length;
            unsettled.add(written);
            window -= length;
        }
    }

    @Override
    public long partialInput() {
        return partial;
    }

    @Override
    public long queuedInput() {
        return queued;
    }

    @Override
    public long messageCount() {
        return messageCount;
    }

    @Override
    public boolean isBlocked() {
        return gateway.nowMs < blockedUntilMs;
    }

    @Override
    public boolean isThrottled() {
        return isThrottled && isBlocked();
    }

    @Override
    public boolean isCongested() {
        return false;
    }

    @Override
    public long unsentOutput() {
        return written - sent;
    }

    @Override
    public long pendingOutput() {
        return 0;
    }

    @Override
    public long sentOutput() {
        return sent;
    }

    @Override
    public long state() {
        return stateBytes;
    }

    @Override
    public void wake() {
        isWoken = true;
    }

    @Override
    public void evict(ErrorCode code, String reason) {
        assertTrue(stateBytes > 0 || gateway.wasAnyWaiting, "closed although nobody waits: " + reason);
        evictionReason = reason;
        evictedMs = gateway.nowMs;
        close();
    }
}
