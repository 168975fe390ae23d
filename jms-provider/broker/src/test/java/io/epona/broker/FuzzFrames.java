package io.epona.broker;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.AcknowledgeEncoder;
import io.epona.protocol.wire.BranchAgeEncoder;
import io.epona.protocol.wire.BranchEnd;
import io.epona.protocol.wire.BranchStart;
import io.epona.protocol.wire.BranchVerb;
import io.epona.protocol.wire.BrowseEncoder;
import io.epona.protocol.wire.CheckDestinationEncoder;
import io.epona.protocol.wire.CloseConsumerEncoder;
import io.epona.protocol.wire.CloseSessionEncoder;
import io.epona.protocol.wire.CommitEncoder;
import io.epona.protocol.wire.CompleteBranchEncoder;
import io.epona.protocol.wire.ConsumerCreditEncoder;
import io.epona.protocol.wire.CreateTemporaryEncoder;
import io.epona.protocol.wire.DeleteTemporaryEncoder;
import io.epona.protocol.wire.Demand;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.EndBranchEncoder;
import io.epona.protocol.wire.ExpiredEncoder;
import io.epona.protocol.wire.FailDeliveriesEncoder;
import io.epona.protocol.wire.HeldMoreEncoder;
import io.epona.protocol.wire.IsolationGrantedEncoder;
import io.epona.protocol.wire.KeepGroupEncoder;
import io.epona.protocol.wire.ListBranchesEncoder;
import io.epona.protocol.wire.LoadEncoder;
import io.epona.protocol.wire.LookEncoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.OpenConsumerEncoder;
import io.epona.protocol.wire.OpenSessionEncoder;
import io.epona.protocol.wire.RecoverEncoder;
import io.epona.protocol.wire.ReleaseEncoder;
import io.epona.protocol.wire.ReportDemandEncoder;
import io.epona.protocol.wire.ResumeCompleteEncoder;
import io.epona.protocol.wire.SendEncoder;
import io.epona.protocol.wire.StartBranchEncoder;
import io.epona.protocol.wire.StartFetchEncoder;
import io.epona.protocol.wire.SubscriptionScopeEncoder;
import io.epona.protocol.wire.SuspendConsumerEncoder;
import io.epona.protocol.wire.TimeOutDeliveriesEncoder;
import io.epona.protocol.wire.UnsubscribeEncoder;

/** Encodes random frames of a client after the handshake: each well formed, but in an arbitrary order. */
final class FuzzFrames {
    /** Number of sessions that a client opens at the start. */
    private static final int SESSIONS = 2;

    private static final int CONSUMERS = 6;
    private static final int BRANCHES = 4;
    private static final int ROUNDS = 35;

    private final FuzzValues values;
    private final FuzzMessages messages;
    private final FuzzAdminRequests administration;
    private final FuzzShardFrames shards;
    private final NioBuffer buffer = NioBuffer.growable(1024);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private long sequence;
    private int sendCount;
    /** Id of the last delivery. */
    private long lastDelivery;

    private long lastMessage;

    FuzzFrames(FuzzValues values) {
        this.values = values;
        this.messages = new FuzzMessages(values);
        this.administration = new FuzzAdminRequests(values, messages);
        this.shards = new FuzzShardFrames(values);
    }

    /** The client has got a message. */
    void onDelivery(long deliveryId, long messageNumber) {
        lastDelivery = deliveryId;
        lastMessage = messageNumber;
    }

    byte[] openSession(int session) {
        OpenSessionEncoder frame = new OpenSessionEncoder().wrapAndApplyHeader(buffer, 0, header);
        return end(frame.request(values.number(9))
                .session(session)
                .producerId(values.near(100 + session))
                .early((short) (values.random().nextInt(8) == 0 ? 1 : 0))
                .encodedLength());
    }

    byte[] resumeComplete() {
        return end(new ResumeCompleteEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .shortLived((short) values.random().nextInt(2))
                .encodedLength());
    }

    byte[] next() {
        int dice = values.random().nextInt(ROUNDS);
        return dice < 16 ? nextOfMany(dice) : nextOfFew(dice);
    }

    private byte[] nextOfMany(int dice) {
        return switch (dice) {
            case 0, 1, 2, 3, 4, 5 -> send();
            case 6, 7, 8 -> openConsumer();
            case 9, 10, 11 ->
                end(new ConsumerCreditEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .consumer(consumer())
                        .messages(values.number(50))
                        .bytes(values.near(100_000))
                        .overdraft((int) values.number(50))
                        .encodedLength());
            case 12, 13 -> acknowledge();
            default -> commit();
        };
    }

