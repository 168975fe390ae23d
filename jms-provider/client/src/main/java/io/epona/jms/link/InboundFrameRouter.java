package io.epona.jms.link;

import io.epona.jms.receive.ClientConsumer;
import io.epona.jms.receive.DeliveryCollector;
import io.epona.jms.receive.InboundDelivery;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.FrameWriter;
import io.epona.jms.xa.XaBranchListDecoder;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.MessageBatch;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.Protocol;
import io.epona.protocol.backup.BackupChunk;
import io.epona.protocol.backup.BackupSnapshot;
import io.epona.protocol.shard.BacklogOffer;
import io.epona.protocol.shard.BacklogReceipt;
import io.epona.protocol.shard.BranchResolution;
import io.epona.protocol.shard.CutProgress;
import io.epona.protocol.shard.HoldResolution;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.SharedUse;
import io.epona.protocol.wire.AcknowledgeConfirmedDecoder;
import io.epona.protocol.wire.BacklogPutDecoder;
import io.epona.protocol.wire.BacklogTakenDecoder;
import io.epona.protocol.wire.BackupBegunDecoder;
import io.epona.protocol.wire.BackupReadDecoder;
import io.epona.protocol.wire.BranchResponseDecoder;
import io.epona.protocol.wire.BranchesListedDecoder;
import io.epona.protocol.wire.BrowseResponseDecoder;
import io.epona.protocol.wire.BrowsedDecoder;
import io.epona.protocol.wire.CheckAckTimeoutDecoder;
import io.epona.protocol.wire.CheckBranchAgesDecoder;
import io.epona.protocol.wire.ConsumerOpenedDecoder;
import io.epona.protocol.wire.CutTakenDecoder;
import io.epona.protocol.wire.DeliveryBatchDecoder;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.DestinationsListedDecoder;
import io.epona.protocol.wire.HeldRefusedDecoder;
import io.epona.protocol.wire.InspectedDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MessagesHandledDecoder;
import io.epona.protocol.wire.PrefetchLimitDecoder;
import io.epona.protocol.wire.ProducerCreditDecoder;
import io.epona.protocol.wire.RecallDecoder;
import io.epona.protocol.wire.RequestIsolationDecoder;
import io.epona.protocol.wire.ResolveBranchDecoder;
import io.epona.protocol.wire.ResolveHoldDecoder;
import io.epona.protocol.wire.ResponseDecoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.protocol.wire.SendRateLimitDecoder;
import io.epona.protocol.wire.SendRejectedDecoder;
import io.epona.protocol.wire.SessionOpenedDecoder;
import io.epona.protocol.wire.ShardMapChangedDecoder;
import io.epona.protocol.wire.ShareUseDecoder;
import java.util.HashSet;
import java.util.Set;
import org.agrona.DirectBuffer;

/** Decodes incoming frames and dispatches them to their session or consumer. Event loop only. */
final class InboundFrameRouter {
    private final FrameRoutingTable routingTable;
    private final SessionPermits permits;
    private final Runnable afterResponse;
    private final ShardListener shards;
    private final Runnable afterMap;
    private final IsolationTurns turns;
    private final FrameWriter writer;
    private final DeliveryCollector collector = new DeliveryCollector();

    private final DeliveryDecoder delivery = new DeliveryDecoder();
    private final MessageBatch batch = new MessageBatch();
    private final SendConfirmedDecoder sendConfirmed = new SendConfirmedDecoder();
    private final ProducerCreditDecoder credit = new ProducerCreditDecoder();
    private final AcknowledgeConfirmedDecoder acknowledgeConfirmed = new AcknowledgeConfirmedDecoder();

    /**
     * @param afterResponse runs after each response that may be the last one that a resume waits for
     * @param afterMap runs when the listener has got a shard map
     */
    InboundFrameRouter(
            FrameRoutingTable routingTable,
            SessionPermits permits,
            ShardListener shards,
            SharedClientEventLoop.Lease lease,
            FrameWriter writer,
            Runnable afterResponse,
            Runnable afterMap) {
        this.turns = lease.turns();
        this.writer = writer;
        this.shards = shards;
        this.afterMap = afterMap;
        this.routingTable = routingTable;
        this.permits = permits;
        this.afterResponse = afterResponse;
    }

