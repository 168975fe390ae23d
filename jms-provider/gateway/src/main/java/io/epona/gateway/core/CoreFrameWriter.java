package io.epona.gateway.core;

import io.epona.gateway.message.Address;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.Protocol;
import io.epona.protocol.transport.FrameLink;
import io.epona.protocol.transport.GatewayClient;
import io.epona.protocol.transport.OutgoingFrameBuffer;
import io.epona.protocol.wire.AcknowledgeEncoder;
import io.epona.protocol.wire.AuthenticateEncoder;
import io.epona.protocol.wire.BrowseEncoder;
import io.epona.protocol.wire.CheckDestinationEncoder;
import io.epona.protocol.wire.ClientGoneEncoder;
import io.epona.protocol.wire.CloseConsumerEncoder;
import io.epona.protocol.wire.CloseSessionEncoder;
import io.epona.protocol.wire.CommitEncoder;
import io.epona.protocol.wire.ConsumerCreditEncoder;
import io.epona.protocol.wire.CreateTemporaryEncoder;
import io.epona.protocol.wire.DeleteTemporaryEncoder;
import io.epona.protocol.wire.DisconnectEncoder;
import io.epona.protocol.wire.ExpiredEncoder;
import io.epona.protocol.wire.FailDeliveriesEncoder;
import io.epona.protocol.wire.HelloEncoder;
import io.epona.protocol.wire.InspectEncoder;
import io.epona.protocol.wire.LoadEncoder;
import io.epona.protocol.wire.LookEncoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.OpenConsumerEncoder;
import io.epona.protocol.wire.OpenSessionEncoder;
import io.epona.protocol.wire.ProofEncoder;
import io.epona.protocol.wire.RecoverEncoder;
import io.epona.protocol.wire.ReleaseEncoder;
import io.epona.protocol.wire.SendBatchEncoder;
import io.epona.protocol.wire.SendEncoder;
import io.epona.protocol.wire.SubscriptionScopeEncoder;
import io.epona.protocol.wire.UnsubscribeEncoder;
import java.util.List;
import java.util.UUID;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes the frames for the core, and buffers them until the next flush. Consecutive settlements share a frame, and so
 * do consecutive sends.
 */
final class CoreFrameWriter {
    /** The session of all consumers and browsers. */
    static final int CONSUMER_SESSION = GatewayClient.CONSUMER_SESSION;

    /** Covers the header, block and length fields of every frame. */
    private static final int FIXED_LENGTH = 128;

    private static final int RANGE_LENGTH = 20;
    private static final int MAX_RANGES = 2_048;
    /** The core lowers this to its own maximum. */
    private static final int HEARTBEAT_MS = 600_000;

    private final OutgoingFrameBuffer frames = new OutgoingFrameBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final Runnable onWritten;

    // The settlements that are not encoded yet. They precede any other frame.
    private final DeliveryRanges ranges = new DeliveryRanges();
    private int settledConsumer;
    private Settlement settlement;
    private long acknowledgementSequence;

    // The last Send frame, to which the next message of its session may be appended.
    private int batchSession;
    private long batchFrame;

    /** @param onWritten runs whenever there is something to flush */
    CoreFrameWriter(Runnable onWritten) {
        this.onWritten = onWritten;
    }

    void flushTo(FrameLink link) {
        writeSettlements();
        frames.writeTo(link);
    }

    void discard() {
        ranges.clear();
        frames.clear();
    }

    long length() {
        return frames.length();
    }

    private MutableDirectBuffer begin(int variableLength, String... texts) {
        writeSettlements();
        int length = FIXED_LENGTH + variableLength;
        for (String text : texts) {
            length += 3 * text.length();
        }
        return frames.begin(length);
    }

    private void end(int bodyLength) {
        frames.end(Protocol.HEADER_LENGTH + bodyLength);
        onWritten.run();
    }

    private static short flag(boolean isSet) {
        return (short) (isSet ? 1 : 0);
    }