    private byte[] nextOfFew(int dice) {
        return switch (dice) {
            case 16 -> openSession((int) (SESSIONS + values.number(20)));
            case 17 ->
                end(new CloseSessionEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .request(values.number(9))
                        .session(session())
                        .encodedLength());
            case 18 ->
                end(new CloseConsumerEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .request(values.number(9))
                        .consumer(consumer())
                        .deliveredTo(values.near(lastDelivery))
                        .encodedLength());
            case 19 -> recover();
            case 20 ->
                end(new LookEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .request(values.number(9))
                        .consumer(consumer())
                        .endsCredit((short) values.random().nextInt(2))
                        .encodedLength());
            case 21 -> release();
            case 22 ->
                end(new ExpiredEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .consumer(consumer())
                        .deliveryId(values.near(lastDelivery))
                        .encodedLength());
            case 23 -> browse();
            case 24 -> temporary();
            case 25 -> load();
            case 26 -> startBranch();
            case 27 -> endBranch();
            case 28 -> completeBranch();
            case 29, 30 -> administration.next(lastMessage);
            case 31 -> shards.next(globalId());
            case 32 -> values.oneIn(2) ? failDeliveries() : ackTimeout();
            case 33 -> values.oneIn(10) ? subscriptionScope() : checkDestination();
            default -> rest();
        };
    }

    private byte[] rest() {
        return switch (values.random().nextInt(4)) {
            case 0 -> heldMore();
            case 1 -> resumeComplete();
            case 2 ->
                end(new UnsubscribeEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .request(values.number(9))
                        .subscription(values.name("subscription", 3))
                        .encodedLength());
            default ->
                end(new ListBranchesEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .request(values.number(9))
                        .session(session())
                        .all((short) values.random().nextInt(2))
                        .encodedLength());
        };
    }

    private long session() {
        return values.oneIn(60)
                ? values.number(SESSIONS + 1)
                : 1 + values.random().nextInt(SESSIONS);
    }

    private long consumer() {
        return values.number(CONSUMERS);
    }

    private DestinationKind kind() {
        return values.random().nextBoolean() ? DestinationKind.QUEUE : DestinationKind.TOPIC;
    }

    private byte[] end(int encodedLength) {
        byte[] bytes = new byte[Protocol.HEADER_LENGTH + encodedLength];
        buffer.getBytes(0, bytes);
        return bytes;
    }

    private byte[] send() {
        boolean isTransacted = values.oneIn(3);
        byte[] message = messages.next();
        sendCount += isTransacted ? 1 : 0;
        sequence += values.oneIn(10) ? 0 : 1;
        return end(new SendEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .session(session())
                .transacted((short) (isTransacted ? 1 : 0))
                .sequence(values.oneIn(5) ? 0 : values.near(sequence))
                .checksum(MessageChecksum.NONE)
                .putMessage(message, 0, message.length)
                .encodedLength());
    }

    private byte[] openConsumer() {
        DestinationKind kind = kind();
        boolean isResumed = values.oneIn(3);
        OpenConsumerEncoder frame = new OpenConsumerEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .request(values.number(9))
                .session(session())
                .consumer(consumer())
                .destinationKind(kind)
                .nextDeliveryId(values.near(isResumed ? lastDelivery + 1 : 1))
                .shortLived((short) values.random().nextInt(2))
                .closed((short) (values.oneIn(4) ? 1 : 0))
                .recallable((short) values.random().nextInt(2))
                .settledTo(values.near(lastDelivery))
                .heldMore(values.oneIn(20) ? values.number(3) : 0);
        frame.flags()
                .clear()
                .resumed(isResumed)
                .durable(values.random().nextBoolean())
                .shared(values.random().nextBoolean())
                .noLocal(values.oneIn(4));
        int count = isResumed ? values.random().nextInt(3) : 0;
        OpenConsumerEncoder.HeldEncoder held = frame.heldCount(count);
        for (int i = 0; i < count; i++) {
            held.next()
                    .deliveryId(values.near(lastDelivery))
                    .messageNumber(values.near(lastMessage))
                    .rolledBack((short) values.random().nextInt(2));
        }
        frame.destination(kind == DestinationKind.QUEUE ? messages.queue() : values.name("topic.", 3))
                .subscription(kind == DestinationKind.QUEUE ? "" : values.name("subscription", 3))
                .selector(values.oneIn(4) ? "colour = " + values.random().nextInt(4) : values.oneIn(40) ? "'" : "");
        return end(frame.encodedLength());
    }

