package io.epona.system.simulation.site;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.site.ShardStep;
import io.epona.broker.site.shard.ShardPort;
import io.epona.broker.site.shard.ShardRounds;
import io.epona.broker.site.shard.ShardedPromotion;
import io.epona.broker.site.shard.ShardedSwitchover;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.ShardCut;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedSite;
import io.epona.system.simulation.world.SimulatedSitePair;
import io.epona.system.simulation.world.VirtualScheduler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Runs the real switchover and promotion of all shards on simulated sites. Its methods run in a coroutine. */
final class ShardCommands {
    static final int NEVER = Integer.MAX_VALUE;

    private static final long CALL_NS = VirtualScheduler.ms(5_000);
    private static final long TIMEOUT_MS = 30_000;

    private final VirtualScheduler scheduler;
    private final List<ShardPort> ports;
    private int remainingSteps;

    /**
     * @param site the index of the site that is to serve
     * @param diesAfter how many changes it makes
     */
    ShardCommands(VirtualScheduler scheduler, List<SimulatedSitePair> pairs, int site, int diesAfter) {
        this.scheduler = scheduler;
        remainingSteps = diesAfter;
        ports = IntStream.range(0, pairs.size())
                .mapToObj(index -> port(pairs.get(index), site, "pair" + index))
                .toList();
    }

    /** A rejection names the port, and must read the same in each trial of a seed. */
    private ShardPort port(SimulatedSitePair pair, int site, String name) {
        return new ShardPort() {
            @Override
            public ShardStep.Result call(ShardStep step, ShardCut cut) throws IOException, RequestRejectedException {
                return ShardCommands.this.call(pair.sites().get(step.isForPrimary() ? 1 - site : site), step, cut);
            }

            @Override
            public String toString() {
                return name;
            }
        };
    }

    ShardedSwitchover switchover() {
        return new ShardedSwitchover(ports, rounds());
    }

    ShardedPromotion promotion() {
        return new ShardedPromotion(ports, rounds());
    }

    private ShardRounds rounds() {
        return new ShardRounds(
                Runnable::run, scheduler::nowNs, ms -> Coroutine.delay(VirtualScheduler.ms(ms)), TIMEOUT_MS);
    }

    private ShardStep.Result call(SimulatedSite site, ShardStep step, ShardCut cut)
            throws IOException, RequestRejectedException {
        remainingSteps -= step.isQuery() ? 0 : 1;
        if (remainingSteps < 0) {
            throw new IOException("command has died");
        }
        List<ShardStep.Result> results = new ArrayList<>();
        List<String> rejections = new ArrayList<>();
        site.command(agent -> results.add(step.runOn(agent, cut)), rejections::add);
        long dueNs = scheduler.nowNs() + CALL_NS;
        Coroutine.await(() -> !results.isEmpty() || !rejections.isEmpty() || scheduler.nowNs() >= dueNs);
        if (!rejections.isEmpty()) {
            throw new RequestRejectedException(ErrorCode.ILLEGAL_STATE, rejections.getFirst());
        } else if (results.isEmpty()) {
            throw new IOException("site does not respond");
        }
        return results.getFirst();
    }
}
