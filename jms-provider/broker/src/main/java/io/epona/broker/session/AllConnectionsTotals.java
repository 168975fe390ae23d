package io.epona.broker.session;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.broker.storage.memory.HeapBudget.Use;
import io.epona.broker.users.User;
import io.epona.protocol.ErrorCode;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** The totals and the heap admission shared by all connections. Event loop only. */
final class AllConnectionsTotals {
    /**
     * How long the slowest consumer is cached: finding it scans all connections, and many rejections may need it at
     * once.
     */
    private static final long KNOWN_NS = TimeUnit.SECONDS.toNanos(1);

    private final Function<MessageQueue, String> finder;
    private final HeapBudget heap;
    private final LongSupplier monotonicNs;
    private int sessions;
    private int consumers;
    private long failedRequests;
    private MessageQueue known;
    private String slowest = "";
    private long knownNs;

    /**
     * @param finder describes the slowest consumer of a queue
     * @param monotonicNs the event loop's clock
     */
    AllConnectionsTotals(Function<MessageQueue, String> finder, HeapBudget heap, LongSupplier monotonicNs) {
        this.finder = finder;
        this.heap = heap;
        this.monotonicNs = monotonicNs;
    }

    /** The event loop's clock, which also times the reads of sockets. */
    long nanoTime() {
        return monotonicNs.getAsLong();
    }

    /** Whether the client may use the last reserves of the budgets. The HTTP port connects from within the process. */
    static boolean isAdministrator(User user, ClientSocket socket) {
        return user != null && user.has(User.ADMIN) || socket.remoteAddress().startsWith("vm://");
    }

    private static Use use(User user, ClientSocket socket) {
        if (socket.isGateway()) {
            return Use.GATEWAY;
        }
        return isAdministrator(user, socket) ? Use.ADMINISTRATOR : Use.CLIENT;
    }

    /** Rejects a new connection that exceeds the heap budget and its reserve. */
    void admitConnection(User user, ClientSocket socket) throws RequestRejectedException {
        heap.charge(use(user, socket), ObjectSizeEstimates.CONNECTION, ErrorCode.TOO_MANY_CONNECTIONS);
    }

    /** Rejects a connection-scoped object that exceeds the heap budget and its reserve. */
    void admit(User user, ClientSocket socket, long bytes) throws RequestRejectedException {
        heap.charge(use(user, socket), bytes);
    }

    /** Charges an object that a client may never create, unless the heap budget is nearly used. */
    boolean admitInAdvance(long bytes) {
        return !heap.isNear() && heap.tryCharge(Use.CLIENT, bytes);
    }

    void addSessions(int count) {
        sessions += count;
    }

    void addConsumers(int count) {
        consumers += count;
    }

    void onRequestFailed() {
        failedRequests++;
    }

    long failedRequests() {
        return failedRequests;
    }

    int sessions() {
        return sessions;
    }

    int consumers() {
        return consumers;
    }

    /**
     * Describes, for error messages, the queue's consumer that has gone longest without acknowledging; empty for a null
     * queue.
     */
    String slowestAt(MessageQueue queue) {
        if (queue == null) {
            return "";
        }
        long nowNs = nanoTime();
        if (known != queue || nowNs - knownNs > KNOWN_NS) {
            slowest = " slowestConsumer=" + finder.apply(queue);
            known = queue;
            knownNs = nowNs;
        }
        return slowest;
    }
}