    private byte[] heldMore() {
        HeldMoreEncoder frame =
                new HeldMoreEncoder().wrapAndApplyHeader(buffer, 0, header).consumer(consumer());
        frame.heldCount(1)
                .next()
                .deliveryId(values.near(lastDelivery))
                .messageNumber(values.near(lastMessage))
                .rolledBack((short) values.random().nextInt(2));
        return end(frame.encodedLength());
    }

    private byte[] acknowledge() {
        AcknowledgeEncoder frame = new AcknowledgeEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .session(session())
                .sequence(values.number(1_000));
        int count = values.random().nextInt(3);
        AcknowledgeEncoder.RangesEncoder ranges = frame.rangesCount(count);
        for (int i = 0; i < count; i++) {
            ranges.next().consumer(consumer()).from(values.number(5)).to(values.near(lastDelivery));
        }
        return end(frame.encodedLength());
    }

    private byte[] commit() {
        sequence++;
        CommitEncoder frame = new CommitEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .session(session())
                .sequence(values.near(sequence))
                .sendCount(values.near(sendCount));
        sendCount = 0;
        int count = values.random().nextInt(3);
        CommitEncoder.RangesEncoder ranges = frame.rangesCount(count);
        for (int i = 0; i < count; i++) {
            ranges.next().consumer(consumer()).from(values.number(5)).to(values.near(lastDelivery));
        }
        return end(frame.encodedLength());
    }

    private byte[] recover() {
        RecoverEncoder frame = new RecoverEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .uncounted((short) 0)
                .request(values.number(9))
                .session(session());
        frame.deliveredCount(1).next().consumer(consumer()).to(values.near(lastDelivery));
        return end(frame.encodedLength());
    }

    private byte[] release() {
        ReleaseEncoder frame =
                new ReleaseEncoder().wrapAndApplyHeader(buffer, 0, header).consumer(consumer());
        frame.rangesCount(1).next().from(values.near(lastDelivery)).to(values.near(lastDelivery));
        return end(frame.encodedLength());
    }

    private byte[] failDeliveries() {
        FailDeliveriesEncoder frame = new FailDeliveriesEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .consumer(consumer())
                .deadLetter((short) values.near(values.random().nextInt(2)))
                .released((short) values.random().nextInt(2))
                .lost((short) values.near(values.random().nextInt(2)));
        frame.rangesCount(1).next().from(values.number(5)).to(values.near(lastDelivery));
        return end(frame.encodedLength());
    }

    private byte[] startFetch() {
        StartFetchEncoder frame = new StartFetchEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .consumer(consumer())
                .firstRation((int) values.near(1))
                .nextDeliveryId(values.near(lastDelivery + 1));
        frame.cachedCount(1).next().messageNumber(values.number(9));
        return end(frame.encodedLength());
    }

    private byte[] ackTimeout() {
        if (values.oneIn(4)) {
            byte[] id = globalId();
            return end(new BranchAgeEncoder()
                    .wrapAndApplyHeader(buffer, 0, header)
                    .session(session())
                    .ageMs(values.near(20))
                    .formatId(1)
                    .putGlobalId(id, 0, id.length)
                    .putQualifier(id, 0, id.length)
                    .encodedLength());
        } else if (values.oneIn(8)) {
            return end(new IsolationGrantedEncoder()
                    .wrapAndApplyHeader(buffer, 0, header)
                    .encodedLength());
        } else if (values.oneIn(4)) {
            return startFetch();
        } else if (values.oneIn(4)) {
            return end(new KeepGroupEncoder()
                    .wrapAndApplyHeader(buffer, 0, header)
                    .consumer(consumer())
                    .groupHash(8L * values.random().nextInt(3))
                    .encodedLength());
        } else if (values.oneIn(3)) {
            return end(new ReportDemandEncoder()
                    .wrapAndApplyHeader(buffer, 0, header)
                    .consumer(consumer())
                    .demand(Demand.values()[values.random().nextInt(Demand.values().length)])
                    .nextDeliveryId(values.near(lastDelivery + 1))
                    .encodedLength());
        } else if (values.oneIn(2)) {
            return end(new SuspendConsumerEncoder()
                    .wrapAndApplyHeader(buffer, 0, header)
                    .consumer(consumer())
                    .recalled((short) values.random().nextInt(2))
                    .working((short) values.random().nextInt(2))
                    .firstUnreceivedId(values.near(lastDelivery))
                    .nextDeliveryId(values.near(lastDelivery))
                    .encodedLength());
        }
        TimeOutDeliveriesEncoder frame = new TimeOutDeliveriesEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .request(values.number(9))
                .consumer(consumer())
                .recalled((short) (lastDelivery & 1));
        frame.rangesCount(1).next().from(values.number(5)).to(values.near(lastDelivery));
        return end(frame.encodedLength());
    }