    /**
     * Returns false if the frame is not of a type that a broker sends.
     *
     * @param large the frame's message, if the buffer lacks it; otherwise null
     */
    boolean route(
            MessageHeaderDecoder header, DirectBuffer buffer, int offset, int length, FragmentedFrame.Message large) {
        int template = header.templateId();
        if (template != DeliveryDecoder.TEMPLATE_ID
                && template != DeliveryBatchDecoder.TEMPLATE_ID
                && template != SendConfirmedDecoder.TEMPLATE_ID) {
            // The frame may concern consumers with batched deliveries, which must be processed first.
            collector.dispatch();
        }
        switch (template) {
            case DeliveryDecoder.TEMPLATE_ID, DeliveryBatchDecoder.TEMPLATE_ID -> {
                delivery.wrap(buffer, offset + Protocol.HEADER_LENGTH, header.blockLength(), header.version());
                onDeliveries(delivery, template == DeliveryBatchDecoder.TEMPLATE_ID ? offset + length : 0, large);
            }
            case SendConfirmedDecoder.TEMPLATE_ID ->
                onSendConfirmed(sendConfirmed.wrapAndApplyHeader(buffer, offset, header));
            case SendRateLimitDecoder.TEMPLATE_ID ->
                onSendRateLimit(new SendRateLimitDecoder().wrapAndApplyHeader(buffer, offset, header));
            case ProducerCreditDecoder.TEMPLATE_ID -> onCredit(credit.wrapAndApplyHeader(buffer, offset, header));
            case AcknowledgeConfirmedDecoder.TEMPLATE_ID ->
                onAcknowledgeConfirmed(acknowledgeConfirmed.wrapAndApplyHeader(buffer, offset, header));
            case SendRejectedDecoder.TEMPLATE_ID ->
                onSendRejected(new SendRejectedDecoder().wrapAndApplyHeader(buffer, offset, header));
            case SessionOpenedDecoder.TEMPLATE_ID ->
                onSessionOpened(new SessionOpenedDecoder().wrapAndApplyHeader(buffer, offset, header));
            case ConsumerOpenedDecoder.TEMPLATE_ID ->
                onConsumerOpened(new ConsumerOpenedDecoder().wrapAndApplyHeader(buffer, offset, header));
            case HeldRefusedDecoder.TEMPLATE_ID ->
                onHeldRefused(new HeldRefusedDecoder().wrapAndApplyHeader(buffer, offset, header));
            case PrefetchLimitDecoder.TEMPLATE_ID ->
                onPrefetchLimit(new PrefetchLimitDecoder().wrapAndApplyHeader(buffer, offset, header));
            case RecallDecoder.TEMPLATE_ID -> onRecall(new RecallDecoder().wrapAndApplyHeader(buffer, offset, header));
            case CheckAckTimeoutDecoder.TEMPLATE_ID ->
                onCheckAckTimeout(new CheckAckTimeoutDecoder().wrapAndApplyHeader(buffer, offset, header));
            case BrowsedDecoder.TEMPLATE_ID ->
                onBrowsed(new BrowsedDecoder().wrapAndApplyHeader(buffer, offset, header), large);
            case BrowseResponseDecoder.TEMPLATE_ID ->
                onBrowseResponse(new BrowseResponseDecoder().wrapAndApplyHeader(buffer, offset, header));
            case DestinationsListedDecoder.TEMPLATE_ID ->
                onListed(new DestinationsListedDecoder().wrapAndApplyHeader(buffer, offset, header));
            case InspectedDecoder.TEMPLATE_ID ->
                onInspected(new InspectedDecoder().wrapAndApplyHeader(buffer, offset, header));
            case MessagesHandledDecoder.TEMPLATE_ID ->
                onHandled(new MessagesHandledDecoder().wrapAndApplyHeader(buffer, offset, header));
            case BackupBegunDecoder.TEMPLATE_ID ->
                onBackupBegun(new BackupBegunDecoder().wrapAndApplyHeader(buffer, offset, header));
            case CutTakenDecoder.TEMPLATE_ID ->
                onCutTaken(new CutTakenDecoder().wrapAndApplyHeader(buffer, offset, header));
            case BackupReadDecoder.TEMPLATE_ID ->
                onBackupRead(new BackupReadDecoder().wrapAndApplyHeader(buffer, offset, header));
            case ResponseDecoder.TEMPLATE_ID ->
                onResponse(new ResponseDecoder().wrapAndApplyHeader(buffer, offset, header));
            default -> {
                return routeToBranches(header, buffer, offset) || routeToShards(header, buffer, offset);
            }
        }
        return true;
    }

