package io.epona.broker.site.link;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.site.LocalSite;
import io.epona.broker.site.LogChunk;
import io.epona.broker.site.ShippedRecords;
import io.epona.broker.site.SiteRequest;
import io.epona.broker.site.SiteResponse;
import java.io.IOException;
import java.net.ProtocolException;

/** Serves the requests of one authenticated connection. Confined to its thread. */
final class SiteSession {
    private final LinkSocket socket;
    private final SiteCaller caller;
    private final LocalSite site;
    private final RoleCommands commands;
    private final SiteCluster cluster;
    private final ShardStepHandler shardSteps;
    private final RoundBudget budget = new RoundBudget();

    /** Reused for each chunk, because garbage collections would pause the primary's clients. */
    private final ShippedRecords buffer = new ShippedRecords();

    SiteSession(LinkSocket socket, SiteCaller caller, LocalSite site, RoleCommands commands, SiteCluster cluster) {
        this.socket = socket;
        this.caller = caller;
        this.site = site;
        this.commands = commands;
        this.cluster = cluster;
        this.shardSteps = commands.newShardSteps(caller);
    }

    void run() throws IOException, RequestRejectedException {
        try (shardSteps) {
            serve();
        }
    }

    private void serve() throws IOException, RequestRejectedException {
        while (!socket.isClosed()) {
            LinkFrame request = LinkFrame.read(socket, LinkFrame.MAX_REQUEST_LENGTH);
            authorize(request.type());
            try {
                LinkFrame.write(socket, FrameType.OK, respond(request.type(), request.body()));
            } catch (NoAgentException _) {
                LinkFrame.write(socket, FrameType.NO_AGENT, new BlockWriter());
            }
        }
    }

    private void authorize(FrameType type) throws RequestRejectedException {
        switch (type) {
            case STATUS, CLUSTER, MEMBERSHIP -> caller.requireMonitor();
            case REPLICATE, HAND_OVER, RELAYED_SHARD_STEP -> caller.requirePartner();
            default -> caller.requireAdministrator();
        }
    }

    private BlockWriter respond(FrameType type, BlockReader request) throws IOException, RequestRejectedException {
        return switch (type) {
            case STATUS -> SiteCodec.encode(commands.status());
            case CLUSTER -> RowCodec.encode(cluster.members());
            case MEMBERSHIP -> RowCodec.encode(cluster.membership().stream().toList());
            case CHANGE_MEMBERS -> {
                cluster.changeMembers(request.number(), request.text(), caller::audit);
                yield new BlockWriter();
            }
            case REPLICATE -> SiteCodec.encode(replicate(SiteCodec.request(request)));
            case SWITCH_OVER -> SiteCodec.encode(commands.switchOver(caller, Deadline.in(request.number())));
            case HAND_OVER -> SiteCodec.encode(commands.handOver(caller, SiteCodec.status(request.block())));
            case PROMOTE -> SiteCodec.encode(commands.promote(caller, Deadline.in(request.number())));
            case SHARD_STEP -> SiteCodec.encode(shardSteps.fromOperator(request));
            case RELAYED_SHARD_STEP -> SiteCodec.encode(shardSteps.fromStandby(request));
            case RESEED -> SiteCodec.encode(commands.reseed(caller));
            default -> throw new ProtocolException("site does not know this request, and may need an upgrade");
        };
    }

    /** Sends all responses but the last, which it returns. */
    private SiteResponse replicate(SiteRequest request) throws IOException {
        budget.onRequest(System.nanoTime());
        SiteResponse response =
                site.query(agent -> agent.onRequest(request, buffer)).orElseThrow(NoAgentException::new);
        while (response.chunk().isPresent()) {
            LogChunk chunk = response.chunk().get();
            if (!budget.spend(chunk.length(), System.nanoTime()) || !chunk.hasMore()) {
                break;
            }
            LinkFrame.write(socket, FrameType.PARTIAL, SiteCodec.encode(response));
            response = site.query(agent -> agent.nextResponse(chunk, buffer)).orElseThrow(NoAgentException::new);
        }
        return response;
    }
}
