package io.epona.broker;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.Protocol;
import io.epona.protocol.shard.ShardCut;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.shard.TransferFragment;
import io.epona.protocol.wire.BacklogTransferEncoder;
import io.epona.protocol.wire.CreateSubscriptionEncoder;
import io.epona.protocol.wire.CutStep;
import io.epona.protocol.wire.CutTokenEncoder;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.HandoverScope;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.PutBacklogEncoder;
import io.epona.protocol.wire.ReconcileShardEncoder;
import io.epona.protocol.wire.ResolutionStep;
import io.epona.protocol.wire.ResolveBranchEncoder;
import io.epona.protocol.wire.ResolveHoldEncoder;
import io.epona.protocol.wire.SetShardMapEncoder;
import io.epona.protocol.wire.SetShardTaskEncoder;
import io.epona.protocol.wire.ShardMapAppliedEncoder;
import io.epona.protocol.wire.ShardMapChangedEncoder;
import io.epona.protocol.wire.ShardsPromotedEncoder;
import io.epona.protocol.wire.ShareUseEncoder;
import io.epona.protocol.wire.TakeBacklogEncoder;
import io.epona.protocol.wire.TakeCutEncoder;
import io.epona.protocol.wire.TransferOutcome;
import java.util.List;

/**
 * Encodes random frames of shards. They make the broker shard 0 of two, and move the destinations that fuzzing clients
 * use.
 */
final class FuzzShardFrames {
    private static final long MAP_ID = 7;
    private static final int VERSIONS = 6;
    private static final List<String> RULES = List.of("queue://queue1", "queue://queue2", "topic://topic.*");
    private static final List<String> TASKS =
            List.of("", "drain 0", "drain 1", "drain 2", "cancel 2 1 ordered queue://queue1", "cancel 3 1 ordered q");

    private final FuzzValues values;
    private final NioBuffer buffer = NioBuffer.growable(1024);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    FuzzShardFrames(FuzzValues values) {
        this.values = values;
    }

    /** @param branchId the global id and qualifier of a branch that may exist */
    byte[] next(byte[] branchId) {
        byte[] frame = new byte[Protocol.HEADER_LENGTH + encode(branchId)];
        buffer.getBytes(0, frame);
        return frame;
    }

    private int encode(byte[] branchId) {
        return switch (values.random().nextInt(22)) {
            // Only a broker may send this one.
            case 0 ->
                new ShardMapChangedEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .shard(shard())
                        .text(map())
                        .encodedLength();
            case 1, 2 ->
                new ShardMapAppliedEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .mapVersion(values.number(VERSIONS))
                        .encodedLength();
            case 3, 4 -> createSubscription();
            case 5, 6, 7 -> resolveBranch(branchId);
            case 8 ->
                new ReconcileShardEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .request(values.number(9))
                        .shard(shard())
                        .end((short) values.near(0))
                        .text(map())
                        .encodedLength();
            case 9, 10 -> takeBacklog();
            case 11, 12 -> putBacklog();
            case 18, 21 -> values.oneIn(2) ? shareUse() : resolveHold();
            case 19 ->
                new CutTokenEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .token(values.number(9))
                        .encodedLength();
            case 20 ->
                new ShardsPromotedEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .promotion("")
                        .encodedLength();
            case 14 ->
                new TakeCutEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .request(values.number(9))
                        .step(CutStep.BEGIN)
                        .cut(ShardCut.NONE.toString())
                        .encodedLength();
            case 13 ->
                new SetShardTaskEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .request(values.number(9))
                        .mapVersion(values.number(VERSIONS))
                        .text(TASKS.get(values.random().nextInt(TASKS.size())))
                        .encodedLength();
            default ->
                new SetShardMapEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .request(values.number(9))
                        .shard(shard())
                        .text(map())
                        .encodedLength();
        };
    }

    private int resolveHold() {
        byte[] keys = new byte[values.random().nextInt(40)];
        values.random().nextBytes(keys);
        return new ResolveHoldEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .to(shard())
                .from((short) values.near(1))
                .mapVersion(values.number(VERSIONS))
                .generation(values.number(9))
                .sessions(values.number(9))
                .putKeys(keys, 0, keys.length)
                .encodedLength();
    }

