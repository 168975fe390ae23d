package io.epona.jms.receive;

import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.OutgoingFrame;
import io.epona.protocol.EponaUri;
import io.epona.protocol.Protocol;
import io.epona.protocol.UriOption;
import io.epona.protocol.wire.AcknowledgeEncoder;
import io.epona.protocol.wire.BrowseEncoder;
import io.epona.protocol.wire.BrowseSubscriptionEncoder;
import io.epona.protocol.wire.CloseConsumerEncoder;
import io.epona.protocol.wire.CloseSessionEncoder;
import io.epona.protocol.wire.CommitEncoder;
import io.epona.protocol.wire.CreateTemporaryEncoder;
import io.epona.protocol.wire.DeleteTemporaryEncoder;
import io.epona.protocol.wire.Demand;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.HeldMoreEncoder;
import io.epona.protocol.wire.KeepGroupEncoder;
import io.epona.protocol.wire.LoadEncoder;
import io.epona.protocol.wire.LookEncoder;
import io.epona.protocol.wire.OpenConsumerEncoder;
import io.epona.protocol.wire.OpenSessionEncoder;
import io.epona.protocol.wire.RecoverEncoder;
import io.epona.protocol.wire.ReleaseEncoder;
import io.epona.protocol.wire.ReportDemandEncoder;
import io.epona.protocol.wire.StartFetchEncoder;
import io.epona.protocol.wire.SuspendConsumerEncoder;
import io.epona.protocol.wire.TimeOutDeliveriesEncoder;
import io.epona.protocol.wire.UnsubscribeEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.LongSupplier;

/** Encodes session and consumer frames. Those of the hot path are in {@link FrameWriter}. */
public final class SessionRequestEncoder {
    /** Upper bound on the fixed part of a frame, including group headers and the length prefixes of strings. */
    private static final int FIXED_LENGTH = 128;

    private static final int RANGE_LENGTH = AcknowledgeEncoder.RangesEncoder.sbeBlockLength();
    private static final int HELD_LENGTH = OpenConsumerEncoder.HeldEncoder.sbeBlockLength();
    private static final int DELIVERED_LENGTH = RecoverEncoder.DeliveredEncoder.sbeBlockLength();

    private static final int LOADED_LENGTH = LoadEncoder.DeliveriesEncoder.sbeBlockLength();

    private SessionRequestEncoder() {}

    /**
     * @param sendTimeoutMs how long the broker may hold a send under backpressure; 0 for no limit
     * @param lastSequenceBeforeRestart the last sequence written to an earlier incarnation of the broker; read each
     *     time the frame is written
     */
    public static OutgoingFrame openSession(
            int request,
            int session,
            long producerId,
            int sendTimeoutMs,
            LongSupplier lastSequenceBeforeRestart,
            boolean isEarly) {
        return new OutgoingFrame(FIXED_LENGTH, (buffer, offset, header) -> {
            OpenSessionEncoder open = new OpenSessionEncoder().wrapAndApplyHeader(buffer, offset, header);
            open.request(request).session(session).producerId(producerId).sendTimeoutMs(sendTimeoutMs);
            open.lastSequenceBeforeRestart(lastSequenceBeforeRestart.getAsLong())
                    .early((short) (isEarly ? 1 : 0));
            return Protocol.HEADER_LENGTH + open.encodedLength();
        });
    }

    public static OutgoingFrame closeSession(int request, int session) {
        return new OutgoingFrame(FIXED_LENGTH, (buffer, offset, header) -> {
            CloseSessionEncoder close = new CloseSessionEncoder().wrapAndApplyHeader(buffer, offset, header);
            close.request(request).session(session);
            return Protocol.HEADER_LENGTH + close.encodedLength();
        });
    }

