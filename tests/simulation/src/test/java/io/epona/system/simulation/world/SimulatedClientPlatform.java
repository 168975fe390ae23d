package io.epona.system.simulation.world;

import io.epona.jms.session.ClientPlatform;
import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.transport.Transports;
import io.epona.shaded.io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.random.RandomGenerator;

/** The platform of the real client in one simulated process. */
public final class SimulatedClientPlatform implements ClientPlatform {
    private final SimulatedProcess process;
    private final VirtualScheduler scheduler;
    private final SimulatedNetwork network;
    private final NetworkPath path;

    public SimulatedClientPlatform(SimulatedProcess process, SimulatedNetwork network, NetworkPath path) {
        this.process = process;
        this.scheduler = process.scheduler();
        this.network = network;
        this.path = path;
    }

    @Override
    public ClientLoop newLoop() {
        return new SimulatedEventLoop(process, () -> {});
    }

    @Override
    public Future<Void> connect(InetSocketAddress address, int timeoutMs, Transports.Endpoint endpoint) {
        return network.connect(path, address, endpoint);
    }

    /** No such task blocks here, so none needs a thread: addresses are numeric, and exception listeners set a flag. */
    @Override
    public void offload(Runnable task, String threadName) {
        process.after(scheduler.wakeUpNs(), task);
    }

    @Override
    public Thread newSharedThread(Runnable task, String name) {
        return new Coroutine(process, name, task::run);
    }

    @Override
    public void join(Collection<Thread> threads, long timeoutMs) {
        Thread own = Thread.currentThread();
        long endNs = scheduler.nowNs() + VirtualScheduler.ms(timeoutMs);
        Coroutine.await(() -> scheduler.nowNs() >= endNs
                || threads.stream().allMatch(thread -> thread == own || ((Coroutine) thread).isOver()));
    }

    @Override
    public Condition newCondition(ReentrantLock lock) {
        return new CoroutineCondition(scheduler, lock);
    }

    @Override
    public CompletableFuture<Void> newFuture() {
        return new CoroutineFuture();
    }

    @Override
    public RandomGenerator newRandom() {
        return new SplittableRandom(scheduler.random().nextLong());
    }

    @Override
    public long unixTimeMs() {
        return scheduler.nowMs();
    }

    private static final class CoroutineFuture extends CompletableFuture<Void> {
        @Override
        public Void get() throws InterruptedException, ExecutionException {
            awaitDone();
            return super.get();
        }

        @Override
        public Void join() {
            awaitDone();
            return super.join();
        }

        private void awaitDone() {
            if (isDone()) {
                // The wake-up would cut the caller's next delay short.
                return;
            }
            Coroutine own = Coroutine.current();
            whenComplete((_, _) -> own.unpark());
            while (!isDone()) {
                own.park(Long.MAX_VALUE);
            }
        }
    }
}
