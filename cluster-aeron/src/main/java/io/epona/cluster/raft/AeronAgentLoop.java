package io.epona.cluster.raft;

import io.epona.cluster.net.AeronUdpSocketSelector;
import io.epona.cluster.net.UdpBatchSender;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

/**
 * Runs Aeron's driver, archive, consensus module and service in turn on one thread, which blocks in a selector when
 * none has work. With a polling thread for each, a commit took three times as long.
 *
 * <p>Some calls of Aeron block until another agent has responded. They are given this as their {@link IdleStrategy},
 * which runs the other agents meanwhile. Confined to the Raft thread, except for {@link #wake}, {@link #abortAfter}
 * and the call of {@link #turnNetwork} by {@link DiskWaitHeartbeats}.
 */
final class AeronAgentLoop implements IdleStrategy {
    /** The driver moves one datagram a stream in each call. Heartbeats must not wait until a flood of them ends. */
    private static final long MAX_DRIVER_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final int MAX_CONSENSUS_CALLS = 64;
    private static final int TURNS_BETWEEN_SELECTS = 4;
    private static final int IDLE_ROUNDS_BEFORE_WAIT = 3;

    final Slot driver = new Slot();
    final Slot archive = new Slot();
    final Slot consensus = new Slot();
    final Slot service = new Slot();

    private final AeronUdpSocketSelector sockets;
    private final NanoClock clock;
    private int busyTurns;
    private int idleRounds;
    private volatile OptionalLong abortAtNs = OptionalLong.empty();

    /** Holds one agent, and does not enter it again while it waits for the others. */
    static final class Slot {
        private IntSupplier agent = () -> 0;
        private boolean isEntered;

        void set(IntSupplier dutyCycle) {
            agent = dutyCycle;
        }

        IntSupplier get() {
            return agent;
        }

        void clear() {
            agent = () -> 0;
        }

        int work() {
            if (isEntered) {
                return 0;
            }
            isEntered = true;
            try {
                return agent.getAsInt();
            } finally {
                isEntered = false;
            }
        }
    }

    AeronAgentLoop(AeronUdpSocketSelector sockets, NanoClock clock) {
        this.clock = clock;
        this.sockets = sockets;
    }

    /**
     * One pass along the way of a batch: into the log, to the followers, to the disk, and to the service once it is
     * committed.
     *
     * @return whether anything has moved
     */
    boolean turn(boolean isLeader) {
        int work = isLeader ? commit() : 0;
        // The network first: the followers then sync while the leader does, and one sync takes all that has arrived.
        work += network();
        int written = archive.work();
        if (written > 0 && isLeader) {
            sockets.await(0);
            work += network();
        }
        boolean hasMoved = work + written + commit() > 0;
        if (hasMoved && ++busyTurns % TURNS_BETWEEN_SELECTS == 0) {
            sockets.await(0);
        }
        return hasMoved;
    }

    /** Sends and receives datagrams, and runs no other agent. */
    void turnNetwork() {
        sockets.await(0);
        network();
    }

    /** Returns 0 once the driver has nothing left to do. */
    private int network() {
        long startNs = clock.nanoTime();
        UdpBatchSender batches = sockets.batches();
        batches.begin();
        try {
            int work;
            do {
                work = driver.work();
                batches.endCycle();
            } while (work > 0 && clock.nanoTime() - startNs < MAX_DRIVER_NS);
            return work;
        } finally {
            batches.flush();
        }
    }

    private int commit() {
        int total = 0;
        int work = 1;
        for (int left = MAX_CONSENSUS_CALLS; work > 0 && left > 0; left--) {
            work = consensus.work() + service.work();
            total += work;
        }
        return total;
    }

    /** Blocks until a datagram arrives, {@link #wake} is called, or the time has passed. */
    void await(long timeoutMs) {
        busyTurns = 0;
        sockets.await(timeoutMs);
    }

    void wake() {
        sockets.wake();
    }

    /** Ends every blocking call that still waits after this time. */
    void abortAfter(long delayNs) {
        abortAtNs = OptionalLong.of(clock.nanoTime() + delayNs);
    }

    @Override
    public void idle(int work) {
        if (work == 0) {
            idle();
        }
    }

    @Override
    public void idle() {
        OptionalLong limit = abortAtNs;
        if (limit.isPresent() && clock.nanoTime() - limit.getAsLong() > 0) {
            throw new AgentTerminationException("node is stopping");
        }
        idleRounds = driver.work() + archive.work() + service.work() > 0 ? 0 : idleRounds + 1;
        sockets.await(idleRounds > IDLE_ROUNDS_BEFORE_WAIT ? 1 : 0);
    }

    @Override
    public void reset() {
        idleRounds = 0;
    }
}