    /**
     * Opens a consumer.
     *
     * @param priority the consumer's priority, not a message's
     * @param held the first batch of deliveries to reclaim; {@link #heldMore} lists the rest
     */
    static OutgoingFrame openConsumer(
            int request,
            int session,
            ClientConsumer consumer,
            EponaUri uri,
            boolean isResumed,
            DeliveriesReclaimedOnResume.Piece held,
            boolean isRecoveryInDoubt) {
        ConsumerDestinationSpec spec = consumer.spec();
        SubscriptionOptions options = spec.options();
        long nextDeliveryId = consumer.deliveries().nextId();
        long settledTo = consumer.deliveries().settledTo(isRecoveryInDoubt);
        byte[] selector = spec.selector().getBytes(StandardCharsets.UTF_8);
        int maxLength = FIXED_LENGTH + 2 * Protocol.MAX_NAME_LENGTH + HELD_LENGTH * held.count() + selector.length;
        return new OutgoingFrame(maxLength, (buffer, offset, header) -> {
            OpenConsumerEncoder open = new OpenConsumerEncoder().wrapAndApplyHeader(buffer, offset, header);
            open.request(request)
                    .session(session)
                    .consumer(consumer.number())
                    .destinationKind(spec.kind())
                    .nextDeliveryId(nextDeliveryId)
                    .heldMore(held.countBehind())
                    .recallable((short) 1)
                    .settledTo(settledTo)
                    .shortLived((short) (consumer.isShortLived() ? 1 : 0))
                    .unconfirmed((short) (consumer.state() == ClientConsumer.State.OPENING ? 1 : 0))
                    .closed((short) (consumer.state() == ClientConsumer.State.CLOSED ? 1 : 0))
                    .priority(uri.option(UriOption.CONSUMER_PRIORITY))
                    .from(consumer.startPosition().position());
            open.flags()
                    .clear()
                    .resumed(isResumed)
                    .batches(true)
                    .durable(options.isDurable())
                    .shared(options.isShared())
                    .noLocal(options.isNoLocal())
                    .noReplace(uri.option(UriOption.REPLACE_SUBSCRIPTIONS) == 0)
                    .loads(spec.isLoading());
            OpenConsumerEncoder.HeldEncoder group = open.heldCount(held.count());
            for (int i = held.from(); i < held.to(); i++) {
                group.next()
                        .deliveryId(held.all().id(i))
                        .messageNumber(held.all().messageNumber(i))
                        .rolledBack((short) (held.all().isRolledBack(i) ? 1 : 0));
            }
            open.destination(spec.destination())
                    .subscription(spec.subscription())
                    .putSelector(selector, 0, selector.length);
            return Protocol.HEADER_LENGTH + open.encodedLength();
        });
    }

    /** Lists further deliveries that a consumer reclaims while it is being reopened. */
    static OutgoingFrame heldMore(int consumer, DeliveriesReclaimedOnResume.Piece held) {
        return new OutgoingFrame(FIXED_LENGTH + HELD_LENGTH * held.count(), (buffer, offset, header) -> {
            HeldMoreEncoder more = new HeldMoreEncoder().wrapAndApplyHeader(buffer, offset, header);
            more.consumer(consumer);
            HeldMoreEncoder.HeldEncoder group = more.heldCount(held.count());
            for (int i = held.from(); i < held.to(); i++) {
                group.next()
                        .deliveryId(held.all().id(i))
                        .messageNumber(held.all().messageNumber(i))
                        .rolledBack((short) (held.all().isRolledBack(i) ? 1 : 0));
            }
            return Protocol.HEADER_LENGTH + more.encodedLength();
        });
    }

    static OutgoingFrame closeConsumer(int request, int consumer, long deliveredTo) {
        return new OutgoingFrame(FIXED_LENGTH, (buffer, offset, header) -> {
            CloseConsumerEncoder close = new CloseConsumerEncoder().wrapAndApplyHeader(buffer, offset, header);
            close.request(request).consumer(consumer).deliveredTo(deliveredTo);
            return Protocol.HEADER_LENGTH + close.encodedLength();
        });
    }

    static OutgoingFrame release(int consumer, DeliveryIdRanges ranges) {
        return new OutgoingFrame(FIXED_LENGTH + RANGE_LENGTH * ranges.count(), (buffer, offset, header) -> {
            ReleaseEncoder frame = new ReleaseEncoder().wrapAndApplyHeader(buffer, offset, header);
            frame.consumer(consumer);
            ReleaseEncoder.RangesEncoder group = frame.rangesCount(ranges.count());
            for (int i = 0; i < ranges.count(); i++) {
                group.next().from(ranges.from(i)).to(ranges.to(i));
            }
            return Protocol.HEADER_LENGTH + frame.encodedLength();
        });
    }

    static OutgoingFrame suspendConsumer(
            int consumer, long firstUnreceivedId, long nextDeliveryId, boolean isRecalled, boolean isWorking) {
        return new OutgoingFrame(FIXED_LENGTH, (buffer, offset, header) -> {
            SuspendConsumerEncoder frame = new SuspendConsumerEncoder().wrapAndApplyHeader(buffer, offset, header);
            frame.consumer(consumer)
                    .firstUnreceivedId(firstUnreceivedId)
                    .working((short) (isWorking ? 1 : 0))
                    .nextDeliveryId(nextDeliveryId)
                    .recalled((short) (isRecalled ? 1 : 0));
            return Protocol.HEADER_LENGTH + frame.encodedLength();
        });
    }

    static OutgoingFrame reportDemand(int consumer, Demand demand, long nextDeliveryId) {
        return new OutgoingFrame(FIXED_LENGTH, (buffer, offset, header) -> {
            ReportDemandEncoder frame = new ReportDemandEncoder().wrapAndApplyHeader(buffer, offset, header);
            frame.consumer(consumer).demand(demand).nextDeliveryId(nextDeliveryId);
            return Protocol.HEADER_LENGTH + frame.encodedLength();
        });
    }