    void authenticate(String clientFirst) {
        end(new AuthenticateEncoder()
                .wrapAndApplyHeader(begin(0, clientFirst), frames.offset(), header)
                .magic(Protocol.MAGIC)
                .protocolVersion(Protocol.VERSION)
                .clientFirst(clientFirst)
                .encodedLength());
    }

    void proof(String clientFinal) {
        end(new ProofEncoder()
                .wrapAndApplyHeader(begin(0, clientFinal), frames.offset(), header)
                .clientFinal(clientFinal)
                .encodedLength());
    }

    void hello(UUID id, String clientId, String name) {
        end(new HelloEncoder()
                .wrapAndApplyHeader(begin(0, clientId, name), frames.offset(), header)
                .magic(Protocol.MAGIC)
                .protocolVersion(Protocol.VERSION)
                .resumed(flag(false))
                .connectionIdHigh(id.getMostSignificantBits())
                .connectionIdLow(id.getLeastSignificantBits())
                .heartbeatMs(HEARTBEAT_MS)
                .routes(flag(false))
                .shard((short) 0)
                .shardMapId(0)
                .shardMapVersion(0)
                .clientId(clientId)
                .product(name)
                .encodedLength());
    }

    void clientGone() {
        end(new ClientGoneEncoder()
                .wrapAndApplyHeader(begin(0), frames.offset(), header)
                .encodedLength());
    }

    void disconnect() {
        end(new DisconnectEncoder()
                .wrapAndApplyHeader(begin(0), frames.offset(), header)
                .code(0)
                .reason("")
                .encodedLength());
    }

    void openSession(int request, int session, long producerId) {
        end(new OpenSessionEncoder()
                .wrapAndApplyHeader(begin(0), frames.offset(), header)
                .request(request)
                .session(session)
                .producerId(producerId)
                .sendTimeoutMs(OpenSessionEncoder.sendTimeoutMsNullValue())
                .early((short) 0)
                .lastSequenceBeforeRestart(0)
                .encodedLength());
    }

    void closeSession(int request, int session) {
        end(new CloseSessionEncoder()
                .wrapAndApplyHeader(begin(0), frames.offset(), header)
                .request(request)
                .session(session)
                .encodedLength());
    }

    /** A session's sends are all transacted or all not, and their sequences are consecutive between other frames. */
    void send(int session, boolean isTransacted, long sequence, DirectBuffer message) {
        writeSettlements();
        int length = message.capacity();
        if (session != batchSession
                || !frames.appendToBatch(
                        batchFrame, SendBatchEncoder.TEMPLATE_ID, MessageChecksum.NONE, message, 0, length)) {
            end(new SendEncoder()
                    .wrapAndApplyHeader(begin(length), frames.offset(), header)
                    .session(session)
                    .transacted(flag(isTransacted))
                    .sequence(sequence)
                    .checksum(MessageChecksum.NONE)
                    .putMessage(message, 0, length)
                    .encodedLength());
            batchSession = session;
            batchFrame = frames.lastFrame();
        }
    }

    /** Commits the session's sends, and acknowledges all deliveries of the given consumers. */
    void commit(int session, long sequence, long sendCount, List<LoadedConsumer> consumers) {
        CommitEncoder frame = new CommitEncoder()
                .wrapAndApplyHeader(begin(RANGE_LENGTH * consumers.size()), frames.offset(), header)
                .session(session)
                .sequence(sequence)
                .sendCount(sendCount);
        CommitEncoder.RangesEncoder group = frame.rangesCount(consumers.size());
        consumers.forEach(each -> group.next().consumer(each.number()).from(1).to(each.count()));
        end(frame.encodedLength());
    }

    void recover(int request, int session, List<LoadedConsumer> consumers, boolean isUncounted) {
        RecoverEncoder frame = new RecoverEncoder()
                .wrapAndApplyHeader(begin(RANGE_LENGTH * consumers.size()), frames.offset(), header)
                .request(request)
                .session(session)
                .uncounted(flag(isUncounted));
        RecoverEncoder.DeliveredEncoder group = frame.deliveredCount(consumers.size());
        consumers.forEach(each -> group.next().consumer(each.number()).to(each.count()));
        end(frame.encodedLength());
    }