    /** Only a gateway may send it. */
    private byte[] subscriptionScope() {
        return end(new SubscriptionScopeEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .clientId(values.name("unruly-1000-", 1))
                .encodedLength());
    }

    private byte[] checkDestination() {
        return end(new CheckDestinationEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .request(values.number(9))
                .destinationKind(values.oneIn(3) ? DestinationKind.NONE : kind())
                .sends((short) values.random().nextInt(2))
                .destination(
                        values.oneIn(2)
                                ? messages.queue()
                                : values.name(values.oneIn(4) ? Protocol.TEMPORARY_PREFIX : "topic.", 3))
                .encodedLength());
    }

    private byte[] browse() {
        return end(new BrowseEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .request(values.number(9))
                .session(session())
                .messages((int) values.number(20))
                .priority((short) values.near(9))
                .bytes(values.near(10_000))
                .lastMessage(values.oneIn(2) ? 0 : values.near(lastMessage))
                .afterMessage(values.oneIn(2) ? 0 : values.near(lastMessage))
                .queue(messages.queue())
                .selector("")
                .encodedLength());
    }

    private byte[] temporary() {
        String name = values.name(Protocol.TEMPORARY_PREFIX, 3);
        if (values.oneIn(3)) {
            return end(new DeleteTemporaryEncoder()
                    .wrapAndApplyHeader(buffer, 0, header)
                    .request(values.number(9))
                    .destinationKind(kind())
                    .destination(name)
                    .encodedLength());
        }
        return end(new CreateTemporaryEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .request(values.number(9))
                .destinationKind(kind())
                .destination(name)
                .encodedLength());
    }

    private byte[] load() {
        LoadEncoder frame = new LoadEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .request(values.number(9))
                .source(consumer())
                .session(session())
                .consumer(values.oneIn(4) ? consumer() : 10 + consumer());
        int count = values.random().nextInt(3);
        LoadEncoder.DeliveriesEncoder deliveries = frame.deliveriesCount(count);
        for (int i = 0; i < count; i++) {
            deliveries.next().deliveryId(values.near(lastDelivery));
        }
        return end(frame.encodedLength());
    }

    private byte[] globalId() {
        return values.oneIn(60)
                ? values.bytes(100)
                : new byte[] {(byte) (1 + values.random().nextInt(BRANCHES))};
    }

    private byte[] startBranch() {
        byte[] id = globalId();
        return end(new StartBranchEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .backupGeneration(0)
                .request(values.number(9))
                .session(session())
                .part(values.number(3))
                .start(BranchStart.values()[values.random().nextInt(4)])
                .timeoutMs(values.oneIn(4) ? values.near(20) : 0)
                .firstProducerId(values.number(3))
                .firstPart(values.oneIn(3) ? values.number(3) : 0)
                .formatId(1)
                .putGlobalId(id, 0, id.length)
                .putQualifier(id, 0, id.length)
                .encodedLength());
    }

    private byte[] endBranch() {
        byte[] id = globalId();
        EndBranchEncoder frame = new EndBranchEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .uncounted((short) 0)
                .request(values.number(9))
                .session(session())
                .part(values.number(3))
                .end(BranchEnd.values()[values.random().nextInt(3)])
                .doomed((short) (values.oneIn(20) ? 1 : 0))
                .sendCount(values.near(sendCount))
                .formatId(1);
        sendCount = 0;
        frame.rangesCount(1).next().consumer(consumer()).from(1).to(values.near(lastDelivery));
        return end(frame.putGlobalId(id, 0, id.length)
                .putQualifier(id, 0, id.length)
                .encodedLength());
    }

    private byte[] completeBranch() {
        byte[] id = globalId();
        return end(new CompleteBranchEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .uncounted((short) 0)
                .sendsOnly((short) 0)
                .request(values.number(9))
                .session(session())
                .verb(BranchVerb.values()[values.random().nextInt(7)])
                .shards(values.oneIn(3) ? (int) values.number(3) : 0)
                .parts(values.random().nextInt(2))
                .firstProducerId(values.number(3))
                .firstPart(values.oneIn(3) ? values.number(3) : 0)
                .formatId(1)
                .putGlobalId(id, 0, id.length)
                .putQualifier(id, 0, id.length)
                .encodedLength());
    }
}