    static OutgoingFrame keepGroup(int consumer, long groupHash) {
        return new OutgoingFrame(FIXED_LENGTH, (buffer, offset, header) -> {
            KeepGroupEncoder frame = new KeepGroupEncoder().wrapAndApplyHeader(buffer, offset, header);
            frame.consumer(consumer).groupHash(groupHash);
            return Protocol.HEADER_LENGTH + frame.encodedLength();
        });
    }

    static OutgoingFrame startFetch(int consumer, int firstRation, long nextDeliveryId, long[] cachedNumbers) {
        return new OutgoingFrame(FIXED_LENGTH + Long.BYTES * cachedNumbers.length, (buffer, offset, header) -> {
            StartFetchEncoder frame = new StartFetchEncoder().wrapAndApplyHeader(buffer, offset, header);
            frame.consumer(consumer).firstRation(firstRation).nextDeliveryId(nextDeliveryId);
            StartFetchEncoder.CachedEncoder group = frame.cachedCount(cachedNumbers.length);
            for (long number : cachedNumbers) {
                group.next().messageNumber(number);
            }
            return Protocol.HEADER_LENGTH + frame.encodedLength();
        });
    }

    /** Encodes the ranges from index {@code from} up to, but excluding, {@code to}. */
    static OutgoingFrame timeOut(
            int request, int consumer, DeliveryIdRanges ranges, int from, int to, boolean isRecalled) {
        return new OutgoingFrame(FIXED_LENGTH + RANGE_LENGTH * (to - from), (buffer, offset, header) -> {
            TimeOutDeliveriesEncoder frame = new TimeOutDeliveriesEncoder().wrapAndApplyHeader(buffer, offset, header);
            TimeOutDeliveriesEncoder.RangesEncoder group = frame.request(request)
                    .consumer(consumer)
                    .recalled((short) (isRecalled ? 1 : 0))
                    .rangesCount(to - from);
            for (int i = from; i < to; i++) {
                group.next().from(ranges.from(i)).to(ranges.to(i));
            }
            return Protocol.HEADER_LENGTH + frame.encodedLength();
        });
    }

    static OutgoingFrame look(int request, int consumer, boolean endsCredit) {
        return new OutgoingFrame(FIXED_LENGTH, (buffer, offset, header) -> {
            LookEncoder frame = new LookEncoder().wrapAndApplyHeader(buffer, offset, header);
            frame.request(request).consumer(consumer).endsCredit((short) (endsCredit ? 1 : 0));
            return Protocol.HEADER_LENGTH + frame.encodedLength();
        });
    }

    /** The deliveries are chosen each time the frame is encoded. */
    static OutgoingFrame load(int request, ServerSessionTransferRequest serverSessionTransferRequest) {
        int maxLength = FIXED_LENGTH + LOADED_LENGTH * serverSessionTransferRequest.limit();
        return new OutgoingFrame(maxLength, (buffer, offset, header) -> {
            List<InboundDelivery> deliveries = serverSessionTransferRequest.choose();
            LoadEncoder frame = new LoadEncoder().wrapAndApplyHeader(buffer, offset, header);
            frame.request(request)
                    .source(serverSessionTransferRequest.source().number())
                    .session(serverSessionTransferRequest.session())
                    .consumer(serverSessionTransferRequest.consumer());
            LoadEncoder.DeliveriesEncoder group = frame.deliveriesCount(deliveries.size());
            for (InboundDelivery delivery : deliveries) {
                group.next().deliveryId(delivery.id());
            }
            return Protocol.HEADER_LENGTH + frame.encodedLength();
        });
    }

    /** The cursor is read each time the frame is encoded. */
    static OutgoingFrame browse(int request, int session, BrowserSnapshot snapshot, int messages, int bytes) {
        byte[] selector = snapshot.selector().getBytes(StandardCharsets.UTF_8);
        return new OutgoingFrame(
                FIXED_LENGTH + Protocol.MAX_NAME_LENGTH + selector.length, (buffer, offset, header) -> {
                    BrowseEncoder browse = new BrowseEncoder().wrapAndApplyHeader(buffer, offset, header);
                    browse.request(request)
                            .session(session)
                            .messages(messages)
                            .priority((short) snapshot.priority())
                            .bytes(bytes)
                            .lastMessage(snapshot.lastMessage())
                            .afterMessage(snapshot.afterMessage())
                            .queue(snapshot.name())
                            .putSelector(selector, 0, selector.length);
                    return Protocol.HEADER_LENGTH + browse.encodedLength();
                });
    }