    void load(int request, int source, int session, int consumer, List<Long> deliveryIds) {
        LoadEncoder frame = new LoadEncoder()
                .wrapAndApplyHeader(begin(Long.BYTES * deliveryIds.size()), frames.offset(), header)
                .request(request)
                .source(source)
                .session(session)
                .consumer(consumer);
        LoadEncoder.DeliveriesEncoder group = frame.deliveriesCount(deliveryIds.size());
        deliveryIds.forEach(id -> group.next().deliveryId(id));
        end(frame.encodedLength());
    }

    void openConsumer(int request, int consumer, ConsumerSpec spec) {
        ConsumerSpec.Subscription subscription = spec.subscription();
        String name = subscription == null ? "" : subscription.name();
        if (subscription != null) {
            subscriptionScope(subscription.clientId());
        }
        OpenConsumerEncoder frame = new OpenConsumerEncoder()
                .wrapAndApplyHeader(begin(0, spec.address().name(), name, spec.selector()), frames.offset(), header)
                .request(request)
                .session(CONSUMER_SESSION)
                .consumer(consumer)
                .destinationKind(spec.address().kind())
                .nextDeliveryId(1)
                .heldMore(0)
                .unconfirmed((short) 1)
                .shortLived((short) 0)
                .closed((short) 0)
                .recallable(flag(false))
                .settledTo(0)
                .priority(OpenConsumerEncoder.priorityNullValue())
                .from(OpenConsumerEncoder.fromNullValue());
        frame.flags()
                .clear()
                .batches(true)
                .noLocal(spec.isNoLocal())
                .autoDelete(spec.isAutoDelete())
                .durable(subscription != null && subscription.isDurable())
                .shared(subscription != null && subscription.isShared());
        frame.heldCount(0);
        end(frame.destination(spec.address().name())
                .subscription(name)
                .selector(spec.selector())
                .encodedLength());
    }

    private void subscriptionScope(String clientId) {
        end(new SubscriptionScopeEncoder()
                .wrapAndApplyHeader(begin(0, clientId), frames.offset(), header)
                .clientId(clientId)
                .encodedLength());
    }

    void closeConsumer(int request, int consumer, long deliveredTo) {
        end(new CloseConsumerEncoder()
                .wrapAndApplyHeader(begin(0), frames.offset(), header)
                .request(request)
                .consumer(consumer)
                .deliveredTo(deliveredTo)
                .encodedLength());
    }

    void unsubscribe(int request, String clientId, String name) {
        subscriptionScope(clientId);
        end(new UnsubscribeEncoder()
                .wrapAndApplyHeader(begin(0, name), frames.offset(), header)
                .request(request)
                .subscription(name)
                .encodedLength());
    }

    void consumerCredit(int consumer, long messages, long bytes) {
        end(new ConsumerCreditEncoder()
                .wrapAndApplyHeader(begin(0), frames.offset(), header)
                .consumer(consumer)
                .messages(messages)
                .bytes(bytes)
                .waited(flag(false))
                .overdraft(0)
                .encodedLength());
    }

    /** Asks for all that is available within the consumer's credit, and revokes the rest of it. */
    void look(int request, int consumer) {
        end(new LookEncoder()
                .wrapAndApplyHeader(begin(0), frames.offset(), header)
                .request(request)
                .consumer(consumer)
                .endsCredit(flag(true))
                .encodedLength());
    }

    void settle(int consumer, long from, long to, Settlement wanted) {
        if (wanted == Settlement.EXPIRE) {
            end(new ExpiredEncoder()
                    .wrapAndApplyHeader(begin(0), frames.offset(), header)
                    .consumer(consumer)
                    .deliveryId(from)
                    .encodedLength());
            return;
        } else if (consumer != settledConsumer || wanted != settlement || ranges.count() == MAX_RANGES) {
            writeSettlements();
            settledConsumer = consumer;
            settlement = wanted;
        }
        ranges.add(from, to);
        onWritten.run();
    }

