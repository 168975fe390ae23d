package io.epona.broker.site.link;

import io.epona.broker.site.LogChunk;
import io.epona.broker.site.LogOffset;
import io.epona.broker.site.NodeStop;
import io.epona.broker.site.ShardSiteStatus;
import io.epona.broker.site.ShardStep;
import io.epona.broker.site.SiteConfiguration;
import io.epona.broker.site.SitePhase;
import io.epona.broker.site.SiteProblem;
import io.epona.broker.site.SiteRequest;
import io.epona.broker.site.SiteResponse;
import io.epona.broker.site.SiteStatus;
import io.epona.broker.storage.site.CutState;
import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.SiteEpoch;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteState;
import io.epona.protocol.shard.ShardCut;
import java.net.ProtocolException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Encodes and decodes the messages of the agents. Each is a block of its own, so that each can get further fields. */
final class SiteCodec {
    /**
     * The last kind of problem that all releases with sites know. The first of them rejects a frame with a later kind.
     */
    private static final SiteProblem.Kind LAST_COMMON_PROBLEM = SiteProblem.Kind.PROMOTION_UNFINISHED;

    private SiteCodec() {}

    static BlockWriter encode(SiteRequest request) {
        return new BlockWriter()
                .block(encode(request.status()))
                .optional(request.fetch().map(SiteCodec::encode))
                .number(request.stop().stopping())
                .number(request.stop().reachable())
                .number(request.stop().quorum());
    }

    static SiteRequest request(BlockReader in) throws ProtocolException {
        return new SiteRequest(
                status(in.block()), in.optional(SiteCodec::fetch), new NodeStop(in.number(), in.number(), (int)
                        in.number()));
    }

    static BlockWriter encode(SiteResponse response) {
        return new BlockWriter()
                .block(encode(response.status()))
                .optional(response.chunk().map(SiteCodec::encode))
                .block(encode(response.refusal()));
    }

    static SiteResponse response(BlockReader in) throws ProtocolException {
        return new SiteResponse(status(in.block()), in.optional(SiteCodec::chunk), problem(in.block()));
    }

    static BlockWriter encode(SiteStatus status) {
        // The link's protocol has one phase for both.
        SitePhase phase = status.phase() == SitePhase.DRAINING ? SitePhase.STOPPING : status.phase();
        return new BlockWriter()
                .block(encode(status.state()))
                .constant(phase)
                .block(encode(status.mark()))
                .number(status.markTimeMs())
                .number(status.effectsVersion())
                .number(status.lag().bytes())
                .number(status.lag().ms())
                .number(status.silentMs())
                .block(encode(status.problem()))
                .optional(Optional.of(status.shard())
                        .filter(ShardSiteStatus::exists)
                        .map(SiteCodec::encode))
                .list(List.copyOf(status.configuration().access().entrySet()), SiteCodec::encodeHash)
                .list(List.copyOf(status.configuration().settings().entrySet()), SiteCodec::encodeHash)
                .number(status.logLength());
    }

    static SiteStatus status(BlockReader in) throws ProtocolException {
        return new SiteStatus(
                state(in.block()),
                in.constant(SitePhase.class),
                mark(in.block()),
                in.number(),
                (int) in.number(),
                new SiteStatus.Lag(in.number(), in.number()),
                in.number(),
                problem(in.block()),
                in.optional(SiteCodec::shard).orElse(ShardSiteStatus.NONE),
                new SiteConfiguration(hashes(in), hashes(in)),
                in.number());
    }

    private static BlockWriter encodeHash(Map.Entry<String, Integer> hash) {
        return new BlockWriter().text(hash.getKey()).number(hash.getValue());
    }

    private static Map<String, Integer> hashes(BlockReader in) throws ProtocolException {
        Map<String, Integer> hashes = new HashMap<>();
        in.list(hash -> Map.of(hash.text(), (int) hash.number())).forEach(hashes::putAll);
        return hashes;
    }

    private static BlockWriter encode(ShardSiteStatus shard) {
        return new BlockWriter()
                .number(shard.number())
                .number(shard.shards())
                .block(encode(shard.stored()))
                .text(shard.cut().toString())
                .text(shard.seal().toString())
                .constant(shard.change())
                .number(shard.sealAgeMs())
                .number(shard.exposureAgeMs());
    }

    private static ShardSiteStatus shard(BlockReader in) throws ProtocolException {
        return new ShardSiteStatus(
                (int) in.number(),
                (int) in.number(),
                mark(in.block()),
                cut(in),
                cut(in),
                in.constant(CutState.Change.class),
                in.number(),
                in.number());
    }

