package io.epona.jms.session;

import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.transport.Transports;
import io.epona.shaded.io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.random.RandomGenerator;

/**
 * All that the client takes from the JVM and the operating system: the event loop with its clock, sockets, threads,
 * blocking and randomness. The simulation replaces it to run the client deterministically, so client code reads no
 * other monotonic clock, and starts threads and blocks in no other way. Thread-safe.
 */
public interface ClientPlatform {
    /** Real threads, time and sockets. */
    ClientPlatform SYSTEM = new SystemClientPlatform();

    /** Creates an event loop, which the caller ends. */
    ClientLoop newLoop();

    /** See {@link Transports#connect(InetSocketAddress, int, Transports.Endpoint)}. */
    Future<Void> connect(InetSocketAddress address, int timeoutMs, Transports.Endpoint endpoint);

    /**
     * Runs a task that would block the event loop on a new daemon thread.
     *
     * @throws OutOfMemoryError if the system has no thread left
     */
    void offload(Runnable task, String threadName);

    /** Creates, but does not start, a daemon thread that inherits nothing from the calling application. */
    Thread newSharedThread(Runnable task, String name);

    /** Blocks until such threads, other than the caller, have ended. A timeout is logged. */
    void join(Collection<Thread> threads, long timeoutMs);

    /** Creates a condition to block on, with {@link Condition#awaitNanos} only. */
    Condition newCondition(ReentrantLock lock);

    /** Creates a future to block on, with {@link CompletableFuture#get()} or {@link CompletableFuture#join}. */
    CompletableFuture<Void> newFuture();

    /** The source of ids that must be unique and unpredictable, and of jitter. */
    RandomGenerator newRandom();

    /** The time of day, for timestamps and expirations. */
    long unixTimeMs();
}
