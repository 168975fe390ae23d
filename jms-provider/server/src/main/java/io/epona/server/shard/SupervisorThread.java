package io.epona.server.shard;

import io.epona.broker.EponaBroker;
import io.epona.jms.placement.ShardCutter;
import io.epona.jms.placement.ShardSupervisor;
import io.epona.protocol.shard.SupervisedShard;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.config.SupervisorConfigurer;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a broker's {@link ShardSupervisor} until the broker stops, as it also does when its node loses the leadership.
 * Thread-safe.
 */
public final class SupervisorThread implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(SupervisorThread.class);
    private static final long STEP_INTERVAL_MS = 1_000;
    private static final long CLOSE_TIMEOUT_MS = 500;

    private final SupervisedShard local;
    private final ShardSupervisor supervisor;
    private final Semaphore changes = new Semaphore(0);
    private final Thread thread = new Thread(this::run, "epona-shard-supervisor");
    private final Thread cutterThread = new Thread(this::takeCuts, "epona-shard-cutter");
    private final CountDownLatch stopped = new CountDownLatch(1);

    private SupervisorThread(EponaBroker broker, ServerConfiguration configuration) {
        local = broker.supervisedShard();
        supervisor = SupervisorConfigurer.create(configuration, local);
    }

    /** Starts the thread, which is idle while the broker is not a shard. */
    public static SupervisorThread start(EponaBroker broker, ServerConfiguration configuration) {
        SupervisorThread started = new SupervisorThread(broker, configuration);
        started.local.onChange(started::onChange);
        started.thread.setDaemon(true);
        started.thread.start();
        if (started.local.hasSite()) {
            started.cutterThread.setDaemon(true);
            started.cutterThread.start();
        }
        return started;
    }

    private void onChange() {
        if (local.isStopped()) {
            thread.interrupt();
            stopped.countDown();
            cutterThread.interrupt();
        }
        changes.release();
    }

    private void run() {
        try (supervisor) {
            while (!local.isStopped()) {
                step();
                changes.tryAcquire(local.map() == null ? Long.MAX_VALUE : STEP_INTERVAL_MS, TimeUnit.MILLISECONDS);
                changes.drainPermits();
            }
        } catch (InterruptedException _) {
            LOGGER.debug("supervisor has stopped");
        }
    }

    private void step() {
        try {
            supervisor.step();
        } catch (RuntimeException e) {
            LOGGER.error("request failed: thread={}", thread.getName(), e);
            supervisor.close();
        }
    }

    private void takeCuts() {
        try (ShardCutter cutter = supervisor.newCutter()) {
            while (!local.isStopped()) {
                stopped.await(step(cutter), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException _) {
            LOGGER.debug("supervisor has stopped taking cuts");
        }
    }

    private long step(ShardCutter cutter) {
        try {
            return cutter.step();
        } catch (RuntimeException e) {
            LOGGER.error("request failed: thread={}", cutterThread.getName(), e);
            cutter.close();
            return STEP_INTERVAL_MS;
        }
    }

    /**
     * Lets the supervisor disconnect before its broker stops. Blocks briefly: a frozen shard must not delay the
     * shutdown.
     */
    @Override
    public void close() {
        local.stop();
        try {
            thread.join(CLOSE_TIMEOUT_MS);
            cutterThread.join(CLOSE_TIMEOUT_MS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
