package io.epona.gateway.budget;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Memory for deliveries, from their arrival until the operating system has taken them.
 *
 * <p>A {@link Lane} gets a third of the pool, or less for prefetching, but always one message. So the stalled receivers
 * of one destination leave room for other destinations, and busy workers leave room for idle ones. Lanes take turns.
 */
final class DeliveryPool {
    /** Long, because the operating system reports progress only once a third of its send buffer is free. */
    static final long STALL_MS = 20_000;

    private final long capacity;
    private final long prefetchShare;
    private final Map<Lane, Long> heldByLane = new HashMap<>();
    /** In the order of their turns. */
    private final Map<Lane, Set<Request>> waiting = new LinkedHashMap<>();

    private long heldBytes;
    private boolean hasFreed;
    /** Whether a request waits for the whole pool to drain, which later ones must not prevent. */
    private boolean isDraining;

    /** Compared by identity. */
    static final class Request {
        private final Account account;
        private final Lane lane;
        private final long cost;
        private final Runnable onAdmitted;

        /** @param onAdmitted must charge the cost */
        Request(Account account, Lane lane, long cost, Runnable onAdmitted) {
            this.account = account;
            this.lane = lane;
            this.cost = cost;
            this.onAdmitted = onAdmitted;
        }

        Lane lane() {
            return lane;
        }
    }

    /** The bytes that one holder has taken from the pool. */
    final class Charge {
        private Lane lane = Lane.NONE;
        private long bytes;

        long bytes() {
            return bytes;
        }

        void set(long newBytes) {
            add(lane, newBytes - bytes);
            bytes = newBytes;
        }

        /** Counts the whole charge towards this lane from now on. */
        void moveTo(Lane newLane) {
            if (newLane != lane) {
                add(lane, -bytes);
                add(newLane, bytes);
                lane = newLane;
            }
        }
    }

    DeliveryPool(long capacity, long prefetchShare) {
        this.capacity = capacity;
        this.prefetchShare = prefetchShare;
    }

    Charge newCharge() {
        return new Charge();
    }

    private void add(Lane lane, long bytes) {
        if (bytes != 0) {
            heldByLane.merge(lane, bytes, (held, more) -> held + more == 0 ? null : held + more);
            heldBytes += bytes;
            hasFreed |= bytes < 0;
        }
    }

    private long held(Lane lane) {
        return heldByLane.getOrDefault(lane, 0L);
    }

    private long share(Lane lane) {
        return lane.isPrefetch() ? prefetchShare : capacity / 3;
    }

    long free() {
        return Math.max(0, capacity - heldBytes);
    }

    /** The bytes that a lane may still take. */
    long free(Lane lane) {
        return mustQueue(lane) ? 0 : Math.max(0, Math.min(capacity - heldBytes, share(lane) - held(lane)));
    }

    /** Whether a delivery may be charged at once. */
    boolean admits(Lane lane, long cost) {
        return !mustQueue(lane) && fitsLane(lane, cost) && fitsPool(cost);
    }

    private boolean mustQueue(Lane lane) {
        return !waiting.isEmpty() && (isDraining || waiting.containsKey(lane));
    }

    private boolean fitsLane(Lane lane, long cost) {
        long held = held(lane);
        return held == 0 || held + cost <= share(lane);
    }

    private boolean fitsPool(long cost) {
        return heldBytes == 0 || heldBytes + cost <= capacity;
    }

    /** Whether a request would have to wait even if all other destinations held nothing. */
    private boolean waitsForOwnSource(Request request) {
        long held = held(request.lane) + held(request.lane.sibling());
        return !fitsLane(request.lane, request.cost) || held > 0 && held + request.cost > capacity;
    }

    void enqueue(Request request) {
        waiting.computeIfAbsent(request.lane, _ -> new LinkedHashSet<>()).add(request);
        hasFreed = true;
        admitWaiting();
    }

    void cancel(Request request) {
        Set<Request> line = waiting.get(request.lane);
        line.remove(request);
        if (line.isEmpty()) {
            waiting.remove(request.lane);
        }
        hasFreed = true;
    }

    /** Must follow whatever frees memory. */
    void admitWaiting() {
        if (hasFreed) {
            for (Request next = nextAdmissible(); next != null; next = nextAdmissible()) {
                Set<Request> line = waiting.remove(next.lane);
                line.remove(next);
                if (!line.isEmpty()) {
                    waiting.put(next.lane, line);
                }
                next.onAdmitted.run();
            }
            hasFreed = false;
        }
    }

    private Request nextAdmissible() {
        isDraining = false;
        for (Set<Request> line : waiting.values()) {
            Request first = line.iterator().next();
            if (waitsForOwnSource(first)) {
                continue;
            } else if (fitsPool(first.cost)) {
                return first;
            } else if (!first.lane.isPrefetch()) {
                isDraining = true;
                return null;
            }
        }
        return null;
    }

    /** Closes receivers that do not read, for as long as that lets a waiting delivery in. */
    void evictStalled(Collection<Account> accounts) {
        if (waiting.isEmpty()) {
            return;
        }
        List<Account> holders = accounts.stream()
                .filter(account -> account.chargeIn(this).bytes > 0)
                .toList();
        holders.forEach(Account::refresh);
        List<Account> stalled = holders.stream()
                .filter(account -> account.outputStalledMs() >= STALL_MS)
                .sorted(Comparator.comparing(Account::hasLogin)
                        .thenComparing(Account::isWorker)
                        .thenComparingLong(account -> -account.outputStalledMs()))
                .toList();
        for (Account account : stalled) {
            long stalledMs = account.outputStalledMs();
            if (waiting.values().stream()
                    .anyMatch(line -> isInTheWay(account, line.iterator().next()))) {
                account.evict("gateway buffers are full, and this client does not read: held="
                        + account.chargeIn(this).bytes + " stalledMs=" + stalledMs);
            }
        }
    }

    /**
     * A worker may not read during a job of any length. So it gives way neither to a prefetch nor to its fellow
     * workers, who can wait for the job's end.
     */
    private boolean isInTheWay(Account account, Request request) {
        Charge charge = account.chargeIn(this);
        boolean isSameSource = charge.lane.source().equals(request.lane.source());
        if (charge.bytes == 0
                || account == request.account
                || account.isWorker() && (isSameSource || request.lane.isPrefetch())) {
            return false;
        } else if (!fitsLane(request.lane, request.cost)) {
            return charge.lane.equals(request.lane);
        }
        return waitsForOwnSource(request) ? isSameSource : !fitsPool(request.cost);
    }

    long heldBytes() {
        return heldBytes;
    }

    int waitingCount() {
        return waiting.values().stream().mapToInt(Set::size).sum();
    }
}