    private boolean routeToBranches(MessageHeaderDecoder header, DirectBuffer buffer, int offset) {
        switch (header.templateId()) {
            case CheckBranchAgesDecoder.TEMPLATE_ID ->
                onCheckBranchAges(new CheckBranchAgesDecoder().wrapAndApplyHeader(buffer, offset, header));
            case BranchResponseDecoder.TEMPLATE_ID ->
                onBranchResponse(new BranchResponseDecoder().wrapAndApplyHeader(buffer, offset, header));
            case BranchesListedDecoder.TEMPLATE_ID ->
                onBranchesListed(new BranchesListedDecoder().wrapAndApplyHeader(buffer, offset, header));
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean routeToShards(MessageHeaderDecoder header, DirectBuffer buffer, int offset) {
        if (header.templateId() == ShardMapChangedDecoder.TEMPLATE_ID) {
            ShardMapChangedDecoder frame = new ShardMapChangedDecoder().wrapAndApplyHeader(buffer, offset, header);
            shards.onMap(frame.shard(), ShardMap.parse(frame.text()));
            afterMap.run();
        } else if (header.templateId() == BacklogTakenDecoder.TEMPLATE_ID) {
            BacklogTakenDecoder frame = new BacklogTakenDecoder().wrapAndApplyHeader(buffer, offset, header);
            onAdminResponse(frame.request(), BacklogOffer.decode(frame));
        } else if (header.templateId() == BacklogPutDecoder.TEMPLATE_ID) {
            BacklogPutDecoder frame = new BacklogPutDecoder().wrapAndApplyHeader(buffer, offset, header);
            onAdminResponse(frame.request(), BacklogReceipt.decode(frame));
        } else if (header.templateId() == RequestIsolationDecoder.TEMPLATE_ID) {
            onIsolation(new RequestIsolationDecoder().wrapAndApplyHeader(buffer, offset, header));
        } else if (header.templateId() == ShareUseDecoder.TEMPLATE_ID) {
            shards.onSharedUse(SharedUse.decode(new ShareUseDecoder().wrapAndApplyHeader(buffer, offset, header)));
        } else if (header.templateId() == ResolveHoldDecoder.TEMPLATE_ID) {
            shards.onResolution(
                    HoldResolution.decode(new ResolveHoldDecoder().wrapAndApplyHeader(buffer, offset, header)));
        } else if (header.templateId() == ResolveBranchDecoder.TEMPLATE_ID) {
            shards.onResolution(
                    BranchResolution.decode(new ResolveBranchDecoder().wrapAndApplyHeader(buffer, offset, header)));
        } else {
            return false;
        }
        return true;
    }

    /** @param batchEnd the end of the frame if it is a batch, otherwise 0 */
    private void onDeliveries(DeliveryDecoder frame, int batchEnd, FragmentedFrame.Message large) {
        ClientConsumer consumer = routingTable.consumer(frame.consumer());
        if (consumer == null) {
            return;
        }
        DirectBuffer buffer = frame.buffer();
        long id = frame.deliveryId();
        long number = frame.messageNumber();
        int count = frame.deliveryCount();
        boolean isPersistent = frame.flags().persistent();
        boolean isGrouped = frame.flags().grouped();
        boolean isFirstInGroup = frame.flags().firstInGroup();
        int length = frame.messageLength();
        int start = frame.limit() + DeliveryDecoder.messageHeaderLength();
        int checksum = frame.checksum();
        batch.wrap(buffer, start + length, batchEnd);
        while (true) {
            byte[] message = large == null ? copy(buffer, start, length) : large.bytes();
            if (message.length == 0) {
                message = consumer.handler().takeCached(consumer, number);
                if (message == null && consumer.handler().isReceiving(consumer)) {
                    throw new DamagedMessageException(number);
                } else if (message == null) {
                    return;
                }
            }
            verify(message, large, checksum, number);
            InboundDelivery received = new InboundDelivery(id++, number++, count, isPersistent, message);
            received.setGroup(isGrouped, isFirstInGroup);
            collector.add(consumer, received);
            if (!batch.hasNext()) {
                return;
            } else if (!batch.next()) {
                // The broker resends the rest of the batch, as for a wrong checksum.
                throw new DamagedMessageException(number);
            }
            start = batch.offset();
            length = batch.length();
            checksum = batch.checksum();
        }
    }

    private static byte[] copy(DirectBuffer buffer, int start, int length) {
        buffer.boundsCheck(start, length);
        byte[] message = new byte[length];
        buffer.getBytes(start, message);
        return message;
    }

    /** Checks the copy that the application will get. */
    private static void verify(byte[] message, FragmentedFrame.Message large, int checksum, long messageNumber) {
        if (checksum != MessageChecksum.NONE
                && checksum != (large == null ? MessageChecksum.of(message, 0, message.length) : large.checksum())) {
            throw new DamagedMessageException(messageNumber);
        }
    }

    /** Called when all available frames have been read. */
    void endFrames() {
        collector.dispatch();
    }

    private void onSendConfirmed(SendConfirmedDecoder frame) {
        ClientSession session = routingTable.session(frame.session());
        if (session != null) {
            session.events().onSendConfirmed(frame.sequence());
        }
    }

    private void onSendRejected(SendRejectedDecoder frame) {
        ClientSession session = routingTable.session(frame.session());
        if (session != null) {
            long sequence = frame.sequence();
            session.events().onSendRejected(sequence, new ErrorCodeAndText(ErrorCode.of(frame.code()), frame.text()));
        }
    }

    private void onCredit(ProducerCreditDecoder frame) {
        ClientSession session = routingTable.session(frame.session());
        if (session != null) {
            session.events().onCredit(frame.bytes());
            afterResponse.run();
        }
    }

    private void onSendRateLimit(SendRateLimitDecoder frame) {
        ClientSession session = routingTable.session(frame.session());
        if (session != null) {
            session.events().onThrottled(frame.throttled() == 1 ? frame.bytesPerSecond() : 0);
        }
    }

    private void onAcknowledgeConfirmed(AcknowledgeConfirmedDecoder frame) {
        ClientSession session = routingTable.session(frame.session());
        if (session != null) {
            session.receiving().onAcknowledgeConfirmed(frame.sequence());
        }
    }

    private void onSessionOpened(SessionOpenedDecoder frame) {
        permits.onOpened(frame);
        ClientSession session = routingTable.session(frame.session());
        if (session != null) {
            session.events().onOpened(frame);
            afterResponse.run();
        }
    }

    private void onConsumerOpened(ConsumerOpenedDecoder frame) {
        ClientConsumer consumer = routingTable.consumer(frame.consumer());
        if (consumer != null) {
            int request = (int) frame.request();
            routingTable.takeRequest(request);
            boolean hasHoldEnded = frame.holdEnded() == 1;
            Set<Long> refused = new HashSet<>();
            for (ConsumerOpenedDecoder.RefusedDecoder each : frame.refused()) {
                refused.add(each.deliveryId());
            }
            consumer.handler().onOpened(request, consumer, refused, hasHoldEnded, frame.mayCloseEarly() == 1);
            afterResponse.run();
        }
    }

    private void onHeldRefused(HeldRefusedDecoder frame) {
        ClientConsumer consumer = routingTable.consumer(frame.consumer());
        if (consumer != null) {
            Set<Long> refused = new HashSet<>();
            for (HeldRefusedDecoder.RefusedDecoder each : frame.refused()) {
                refused.add(each.deliveryId());
            }
            consumer.handler().onHeldRefused(consumer, refused);
        }
    }

    private void onPrefetchLimit(PrefetchLimitDecoder frame) {
        ClientConsumer consumer = routingTable.consumer(frame.consumer());
        if (consumer != null) {
            consumer.handler().onPrefetchLimit(consumer, frame.messages());
        }
    }

    private void onIsolation(RequestIsolationDecoder frame) {
        if (frame.ended() == 1) {
            turns.end(writer);
        } else {
            turns.request(writer);
        }
    }

    /** Detaches the writer from its link, and passes its turn for an isolated message on. */
    void onLinkEnded() {
        writer.detach();
        turns.end(writer);
    }

    private void onRecall(RecallDecoder frame) {
        ClientConsumer consumer = routingTable.consumer(frame.consumer());
        if (consumer != null) {
            consumer.handler().onRecall(consumer, frame.deliveryId());
        }
    }

    private void onCheckAckTimeout(CheckAckTimeoutDecoder frame) {
        ClientConsumer consumer = routingTable.consumer(frame.consumer());
        if (consumer != null && frame.recall() == 1) {
            consumer.handler().onRecallBatch(consumer, frame.timeoutMs());
        } else if (consumer != null) {
            consumer.handler().onCheckAckTimeout(consumer, frame.timeoutMs(), frame.branchTimedOut() == 1);
        }
    }

    private void onBrowsed(BrowsedDecoder frame, FragmentedFrame.Message large) {
        ClientSession session = routingTable.session(frame.session());
        if (session != null) {
            int start = frame.limit() + BrowsedDecoder.messageHeaderLength();
            byte[] message = large == null ? copy(frame.buffer(), start, frame.messageLength()) : large.bytes();
            verify(message, large, frame.checksum(), frame.messageNumber());
            InboundDelivery browsed = new InboundDelivery(
                    0,
                    frame.messageNumber(),
                    frame.deliveryCount(),
                    frame.flags().persistent(),
                    message);
            session.browsing().onMessage((int) frame.request(), browsed);
        }
    }

    private void onBrowseResponse(BrowseResponseDecoder frame) {
        ClientSession session = routingTable.takeRequest(frame.request());
        if (session != null) {
            session.browsing()
                    .onBatchEnd(
                            (int) frame.request(),
                            frame.lastMessage(),
                            frame.priority(),
                            frame.afterMessage(),
                            frame.complete() != 0,
                            frame.confined() == 1);
            afterResponse.run();
        }
    }

    private void onListed(DestinationsListedDecoder frame) {
        ClientSession session = routingTable.takeRequest(frame.request());
        if (session != null) {
            session.administration().onListed(frame);
            afterResponse.run();
        }
    }

    private void onInspected(InspectedDecoder frame) {
        ClientSession session = routingTable.takeRequest(frame.request());
        if (session != null) {
            session.administration().onInspected(frame);
            afterResponse.run();
        }
    }

    private void onHandled(MessagesHandledDecoder frame) {
        ClientSession session = routingTable.takeRequest(frame.request());
        if (session != null) {
            session.administration().onHandled(frame);
            afterResponse.run();
        }
    }

    private void onBackupBegun(BackupBegunDecoder frame) {
        onAdminResponse(frame.request(), BackupSnapshot.decode(frame));
    }

    private void onCutTaken(CutTakenDecoder frame) {
        onAdminResponse(frame.request(), CutProgress.decode(frame));
    }

    private void onBackupRead(BackupReadDecoder frame) {
        onAdminResponse(frame.request(), BackupChunk.decode(frame));
    }

    private void onAdminResponse(long request, Object response) {
        ClientSession session = routingTable.takeRequest(request);
        if (session != null) {
            session.administration().onResponse((int) request, response);
            afterResponse.run();
        }
    }

    private void onCheckBranchAges(CheckBranchAgesDecoder frame) {
        ClientSession session = routingTable.session(frame.session());
        if (session != null) {
            session.branches().reportAges();
        }
    }

    private void onBranchResponse(BranchResponseDecoder frame) {
        ClientSession session = routingTable.takeRequest(frame.request());
        if (session != null) {
            int code = frame.code();
            session.branches()
                    .requests()
                    .onResponse((int) frame.request(), code, frame.text(), frame.backupGeneration());
        }
    }

    private void onBranchesListed(BranchesListedDecoder frame) {
        ClientSession session = routingTable.takeRequest(frame.request());
        if (session != null) {
            int request = (int) frame.request();
            session.branches().requests().onListed(request, XaBranchListDecoder.decode(frame));
        }
    }

    private void onResponse(ResponseDecoder frame) {
        ClientSession session = routingTable.takeRequest(frame.request());
        if (session != null) {
            int code = frame.code();
            ErrorCodeAndText rejection = code == 0 ? null : new ErrorCodeAndText(ErrorCode.of(code), frame.text());
            session.events().onResponse((int) frame.request(), rejection);
            afterResponse.run();
        }
    }
}