    /** The cursor is read each time the frame is encoded. */
    static OutgoingFrame browseSubscription(
            int request, int session, BrowserSnapshot snapshot, int messages, int bytes) {
        byte[] clientId = snapshot.clientId().getBytes(StandardCharsets.UTF_8);
        byte[] name = snapshot.name().getBytes(StandardCharsets.UTF_8);
        byte[] selector = snapshot.selector().getBytes(StandardCharsets.UTF_8);
        int maxLength = FIXED_LENGTH + clientId.length + name.length + selector.length;
        return new OutgoingFrame(maxLength, (buffer, offset, header) -> {
            BrowseSubscriptionEncoder browse =
                    new BrowseSubscriptionEncoder().wrapAndApplyHeader(buffer, offset, header);
            browse.request(request)
                    .session(session)
                    .messages(messages)
                    .priority((short) snapshot.priority())
                    .bytes(bytes)
                    .lastMessage(snapshot.lastMessage())
                    .afterMessage(snapshot.afterMessage())
                    .putClientId(clientId, 0, clientId.length)
                    .putSubscription(name, 0, name.length)
                    .putSelector(selector, 0, selector.length);
            return Protocol.HEADER_LENGTH + browse.encodedLength();
        });
    }

    public static OutgoingFrame createTemporary(int request, DestinationKind kind, String destination) {
        return new OutgoingFrame(FIXED_LENGTH + Protocol.MAX_NAME_LENGTH, (buffer, offset, header) -> {
            CreateTemporaryEncoder create = new CreateTemporaryEncoder().wrapAndApplyHeader(buffer, offset, header);
            create.request(request).destinationKind(kind).destination(destination);
            return Protocol.HEADER_LENGTH + create.encodedLength();
        });
    }

    public static OutgoingFrame deleteTemporary(int request, DestinationKind kind, String destination) {
        return new OutgoingFrame(FIXED_LENGTH + Protocol.MAX_NAME_LENGTH, (buffer, offset, header) -> {
            DeleteTemporaryEncoder delete = new DeleteTemporaryEncoder().wrapAndApplyHeader(buffer, offset, header);
            delete.request(request).destinationKind(kind).destination(destination);
            return Protocol.HEADER_LENGTH + delete.encodedLength();
        });
    }

    public static OutgoingFrame unsubscribe(int request, String subscription) {
        return new OutgoingFrame(FIXED_LENGTH + Protocol.MAX_NAME_LENGTH, (buffer, offset, header) -> {
            UnsubscribeEncoder unsubscribe = new UnsubscribeEncoder().wrapAndApplyHeader(buffer, offset, header);
            unsubscribe.request(request).subscription(subscription);
            return Protocol.HEADER_LENGTH + unsubscribe.encodedLength();
        });
    }

    static OutgoingFrame acknowledge(int session, long sequence, List<AckRange> ranges) {
        return new OutgoingFrame(FIXED_LENGTH + RANGE_LENGTH * ranges.size(), (buffer, offset, header) -> {
            AcknowledgeEncoder acknowledge = new AcknowledgeEncoder().wrapAndApplyHeader(buffer, offset, header);
            acknowledge.session(session).sequence(sequence);
            AcknowledgeEncoder.RangesEncoder group = acknowledge.rangesCount(ranges.size());
            for (AckRange range : ranges) {
                group.next()
                        .consumer(range.consumer().number())
                        .from(range.from())
                        .to(range.to());
            }
            return Protocol.HEADER_LENGTH + acknowledge.encodedLength();
        });
    }

    public static OutgoingFrame commit(int session, long sequence, int sendCount, List<AckRange> ranges) {
        return new OutgoingFrame(FIXED_LENGTH + RANGE_LENGTH * ranges.size(), (buffer, offset, header) -> {
            CommitEncoder commit = new CommitEncoder().wrapAndApplyHeader(buffer, offset, header);
            commit.session(session).sequence(sequence).sendCount(sendCount);
            CommitEncoder.RangesEncoder group = commit.rangesCount(ranges.size());
            for (AckRange range : ranges) {
                group.next()
                        .consumer(range.consumer().number())
                        .from(range.from())
                        .to(range.to());
            }
            return Protocol.HEADER_LENGTH + commit.encodedLength();
        });
    }

    static OutgoingFrame recover(int request, int session, List<AckRange> delivered, boolean isUncounted) {
        return new OutgoingFrame(FIXED_LENGTH + DELIVERED_LENGTH * delivered.size(), (buffer, offset, header) -> {
            RecoverEncoder recover = new RecoverEncoder().wrapAndApplyHeader(buffer, offset, header);
            recover.request(request).session(session).uncounted((short) (isUncounted ? 1 : 0));
            RecoverEncoder.DeliveredEncoder group = recover.deliveredCount(delivered.size());
            for (AckRange range : delivered) {
                group.next().consumer(range.consumer().number()).to(range.to());
            }
            return Protocol.HEADER_LENGTH + recover.encodedLength();
        });
    }
}
