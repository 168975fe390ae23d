package io.epona.gateway.budget;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.gateway.GatewayUsage;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Limits a gateway's sockets and what they hold together, so that its overload does not affect the rest of the broker.
 * Senders and receivers wait for memory. A peer is closed only if it makes no progress while another waits for its
 * memory.
 */
public final class SocketBudget {
    /** How often {@link #tick} is to be called. */
    public static final long TICK_MS = 1_000;

    private final BudgetLimits limits;
    private final LongSupplier clockNs;
    private final InputPool input;
    private final DeliveryPool shortDeliveries;
    private final DeliveryPool longDeliveries;
    private final UnsettledPool unsettled;
    private final Set<Account> accounts = new LinkedHashSet<>();
    private final Set<Account> handshakes = new LinkedHashSet<>();
    private long lastNumber;
    private long stateBytes;
    private long evictionCount;

    /** @param clockNs a monotonic clock */
    public SocketBudget(BudgetLimits limits, LongSupplier clockNs) {
        this.limits = limits;
        this.clockNs = clockNs;
        this.input = new InputPool(limits.input(), limits.inputReserve());
        this.shortDeliveries = new DeliveryPool(limits.shortDeliveries(), limits.shortDeliveries() / 4);
        this.longDeliveries = new DeliveryPool(limits.longDeliveries(), limits.longPrefetch());
        this.unsettled = new UnsettledPool(limits.unsettledCount());
    }

    /** At the limit the oldest handshake is dropped, so that silent sockets cannot lock clients out. */
    public boolean makeRoomForSocket() {
        if (accounts.size() >= limits.sockets() && !handshakes.isEmpty()) {
            reject(handshakes.iterator().next());
        }
        return accounts.size() <= limits.sockets();
    }

    private void reject(Account account) {
        account.peer().evict(ErrorCode.TOO_MANY_CONNECTIONS, "too many sockets: limit=" + limits.sockets());
    }

    /** Adds a socket whose client has yet to log in. */
    public Account add(Peer peer) {
        Account account = new Account(this, peer, ++lastNumber, clockNs);
        accounts.add(account);
        handshakes.add(account);
        return account;
    }

    /** One socket above the limit is accepted, so that its client learns the reason in its own protocol. */
    public void onHandshakeComplete(Account account) {
        account.onLogin();
        if (handshakes.remove(account) && accounts.size() - handshakes.size() > limits.sockets()) {
            reject(account);
        }
    }

    /** Frees all that a socket holds. May be called repeatedly. */
    public void remove(Account account) {
        if (accounts.remove(account)) {
            handshakes.remove(account);
            stateBytes -= account.state();
            account.onRemoved();
        }
    }

    /** Closes the stalled peers whose memory is needed, and returns what is in use afterwards. */
    public GatewayUsage tick() {
        input.evictStalled(accounts);
        shortDeliveries.evictStalled(accounts);
        longDeliveries.evictStalled(accounts);
        unsettled.resumePaused();
        return new GatewayUsage(
                input.heldBytes() + shortDeliveries.heldBytes() + longDeliveries.heldBytes(),
                limits.buffers(),
                input.pausedCount(),
                shortDeliveries.waitingCount() + longDeliveries.waitingCount() + unsettled.pausedCount(),
                evictionCount);
    }

    /** Closes all sockets. */
    public void endAll(ErrorCode code, String reason) {
        List.copyOf(accounts).forEach(account -> account.peer().evict(code, reason));
    }

    /** The last eighth is kept from the client that has most, so that it is refused before it would be closed. */
    boolean admitsState(Account account, long ownBytes) {
        return stateBytes - account.state() + ownBytes <= limits.state() - limits.state() / 8
                || accounts.stream().anyMatch(other -> other.state() > ownBytes);
    }

    /** Waiting frees no subscription or link, so here the client that has most must go. */
    void addState(long bytes) {
        stateBytes += bytes;
        while (stateBytes > limits.state()) {
            Account largest = Collections.max(accounts, Comparator.comparingLong(Account::state));
            largest.evict(
                    "too many subscriptions, links and transactions in the gateway, and this client has most: held="
                            + largest.state() + " limit=" + limits.state());
        }
    }

    void admitWaiting() {
        shortDeliveries.admitWaiting();
        longDeliveries.admitWaiting();
    }

    void countEviction() {
        evictionCount++;
    }

    BudgetLimits limits() {
        return limits;
    }

    InputPool input() {
        return input;
    }

    DeliveryPool shortDeliveries() {
        return shortDeliveries;
    }

    DeliveryPool longDeliveries() {
        return longDeliveries;
    }

    DeliveryPool poolFor(int length) {
        return length > DeliveryQuota.SHORT_LENGTH ? longDeliveries : shortDeliveries;
    }

    UnsettledPool unsettled() {
        return unsettled;
    }
}
