package io.epona.jms.session;

import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.loop.EventLoops;
import io.epona.protocol.loop.SharedDaemonThreadFactory;
import io.epona.protocol.transport.Transports;
import io.epona.shaded.io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.random.RandomGenerator;

/** The platform of every client outside a simulation. */
final class SystemClientPlatform implements ClientPlatform {
    @Override
    public ClientLoop newLoop() {
        return EventLoops.newClientLoop("epona-client");
    }

    @Override
    public Future<Void> connect(InetSocketAddress address, int timeoutMs, Transports.Endpoint endpoint) {
        return Transports.connect(address, timeoutMs, endpoint);
    }

    /** The common pool will not do: the application may have all its threads waiting for this very task. */
    @Override
    public void offload(Runnable task, String threadName) {
        // An application thread may be running the event loop, and inheriting its thread-locals would run its code.
        newSharedThread(task, threadName).start();
    }

    @Override
    public Thread newSharedThread(Runnable task, String name) {
        return SharedDaemonThreadFactory.newThread(task, name);
    }

    @Override
    public void join(Collection<Thread> threads, long timeoutMs) {
        SharedDaemonThreadFactory.join(threads, timeoutMs);
    }

    @Override
    public Condition newCondition(ReentrantLock lock) {
        return lock.newCondition();
    }

    @Override
    public CompletableFuture<Void> newFuture() {
        return new CompletableFuture<>();
    }

    @Override
    public RandomGenerator newRandom() {
        return new SecureRandom();
    }

    @Override
    public long unixTimeMs() {
        return WallClock.nowMs();
    }
}