    static ShardCut cut(BlockReader in) throws ProtocolException {
        try {
            return ShardCut.parse(in.text());
        } catch (IllegalArgumentException _) {
            throw new ProtocolException("frame has a malformed cut");
        }
    }

    static BlockWriter encode(ShardStep step, ShardCut cut) {
        return new BlockWriter().constant(step).text(cut.toString());
    }

    static BlockWriter encode(ShardStep.Result result) {
        return new BlockWriter()
                .block(encode(result.status()))
                .list(result.preparedBranches(), xid -> new BlockWriter().text(xid));
    }

    static ShardStep.Result stepResult(BlockReader in) throws ProtocolException {
        return new ShardStep.Result(status(in.block()), in.list(BlockReader::text));
    }

    static BlockWriter encode(RoleChange change) {
        return new BlockWriter()
                .block(encode(change.before()))
                .block(encode(change.after()))
                .list(change.preparedBranches(), xid -> new BlockWriter().text(xid));
    }

    static RoleChange roleChange(BlockReader in) throws ProtocolException {
        return new RoleChange(status(in.block()), status(in.block()), in.list(BlockReader::text));
    }

    private static BlockWriter encode(SiteState state) {
        return new BlockWriter()
                .number(state.deploymentId())
                .number(state.siteId())
                .constant(state.role())
                .block(encode(state.epoch()))
                .number(state.restorableSequence());
    }

    private static SiteState state(BlockReader in) throws ProtocolException {
        return new SiteState(in.number(), in.number(), in.constant(SiteRole.class), epoch(in.block()), in.number());
    }

    private static BlockWriter encode(SiteEpoch epoch) {
        return new BlockWriter()
                .number(epoch.number())
                .number(epoch.primarySiteId())
                .number(epoch.startedMs())
                .number(epoch.forced().timeMs())
                .block(encode(epoch.forced().mark()));
    }

    private static SiteEpoch epoch(BlockReader in) throws ProtocolException {
        return new SiteEpoch(
                in.number(), in.number(), in.number(), new SiteEpoch.ForcedPromotion(in.number(), mark(in.block())));
    }

    private static BlockWriter encode(MarkId mark) {
        return new BlockWriter().number(mark.sequence()).number(mark.incarnation());
    }

    private static MarkId mark(BlockReader in) throws ProtocolException {
        return new MarkId(in.number(), in.number());
    }

    /**
     * Encodes a problem. In the link's protocol, a kind after {@link #LAST_COMMON_PROBLEM} is preceded by a substitute
     * with the same message, for a site that does not know it.
     */
    private static BlockWriter encode(SiteProblem problem) {
        BlockWriter out = new BlockWriter();
        if (problem.kind().compareTo(LAST_COMMON_PROBLEM) > 0) {
            out.constant(SiteProblem.Kind.NO_STANDBY).text(problem.message());
        }
        return out.constant(problem.kind()).text(problem.detail());
    }

    private static SiteProblem problem(BlockReader in) throws ProtocolException {
        SiteProblem common = new SiteProblem(in.constant(SiteProblem.Kind.class), in.text());
        SiteProblem.Kind[] kinds = SiteProblem.Kind.values();
        long later = in.number();
        return later > 0 && later < kinds.length ? new SiteProblem(kinds[(int) later], in.text()) : common;
    }

    private static BlockWriter encode(SiteRequest.Fetch fetch) {
        return new BlockWriter()
                .block(encode(fetch.after()))
                .number(fetch.received().incarnation())
                .number(fetch.received().position());
    }

    private static SiteRequest.Fetch fetch(BlockReader in) throws ProtocolException {
        return new SiteRequest.Fetch(mark(in.block()), new LogOffset(in.number(), in.number()));
    }

    private static BlockWriter encode(LogChunk chunk) {
        return new BlockWriter()
                .block(encode(chunk.start()))
                .number(chunk.end().incarnation())
                .number(chunk.end().position())
                .number(chunk.bootstrapSequence())
                .bytes(chunk.records())
                .number(chunk.checksum())
                .flag(chunk.hasMore());
    }

    private static LogChunk chunk(BlockReader in) throws ProtocolException {
        return new LogChunk(
                fetch(in.block()),
                new LogOffset(in.number(), in.number()),
                in.number(),
                in.slice(),
                (int) in.number(),
                in.flag());
    }
}