    private int shareUse() {
        return new ShareUseEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .to(shard())
                .kind(DestinationKind.values()[values.random().nextInt(DestinationKind.values().length)])
                .sentBytes(values.random().nextLong())
                .name(values.name("topic.", 3))
                .creator(values.oneIn(2) ? "" : values.name("user", 2))
                .encodedLength();
    }

    private short shard() {
        return (short) values.near(0);
    }

    /**
     * Shard 1 always has slots, so the broker cannot join as that shard, which would leave it without the well-behaved
     * client's queue.
     */
    private String map() {
        ShardRule rule = ShardRule.onFirstShard(RULES.get(values.random().nextInt(RULES.size())))
                .moveTo(ShardSets.of(values.oneIn(2) ? List.of(1) : List.of(0, 1)), values.oneIn(2));
        for (int steps = values.random().nextInt(4); steps > 0; steps--) {
            rule = rule.advance();
        }
        String text = ShardMap.first(MAP_ID, "epona://127.0.0.1:1")
                .withShard("epona://127.0.0.1:2")
                .with(rule)
                .toString();
        String versioned = values.near(MAP_ID) + " " + values.number(VERSIONS) + text.substring(text.indexOf('\n'));
        return values.oneIn(10)
                ? versioned.substring(0, values.random().nextInt(versioned.indexOf("shard 1")))
                : versioned;
    }

    private int createSubscription() {
        return new CreateSubscriptionEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .request(values.number(9))
                .shared((short) values.random().nextInt(2))
                .noLocal((short) values.random().nextInt(2))
                .clientId(values.oneIn(2) ? "" : values.name("unruly-1000-", 1))
                .subscription(values.name("subscription", 3))
                .topic(values.name(values.oneIn(10) ? Protocol.TEMPORARY_PREFIX : "topic.", 3))
                .selector(values.oneIn(4) ? "colour = 1" : values.oneIn(20) ? "'" : "")
                .encodedLength();
    }

    /** Names no target as ready, since a transfer that nobody settles would lock the well-behaved client's messages. */
    private int takeBacklog() {
        return new TakeBacklogEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .request(values.number(9))
                .scope(HandoverScope.values()[values.random().nextInt(HandoverScope.values().length)])
                .targets(0)
                .mapVersion(values.number(VERSIONS))
                .lastMessage(values.random().nextLong())
                .transfer(values.number(3))
                .outcome(TransferOutcome.values()[values.random().nextInt(TransferOutcome.values().length)])
                .received((int) values.number(3))
                .reason("")
                .encodedLength();
    }

    /** The transfer has a valid header and checksum, so that its random fields are decoded. */
    private int putBacklog() {
        byte[] content = new byte[Protocol.HEADER_LENGTH + values.random().nextInt(40)];
        for (int i = 0; i < content.length; i++) {
            content[i] = (byte) (values.oneIn(3) ? values.number(4) : 0);
        }
        NioBuffer transfer = new NioBuffer();
        transfer.wrap(content);
        new BacklogTransferEncoder().wrapAndApplyHeader(transfer, 0, header);
        PutBacklogEncoder frame = new PutBacklogEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .request(values.number(9))
                .expected(values.random().nextInt(1_000) - 1);
        new TransferFragment(
                        values.number(1_000),
                        values.number(VERSIONS),
                        (short) values.near(1),
                        shard(),
                        (int) values.near(content.length),
                        MessageChecksum.of(content, 0, content.length),
                        (int) values.near(0),
                        content)
                .encode(frame.fragment());
        return frame.putContent(content, 0, content.length).encodedLength();
    }

    private int resolveBranch(byte[] id) {
        return new ResolveBranchEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .step(ResolutionStep.values()[values.random().nextInt(ResolutionStep.values().length)])
                .to(shard())
                .from((int) values.number(3))
                .formatId(1)
                .putGlobalId(id, 0, id.length)
                .putQualifier(id, 0, id.length)
                .encodedLength();
    }
}
