package io.epona.broker.site.link;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.SiteEndpoint;
import io.epona.broker.site.LocalSite;
import io.epona.broker.site.ShardStep;
import io.epona.broker.site.SiteAgent;
import io.epona.broker.site.SiteAgentRunner;
import io.epona.broker.site.SiteRequest;
import io.epona.broker.site.SiteResponse;
import io.epona.broker.site.SiteStatus;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.ShardCut;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;

/**
 * Passes one connection's authorized {@link ShardStep}s to the agent, or on to the primary, and audits them. Confined
 * to its thread.
 */
final class ShardStepHandler implements AutoCloseable {
    private static final long CONNECT_MS = 5_000;

    private final LocalSite site;
    private final SiteCaller caller;
    private final KeptConnection primary;

    ShardStepHandler(LocalSite site, SiteCaller caller, SiteEndpoint partner, LinkThreads threads) {
        this.site = site;
        this.caller = caller;
        this.primary = new KeptConnection(partner, threads, CONNECT_MS);
    }

    ShardStep.Result fromOperator(BlockReader request) throws IOException, RequestRejectedException {
        ShardStep step = request.constant(ShardStep.class);
        ShardCut cut = SiteCodec.cut(request);
        if (step == ShardStep.CHECK_SWITCHOVER) {
            TakeoverChecks.beforeSwitchover(site);
        } else if (step == ShardStep.CHECK_PROMOTION || step == ShardStep.FREEZE) {
            TakeoverChecks.beforePromotion(site);
        }
        return audit(step, step.isForPrimary() ? relay(step, cut) : call(agent -> step.runOn(agent, cut)));
    }

    private ShardStep.Result relay(ShardStep step, ShardCut cut) throws NoAgentException, RequestRejectedException {
        BlockWriter request = SiteCodec.encode(step, cut).block(SiteCodec.encode(call(SiteAgent::status)));
        try {
            return SiteCodec.stepResult(primary.call(FrameType.RELAYED_SHARD_STEP, request, step.isQuery()));
        } catch (IOException e) {
            throw rejection("cannot switch over without the primary, " + e.getMessage());
        }
    }

    ShardStep.Result fromStandby(BlockReader request) throws IOException, RequestRejectedException {
        ShardStep step = request.constant(ShardStep.class);
        ShardCut cut = SiteCodec.cut(request);
        SiteStatus standby = SiteCodec.status(request.block());
        return audit(step, call(agent -> {
            SiteResponse own = agent.onRequest(new SiteRequest(standby, Optional.empty()));
            if (own.refusal().exists()) {
                throw rejection("cannot switch over, " + own.refusal().message());
            } else if (own.status().state().epoch().number()
                    != standby.state().epoch().number()) {
                throw rejection("cannot switch over, the sites' epochs differ");
            }
            return step.runOn(agent, cut);
        }));
    }

    private ShardStep.Result audit(ShardStep step, ShardStep.Result result) {
        if (!step.isQuery()) {
            caller.audit(
                    "site change step",
                    "step",
                    step.name().toLowerCase(Locale.ROOT),
                    "epoch",
                    result.status().state().epoch().number());
        }
        return result;
    }

    private <T> T call(SiteAgentRunner.Call<T> call) throws NoAgentException, RequestRejectedException {
        return site.call(call).orElseThrow(NoAgentException::new);
    }

    private static RequestRejectedException rejection(String reason) {
        return new RequestRejectedException(ErrorCode.ILLEGAL_STATE, reason);
    }

    @Override
    public void close() {
        primary.close();
    }
}
