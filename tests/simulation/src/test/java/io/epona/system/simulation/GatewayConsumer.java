package io.epona.system.simulation;

import io.epona.system.simulation.GatewayConnection.Exit;
import io.epona.system.simulation.GatewaySubscription.Received;
import io.epona.system.simulation.gateway.ProtocolClient.AckMode;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.production.Login;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Consumes one source through a gateway, in batches. It leaves often, in any way and with messages prefetched, and
 * acknowledges some of them after it has come back. It is done when the faults have ended and no message has come for a
 * while.
 */
final class GatewayConsumer implements GatewayWorker {
    private static final long RECEIVE_TIMEOUT_NS = VirtualScheduler.ms(2_500);
    private static final long SHORT_STALL_NS = VirtualScheduler.ms(1_000);
    /** Longer than a gateway waits for a client whose memory others need. */
    private static final long LONG_STALL_NS = VirtualScheduler.ms(25_000);

    private final Workload workload;
    private final Random random;
    private final Source source;
    private final boolean isTransacted;
    private final boolean isForwarding;
    private final int prefetch;
    private final int maxMessagesPerSubscription;
    private final long maxProcessingNs;
    private final List<GatewayConnection> earlierConnections = new ArrayList<>();
    /** The latest; null before the first. */
    private GatewaySubscription subscription;

    private long activeNs;
    private boolean mayStallLong;
    private boolean mayHang;
    private boolean isDone;

    GatewayConsumer(Workload workload, Source source) {
        this.workload = workload;
        this.random = workload.random;
        this.source = source;
        isTransacted = workload.uses(Feature.TRANSACTIONS, 3);
        isForwarding = workload.uses(Feature.FORWARDING, 2)
                && workload.placement.shardOf(Target.SINK) == shard()
                && !workload.placement.movesWhole(source);
        prefetch = Scenario.oneOf(random, List.of(1, 5, 1_000, 1_000));
        maxMessagesPerSubscription = source == Source.JOBS ? 4 : Scenario.oneOf(random, List.of(5, 30));
        maxProcessingNs = VirtualScheduler.ms(Scenario.oneOf(random, List.of(0, 2, 50)));
        mayStallLong = random.nextInt(8) == 0;
        mayHang = workload.scenario.hasAckTimeout(source);
    }

    @Override
    public Login login() {
        return isForwarding ? Login.APPLICATION : Login.CONSUMER;
    }

    @Override
    public int shard() {
        return workload.placement.shardOf(source);
    }

    @Override
    public void work(GatewayConnection connection) throws IOException {
        earlierConnections.add(connection);
        if (workload.placement.movesWhole(source)) {
            connection.expectMove();
        }
        if (isForwarding) {
            connection.client().openSender(null);
        }
        // Automatic acknowledgement loses messages unless the client reads to the end.
        boolean mayBeAutomatic = workload.scenario.isHealthy() && !isTransacted && source != Source.JOBS;
        if (mayBeAutomatic && !isForwarding && random.nextInt(4) < 2) {
            consume(connection, AckMode.AUTO);
            connection.close(Exit.ORDERLY);
            subscription.receiveRest();
            return;
        }
        consume(connection, drawAckMode());
        while (!isDone && random.nextInt(4) == 0) {
            subscription.close();
            consume(connection, drawAckMode());
        }
        connection.close(workload.isDraining() ? Exit.ORDERLY : Scenario.oneOf(random, List.of(Exit.values())));
    }

    private AckMode drawAckMode() {
        return random.nextBoolean() ? AckMode.CUMULATIVE : AckMode.INDIVIDUAL;
    }

    private void consume(GatewayConnection connection, AckMode mode) throws IOException {
        GatewaySubscription previous = subscription;
        boolean isExclusive = previous == null && source != Source.COMPETED && source != Source.JOBS;
        subscription = new GatewaySubscription(workload, connection, source, mode, isTransacted, isExclusive);
        subscription.open(prefetch);
        activeNs = workload.scheduler.nowNs();
        int untilClose = 1 + random.nextInt(maxMessagesPerSubscription);
        while (untilClose > 0 || workload.isDraining()) {
            Received next = subscription.receive(RECEIVE_TIMEOUT_NS);
            if (next == null) {
                subscription.settle(true);
                if (isDrained(connection)) {
                    isDone = true;
                    return;
                }
            } else if (!process(connection, next, previous)) {
                return;
            }
            previous = next == null ? previous : null;
            untilClose -= next == null ? 0 : 1;
        }
        if (random.nextInt(3) > 0) {
            subscription.settle(true);
        }
    }

    /** An earlier connection that the gateway has not finished with may yet return messages. */
    private boolean isDrained(GatewayConnection current) throws IOException {
        current.awaitResponses();
        earlierConnections.removeIf(each -> each == current || each.isReleased());
        if (!earlierConnections.isEmpty()) {
            activeNs = workload.scheduler.nowNs();
        }
        earlierConnections.add(current);
        return workload.isDrained(activeNs);
    }

    /**
     * Returns false if the worker leaves without settling the message.
     *
     * @param previous null unless this is the subscription's first message
     */
    private boolean process(GatewayConnection connection, Received message, GatewaySubscription previous)
            throws IOException {
        boolean mayFail = !workload.isDraining();
        if (mayFail && previous != null && subscription.acknowledgeLate(previous) && random.nextBoolean()) {
            return false;
        }
        takeTime(connection, mayFail);
        if (source == Source.JOBS && workload.jobs.isPoison(message.id())) {
            return failJob(message);
        }
        if (mayFail && isForwarding && random.nextBoolean()) {
            Target target = workload.uses(Feature.PERMISSIONS, 10) ? Target.DENIED : Target.SINK;
            connection.send(SendStyle.draw(workload, target, isTransacted, true), shard());
        }
        if (mayFail && !subscription.isAutomatic() && random.nextInt(80) == 0) {
            connection.violateProtocol();
        }
        if (mayFail && workload.uses(Feature.REQUEUING, 12)) {
            subscription.settle(false);
        } else if (source == Source.JOBS
                || subscription.unsettledCount() >= Math.min(prefetch, 1 + random.nextInt(6))) {
            subscription.settle(true);
        }
        if (random.nextInt(8) == 0) {
            connection.awaitResponses();
        }
        return true;
    }

    private void takeTime(GatewayConnection connection, boolean mayStall) {
        if (mayStall && mayHang && !subscription.isAutomatic() && random.nextInt(6) == 0) {
            mayHang = false;
            connection.hang();
        } else if (mayStall && random.nextInt(30) == 0) {
            connection.stall(mayStallLong ? LONG_STALL_NS : random.nextLong(SHORT_STALL_NS), mayStallLong);
            mayStallLong = false;
        } else if (maxProcessingNs > 0) {
            Coroutine.delay(random.nextLong(maxProcessingNs));
        }
        activeNs = workload.scheduler.nowNs();
    }

    /** It reports the failure, or just leaves, as a worker does that closes in its {@code finally} block. */
    private boolean failJob(Received message) {
        workload.jobs.onFailed(message.id());
        boolean isReported = !workload.isDraining() && random.nextInt(3) == 0;
        if (isReported) {
            subscription.settle(false);
        }
        return isReported;
    }

    @Override
    public boolean isDone() {
        return isDone;
    }

    @Override
    public String toString() {
        return "consumer " + source + " prefetch=" + prefetch + (isTransacted ? " transacted" : "");
    }
}
