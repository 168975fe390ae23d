package io.epona.broker.site.link;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.SiteEndpoint;
import io.epona.broker.site.ShardStep;
import io.epona.broker.site.shard.ShardOutcome;
import io.epona.broker.site.shard.ShardPort;
import io.epona.broker.site.shard.ShardRounds;
import io.epona.broker.site.shard.ShardedPromotion;
import io.epona.broker.site.shard.ShardedSwitchover;
import io.epona.protocol.shard.ShardCut;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Like {@link SiteAdmin}, for the shards of one site. Results are in the order of the shards. Thread-safe. */
public final class ShardedSiteAdmin {
    private final List<SiteEndpoint> shards;
    private final long timeoutMs;

    private interface Command {
        List<ShardOutcome> run(List<Port> ports, ShardRounds rounds) throws IOException, RequestRejectedException;
    }

    private record Port(SiteEndpoint site, KeptConnection connection) implements ShardPort {
        @Override
        public ShardStep.Result call(ShardStep step, ShardCut cut) throws IOException, RequestRejectedException {
            try {
                return SiteCodec.stepResult(
                        connection.call(FrameType.SHARD_STEP, SiteCodec.encode(step, cut), step.isQuery()));
            } catch (RequestRejectedException e) {
                throw new RequestRejectedException(e.code(), e.getMessage() + " site=" + site);
            }
        }

        @Override
        public String toString() {
            return site.toString();
        }
    }

    public ShardedSiteAdmin(List<SiteEndpoint> shards, Duration timeout) {
        this.shards = List.copyOf(shards);
        this.timeoutMs = timeout.toMillis();
    }

    /** See {@link ShardedSwitchover#run}. */
    public List<RoleChange> switchOver() throws IOException, RequestRejectedException {
        return run((ports, rounds) -> new ShardedSwitchover(ports, rounds).run());
    }

    /** See {@link ShardedPromotion#run}. */
    public List<RoleChange> promote(boolean isAlone) throws IOException, RequestRejectedException {
        return run((ports, rounds) -> new ShardedPromotion(ports, rounds).run(isAlone));
    }

    /** See {@link ShardedPromotion#cancel}. */
    public List<RoleChange> cancel() throws IOException, RequestRejectedException {
        return run((ports, rounds) -> new ShardedPromotion(ports, rounds).cancel());
    }

    private List<RoleChange> run(Command command) throws IOException, RequestRejectedException {
        try (LinkThreads threads = new LinkThreads()) {
            List<Port> ports = shards.stream()
                    .map(site -> new Port(site, new KeptConnection(site, threads, timeoutMs)))
                    .toList();
            ShardRounds rounds = new ShardRounds(
                    task -> threads.start("shard", task), System::nanoTime, LinkThreads::pause, timeoutMs);
            return command.run(ports, rounds).stream()
                    .map(outcome -> new RoleChange(outcome.before(), outcome.after(), outcome.preparedBranches()))
                    .toList();
        }
    }
}
