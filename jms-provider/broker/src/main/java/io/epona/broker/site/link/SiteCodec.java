package io.epona.broker.site.link;

import io.epona.broker.site.LogChunk;
import io.epona.broker.site.LogOffset;
import io.epona.broker.site.SitePhase;
import io.epona.broker.site.SiteProblem;
import io.epona.broker.site.SiteRequest;
import io.epona.broker.site.SiteResponse;
import io.epona.broker.site.SiteStatus;
import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.SiteEpoch;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteState;
import java.net.ProtocolException;

/** Encodes and decodes the messages of the agents. Each is a block of its own, so that each can get further fields. */
final class SiteCodec {
    private SiteCodec() {}

    static BlockWriter encode(SiteRequest request) {
        return new BlockWriter()
                .block(encode(request.status()))
                .optional(request.fetch().map(SiteCodec::encode));
    }

    static SiteRequest request(BlockReader in) throws ProtocolException {
        return new SiteRequest(status(in.block()), in.optional(SiteCodec::fetch));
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
        return new BlockWriter()
                .block(encode(status.state()))
                .constant(status.phase())
                .block(encode(status.mark()))
                .number(status.markTimeMs())
                .number(status.effectsVersion())
                .number(status.lag().bytes())
                .number(status.lag().ms())
                .number(status.silentMs())
                .block(encode(status.problem()));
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
                problem(in.block()));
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
        return new BlockWriter().number(mark.sequence()).number(mark.runId());
    }

    private static MarkId mark(BlockReader in) throws ProtocolException {
        return new MarkId(in.number(), in.number());
    }

    private static BlockWriter encode(SiteProblem problem) {
        return new BlockWriter().constant(problem.kind()).text(problem.detail());
    }

    private static SiteProblem problem(BlockReader in) throws ProtocolException {
        return new SiteProblem(in.constant(SiteProblem.Kind.class), in.text());
    }

    private static BlockWriter encode(SiteRequest.Fetch fetch) {
        return new BlockWriter()
                .block(encode(fetch.after()))
                .number(fetch.received().runId())
                .number(fetch.received().position());
    }

    private static SiteRequest.Fetch fetch(BlockReader in) throws ProtocolException {
        return new SiteRequest.Fetch(mark(in.block()), new LogOffset(in.number(), in.number()));
    }

    private static BlockWriter encode(LogChunk chunk) {
        return new BlockWriter()
                .block(encode(chunk.start()))
                .number(chunk.end().runId())
                .number(chunk.end().position())
                .number(chunk.seedSequence())
                .bytes(chunk.records())
                .number(chunk.checksum())
                .flag(chunk.hasMore());
    }

    private static LogChunk chunk(BlockReader in) throws ProtocolException {
        return new LogChunk(
                fetch(in.block()),
                new LogOffset(in.number(), in.number()),
                in.number(),
                in.bytes(),
                (int) in.number(),
                in.flag());
    }
}
