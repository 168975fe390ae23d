package io.epona.system.simulation;

import io.epona.system.simulation.GatewayConnection.Exit;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.production.Login;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/**
 * Pipelines bursts of messages through a gateway, each possibly a transaction, and often leaves without their outcomes.
 */
final class GatewayProducer implements GatewayWorker {
    private final Workload workload;
    private final Random random;
    private final int shard;
    private final boolean isLarge;
    private int remainingBursts;

    private GatewayProducer(Workload workload, int shard, int burstCount, boolean isLarge) {
        this.workload = workload;
        this.random = workload.random;
        this.shard = shard;
        this.remainingBursts = burstCount;
        this.isLarge = isLarge;
    }

    static GatewayProducer ordinary(Workload workload) {
        int shard = workload.scenario.has(Feature.SHARDS) ? workload.random.nextInt(2) : 0;
        return new GatewayProducer(workload, shard, 5 + workload.random.nextInt(20), false);
    }

    /** Several of these together exceed the gateway's buffers. */
    static GatewayProducer ofOneLargeMessage(Workload workload) {
        return new GatewayProducer(workload, workload.placement.shardOf(Target.SINK), 1, true);
    }

    @Override
    public Login login() {
        return Login.PRODUCER;
    }

    @Override
    public int shard() {
        return shard;
    }

    @Override
    public void work(GatewayConnection connection) throws IOException {
        if (isLarge) {
            sendLargeMessage(connection);
        } else {
            sendBursts(connection);
        }
        connection.close(Scenario.oneOf(random, List.of(Exit.values())));
    }

    private void sendLargeMessage(GatewayConnection connection) throws IOException {
        remainingBursts--;
        connection.client().openSender(null);
        connection.send(new SendStyle(Target.SINK, Scenario.MAX_MESSAGE_LENGTH * 3 / 4, true, null, true), shard);
    }

    private void sendBursts(GatewayConnection connection) throws IOException {
        boolean isTransacted = workload.uses(Feature.TRANSACTIONS, 2);
        Target onlyTarget = random.nextInt(3) == 0 ? drawTarget() : null;
        if (onlyTarget != null) {
            // AMQP refuses the link already.
            connection.riskOf(onlyTarget, shard);
        }
        connection.client().openSender(onlyTarget == null ? null : onlyTarget.address());
        do {
            remainingBursts--;
            Coroutine.delay(random.nextLong(VirtualScheduler.ms(random.nextInt(4) == 0 ? 500 : 5)));
            workload.beforeCall();
            sendBurst(connection, onlyTarget, isTransacted);
            if (random.nextBoolean()) {
                connection.awaitResponses();
            }
        } while (!isDone() && random.nextInt(3) > 0);
    }

    /** @param onlyTarget null for any */
    private void sendBurst(GatewayConnection connection, Target onlyTarget, boolean isTransacted) throws IOException {
        if (isTransacted) {
            connection.transaction();
        }
        Target target = drawTarget();
        for (int left = 1 + random.nextInt(6); left > 0; left--) {
            target = random.nextInt(3) > 0 ? target : drawTarget();
            connection.send(
                    SendStyle.draw(workload, onlyTarget == null ? target : onlyTarget, isTransacted, true), shard);
            if (random.nextInt(60) == 0) {
                connection.violateProtocol();
            }
        }
        connection.endTransaction(random.nextInt(8) > 0);
    }

    /** Mostly one that its shard serves. */
    private Target drawTarget() {
        List<Target> all = workload.scenario.targets();
        List<Target> served = all.stream()
                .filter(target -> workload.placement.shardOf(target) == shard)
                .toList();
        return Scenario.oneOf(random, served.isEmpty() || random.nextInt(10) == 0 ? all : served);
    }

    @Override
    public boolean isDone() {
        return remainingBursts <= 0;
    }

    @Override
    public String toString() {
        return (isLarge ? "large producer" : "producer") + " shard=" + shard;
    }
}