    private void writeSettlements() {
        int count = ranges.count();
        if (count > 0) {
            MutableDirectBuffer buffer = frames.begin(FIXED_LENGTH + RANGE_LENGTH * count);
            int length = switch (settlement) {
                case ACKNOWLEDGE -> acknowledge(buffer, ++acknowledgementSequence);
                case RELEASE -> release(buffer);
                default -> failDeliveries(buffer);
            };
            frames.end(Protocol.HEADER_LENGTH + length);
            ranges.clear();
        }
    }

    private int acknowledge(MutableDirectBuffer buffer, long sequence) {
        AcknowledgeEncoder frame = new AcknowledgeEncoder()
                .wrapAndApplyHeader(buffer, frames.offset(), header)
                .session(CONSUMER_SESSION)
                .sequence(sequence);
        AcknowledgeEncoder.RangesEncoder group = frame.rangesCount(ranges.count());
        for (int i = 0; i < ranges.count(); i++) {
            group.next().consumer(settledConsumer).from(ranges.from(i)).to(ranges.to(i));
        }
        return frame.encodedLength();
    }

    private int release(MutableDirectBuffer buffer) {
        ReleaseEncoder frame = new ReleaseEncoder()
                .wrapAndApplyHeader(buffer, frames.offset(), header)
                .consumer(settledConsumer);
        ReleaseEncoder.RangesEncoder group = frame.rangesCount(ranges.count());
        for (int i = 0; i < ranges.count(); i++) {
            group.next().from(ranges.from(i)).to(ranges.to(i));
        }
        return frame.encodedLength();
    }

    private int failDeliveries(MutableDirectBuffer buffer) {
        FailDeliveriesEncoder frame = new FailDeliveriesEncoder()
                .wrapAndApplyHeader(buffer, frames.offset(), header)
                .consumer(settledConsumer)
                .deadLetter(flag(settlement == Settlement.DEAD_LETTER))
                .lost(flag(settlement == Settlement.ABANDON))
                .released(flag(settlement == Settlement.CLIENT_RELEASE));
        FailDeliveriesEncoder.RangesEncoder group = frame.rangesCount(ranges.count());
        for (int i = 0; i < ranges.count(); i++) {
            group.next().from(ranges.from(i)).to(ranges.to(i));
        }
        return frame.encodedLength();
    }

    /** Asks for a confirmation once all settlements so far are durable, and returns the sequence that it will have. */
    long confirmSettlements() {
        end(acknowledge(begin(0), ++acknowledgementSequence));
        return acknowledgementSequence;
    }

    void browse(int request, ConsumerSpec spec, int messages, long bytes, BrowsePosition position) {
        end(new BrowseEncoder()
                .wrapAndApplyHeader(begin(0, spec.address().name(), spec.selector()), frames.offset(), header)
                .request(request)
                .session(CONSUMER_SESSION)
                .messages(messages)
                .priority(position.priority())
                .bytes(bytes)
                .lastMessage(position.lastMessage())
                .afterMessage(position.afterMessage())
                .queue(spec.address().name())
                .selector(spec.selector())
                .encodedLength());
    }

    void checkDestination(int request, Address address, boolean sends) {
        end(new CheckDestinationEncoder()
                .wrapAndApplyHeader(begin(0, address.name()), frames.offset(), header)
                .request(request)
                .destinationKind(address.kind())
                .sends(flag(sends))
                .destination(address.name())
                .encodedLength());
    }

    void createTemporary(int request, Address address) {
        end(new CreateTemporaryEncoder()
                .wrapAndApplyHeader(begin(0, address.name()), frames.offset(), header)
                .request(request)
                .destinationKind(address.kind())
                .destination(address.name())
                .encodedLength());
    }

    void deleteTemporary(int request, Address address) {
        end(new DeleteTemporaryEncoder()
                .wrapAndApplyHeader(begin(0, address.name()), frames.offset(), header)
                .request(request)
                .destinationKind(address.kind())
                .destination(address.name())
                .encodedLength());
    }

    void inspect(int request, String report, String about) {
        end(new InspectEncoder()
                .wrapAndApplyHeader(begin(0, report, about), frames.offset(), header)
                .request(request)
                .maxRows(1)
                .after(0)
                .report(report)
                .about(about)
                .encodedLength());
    }
}
