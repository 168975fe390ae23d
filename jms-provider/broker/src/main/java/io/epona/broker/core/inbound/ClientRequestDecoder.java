package io.epona.broker.core.inbound;

import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.message.queue.CpuCacheWarmer;
import io.epona.broker.message.queue.QueueConsumer;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.BrokerConnection;
import io.epona.broker.session.BrokerConsumer;
import io.epona.broker.session.BrokerSession;
import io.epona.broker.session.BrowseRequest;
import io.epona.broker.session.ConsumerRequestHandler;
import io.epona.broker.session.DispatchOptions;
import io.epona.broker.session.QueueBrowseHandler;
import io.epona.broker.session.ResponseSender;
import io.epona.broker.session.ServerSessionTransferHandler;
import io.epona.broker.session.TemporaryDestinationHandler;
import io.epona.broker.transaction.DeliveryIdRange;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.text.StartPosition;
import io.epona.protocol.wire.AcknowledgeDecoder;
import io.epona.protocol.wire.BrowseDecoder;
import io.epona.protocol.wire.BrowseSubscriptionDecoder;
import io.epona.protocol.wire.CloseConsumerDecoder;
import io.epona.protocol.wire.CloseSessionDecoder;
import io.epona.protocol.wire.CommitDecoder;
import io.epona.protocol.wire.ConsumerCreditDecoder;
import io.epona.protocol.wire.CreateTemporaryDecoder;
import io.epona.protocol.wire.DeleteTemporaryDecoder;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.ExpiredDecoder;
import io.epona.protocol.wire.HeartbeatDecoder;
import io.epona.protocol.wire.HeldMoreDecoder;
import io.epona.protocol.wire.LoadDecoder;
import io.epona.protocol.wire.LookDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.OpenConsumerDecoder;
import io.epona.protocol.wire.OpenSessionDecoder;
import io.epona.protocol.wire.RecoverDecoder;
import io.epona.protocol.wire.ReleaseDecoder;
import io.epona.protocol.wire.ResumeCompleteDecoder;
import io.epona.protocol.wire.SendBatchDecoder;
import io.epona.protocol.wire.SendDecoder;
import io.epona.protocol.wire.ShardMapAppliedDecoder;
import io.epona.protocol.wire.UnsubscribeDecoder;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/** Decodes the frames of a client that has completed the handshake, and calls the session logic. Event loop only. */
public final class ClientRequestDecoder {
    private final ResponseSender responses;
    private final ConsumerRequestHandler consumerRequests;
    private final QueueBrowseHandler browseHandler;
    private final TemporaryDestinationHandler temporaryRequests;
    private final GatewayRequestDecoder gatewayRequests;
    private final AckTimeoutRequestDecoder ackTimeoutRequests;
    private final ServerSessionTransferHandler loadHandler;
    private final XaRequestDecoder xaRequests;
    private final AdminRequestDecoder adminRequests;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SendFrameDecoder sends = new SendFrameDecoder();
    private final AcknowledgeDecoder acknowledge = new AcknowledgeDecoder();
    private final CommitDecoder commit = new CommitDecoder();
    private final RecoverDecoder recover = new RecoverDecoder();
    private final ConsumerCreditDecoder consumerCredit = new ConsumerCreditDecoder();
    private final OpenSessionDecoder openSession = new OpenSessionDecoder();
    private final CloseSessionDecoder closeSession = new CloseSessionDecoder();
    private final OpenConsumerDecoder openConsumer = new OpenConsumerDecoder();
    private final HeldMoreDecoder heldMore = new HeldMoreDecoder();
    private final CloseConsumerDecoder closeConsumer = new CloseConsumerDecoder();
    private final LookDecoder look = new LookDecoder();
    private final ReleaseDecoder release = new ReleaseDecoder();
    private final UnsubscribeDecoder unsubscribe = new UnsubscribeDecoder();
    private final BrowseDecoder browse = new BrowseDecoder();
    private final ExpiredDecoder expired = new ExpiredDecoder();
    private final CreateTemporaryDecoder createTemporary = new CreateTemporaryDecoder();
    private final DeleteTemporaryDecoder deleteTemporary = new DeleteTemporaryDecoder();
    private final LoadDecoder load = new LoadDecoder();
    private final List<DeliveryIdRange> ranges = new ArrayList<>();
    private final LongArrayList deliveryIds = new LongArrayList();
    private final CpuCacheWarmer cpuCache = new CpuCacheWarmer();

    public ClientRequestDecoder(
            ConsumerRequestHandler consumerRequests,
            QueueBrowseHandler browseHandler,
            TemporaryDestinationHandler temporaryRequests,
            ResponseSender responses,
            GatewayRequestDecoder gatewayRequests,
            AckTimeoutRequestDecoder ackTimeoutRequests,
            XaRequestDecoder xaRequests,
            AdminRequestDecoder adminRequests) {
        this.responses = responses;
        this.consumerRequests = consumerRequests;
        this.browseHandler = browseHandler;
        this.temporaryRequests = temporaryRequests;
        this.loadHandler = new ServerSessionTransferHandler(responses);
        this.gatewayRequests = gatewayRequests;
        this.ackTimeoutRequests = ackTimeoutRequests;
        this.xaRequests = xaRequests;
        this.adminRequests = adminRequests;
    }

    void handle(BrokerConnection connection, DirectBuffer buffer, int offset, int length) {
        dispatch(connection, buffer, offset, length);
        connection.consumedQueues().recordDetachments();
    }

    private void dispatch(BrokerConnection connection, DirectBuffer buffer, int offset, int length) {
        header.wrap(buffer, offset);
        int body = offset + Protocol.HEADER_LENGTH;
        int blockLength = header.blockLength();
        int version = header.version();
        switch (header.templateId()) {
            case SendDecoder.TEMPLATE_ID, SendBatchDecoder.TEMPLATE_ID ->
                sends.handle(connection, header, buffer, offset, length);
            case AcknowledgeDecoder.TEMPLATE_ID ->
                acknowledge(connection, acknowledge.wrap(buffer, body, blockLength, version));
            case CommitDecoder.TEMPLATE_ID -> commit(connection, commit.wrap(buffer, body, blockLength, version));
            case RecoverDecoder.TEMPLATE_ID -> recover(connection, recover.wrap(buffer, body, blockLength, version));
            case ConsumerCreditDecoder.TEMPLATE_ID ->
                addCredit(connection, consumerCredit.wrap(buffer, body, blockLength, version));
            case OpenSessionDecoder.TEMPLATE_ID ->
                openSession(connection, openSession.wrap(buffer, body, blockLength, version));
            case CloseSessionDecoder.TEMPLATE_ID -> {
                closeSession.wrap(buffer, body, blockLength, version);
                connection.closeSession(closeSession.request(), (int) closeSession.session());
            }
            case OpenConsumerDecoder.TEMPLATE_ID ->
                openConsumer(connection, openConsumer.wrap(buffer, body, blockLength, version));
            case HeldMoreDecoder.TEMPLATE_ID -> holdMore(connection, heldMore.wrap(buffer, body, blockLength, version));
            case CloseConsumerDecoder.TEMPLATE_ID ->
                closeConsumer(connection, closeConsumer.wrap(buffer, body, blockLength, version));
            case LookDecoder.TEMPLATE_ID -> {
                look.wrap(buffer, body, blockLength, version);
                consumerRequests.poll(connection, look.request(), (int) look.consumer(), look.endsCredit() != 0);
            }
            case ReleaseDecoder.TEMPLATE_ID -> release(connection, release.wrap(buffer, body, blockLength, version));
            case UnsubscribeDecoder.TEMPLATE_ID ->
                unsubscribe(connection, unsubscribe.wrap(buffer, body, blockLength, version));
            case ExpiredDecoder.TEMPLATE_ID -> expire(connection, expired.wrap(buffer, body, blockLength, version));
            case BrowseDecoder.TEMPLATE_ID -> browse(connection, browse.wrap(buffer, body, blockLength, version));
            case BrowseSubscriptionDecoder.TEMPLATE_ID ->
                browse(connection, new BrowseSubscriptionDecoder().wrap(buffer, body, blockLength, version));
            case CreateTemporaryDecoder.TEMPLATE_ID ->
                createTemporary(connection, createTemporary.wrap(buffer, body, blockLength, version));
            case DeleteTemporaryDecoder.TEMPLATE_ID ->
                deleteTemporary(connection, deleteTemporary.wrap(buffer, body, blockLength, version));
            case LoadDecoder.TEMPLATE_ID -> load(connection, load.wrap(buffer, body, blockLength, version));
            case ShardMapAppliedDecoder.TEMPLATE_ID ->
                connection
                        .authorizer()
                        .shards()
                        .onMapApplied(new ShardMapAppliedDecoder()
                                .wrap(buffer, body, blockLength, version)
                                .mapVersion());
            case ResumeCompleteDecoder.TEMPLATE_ID -> connection.finishResume(hadShortLived(buffer, offset));
            case HeartbeatDecoder.TEMPLATE_ID -> {
                // Receiving the heartbeat is all that matters.
            }
            default -> {
                if (!gatewayRequests.handle(connection, header, buffer, offset)
                        && !xaRequests.handle(connection, header, buffer, offset)
                        && !ackTimeoutRequests.handle(connection, header, buffer, offset)) {
                    adminRequests.handle(connection, header, buffer, offset);
                }
            }
        }
    }

    private void openSession(BrokerConnection connection, OpenSessionDecoder frame) {
        long sendTimeoutMs = frame.sendTimeoutMs();
        try {
            connection.openSession(
                    frame.request(),
                    (int) frame.session(),
                    nonZero(frame.producerId()),
                    sendTimeoutMs == OpenSessionDecoder.sendTimeoutMsNullValue() ? -1 : sendTimeoutMs,
                    frame.lastSequenceBeforeRestart(),
                    frame.early() == 1);
        } catch (RequestRejectedException e) {
            responses.reject(connection, frame.request(), e);
        }
    }

    private boolean hadShortLived(DirectBuffer buffer, int offset) {
        return header.blockLength() > 0
                && new ResumeCompleteDecoder()
                                .wrapAndApplyHeader(buffer, offset, header)
                                .shortLived()
                        == 1;
    }

    private static long nonZero(long producerId) {
        if (producerId == 0) {
            throw new ProtocolViolationException(ErrorCode.PROTOCOL_VIOLATION, "producer id must not be 0");
        }
        return producerId;
    }

    private void acknowledge(BrokerConnection connection, AcknowledgeDecoder frame) {
        ranges.clear();
        for (AcknowledgeDecoder.RangesDecoder range : frame.ranges()) {
            ranges.add(new DeliveryIdRange((int) range.consumer(), range.from(), range.to()));
        }
        BrokerSession session = connection.session((int) frame.session());
        if (ranges.size() > 1) {
            cpuCache.beforeSettling(consumers(session));
        }
        session.acknowledger().acknowledge(frame.sequence(), ranges);
    }

    /**
     * Returns the consumers of the first ranges, to warm the CPU cache; null for a consumer that no longer exists.
     */
    private QueueConsumer[] consumers(BrokerSession session) {
        QueueConsumer[] consumers = new QueueConsumer[Math.min(ranges.size(), CpuCacheWarmer.LIMIT)];
        for (int i = 0; i < consumers.length; i++) {
            BrokerConsumer consumer = session.consumers().get(ranges.get(i).consumer());
            consumers[i] = consumer == null ? null : consumer.queueConsumer();
        }
        return consumers;
    }

    private void commit(BrokerConnection connection, CommitDecoder frame) {
        ranges.clear();
        for (CommitDecoder.RangesDecoder range : frame.ranges()) {
            ranges.add(new DeliveryIdRange((int) range.consumer(), range.from(), range.to()));
        }
        connection.session((int) frame.session()).committer().commit(frame.sequence(), frame.sendCount(), ranges);
    }

    private void recover(BrokerConnection connection, RecoverDecoder frame) {
        ranges.clear();
        for (RecoverDecoder.DeliveredDecoder delivered : frame.delivered()) {
            ranges.add(new DeliveryIdRange((int) delivered.consumer(), 0, delivered.to()));
        }
        int session = (int) frame.session();
        Runnable rollback = () -> connection.session(session).recover(ranges, frame.uncounted() == 1);
        responses.rollBack(connection, session, frame.request(), rollback);
    }

    private void addCredit(BrokerConnection connection, ConsumerCreditDecoder frame) {
        BrokerConsumer consumer = connection.consumers().find((int) frame.consumer());
        if (consumer != null && (frame.messages() | frame.bytes()) == 0) {
            consumer.onStarved();
        } else if (consumer != null) {
            int overdraft = frame.overdraft() == ConsumerCreditDecoder.overdraftNullValue() ? 0 : frame.overdraft();
            consumer.addCredit(frame.messages(), frame.bytes(), frame.waited() == 1, overdraft);
        }
    }

    private void openConsumer(BrokerConnection connection, OpenConsumerDecoder frame) {
        long request = frame.request();
        int session = (int) frame.session();
        int consumer = (int) frame.consumer();
        ConsumerRequestHandler.ConsumerKind kind = new ConsumerRequestHandler.ConsumerKind(
                frame.destinationKindRaw() == DestinationKind.TOPIC.value(),
                frame.flags().durable(),
                frame.flags().shared(),
                frame.flags().noLocal(),
                !frame.flags().noReplace(),
                frame.flags().autoDelete(),
                frame.from() == OpenConsumerDecoder.fromNullValue() ? StartPosition.NOW : frame.from());
        boolean hasPriority = frame.priority() != OpenConsumerDecoder.priorityNullValue();
        DispatchOptions manner = new DispatchOptions(
                hasPriority ? frame.priority() : 0,
                frame.flags().loads(),
                hasPriority,
                frame.flags().batches(),
                frame.recallable() == 1,
                frame.shortLived() == 1);
        boolean isResumed = frame.flags().resumed();
        boolean isInUse = isResumed && frame.unconfirmed() != 1;
        long nextDeliveryId = frame.nextDeliveryId();
        long more = frame.heldMore();
        List<ConsumerRequestHandler.Claim> held = new ArrayList<>();
        OpenConsumerDecoder.HeldDecoder deliveries = frame.held();
        checkHeldCount(deliveries.count());
        for (OpenConsumerDecoder.HeldDecoder delivery : deliveries) {
            held.add(new ConsumerRequestHandler.Claim(
                    delivery.deliveryId(), delivery.messageNumber(), delivery.rolledBack() == 1));
        }
        String destination = frame.destination();
        String subscription = frame.subscription();
        String selector = frame.selector();
        try {
            ConsumerRequestHandler.OpenRequest open = new ConsumerRequestHandler.OpenRequest(
                    request,
                    session,
                    consumer,
                    kind,
                    manner,
                    isResumed,
                    isInUse,
                    isInUse && frame.closed() == 1,
                    nextDeliveryId,
                    more,
                    frame.settledTo(),
                    destination,
                    subscription,
                    selector);
            consumerRequests.open(connection, open, held);
        } catch (RequestRejectedException e) {
            responses.reject(connection, request, e);
        }
    }

    /** A single response frame must be able to reject all deliveries that the request claims. */
    private static void checkHeldCount(int count) {
        if (count > Protocol.MAX_GROUP_COUNT) {
            throw new ProtocolViolationException(
                    ErrorCode.PROTOCOL_VIOLATION,
                    "too many deliveries claimed in one frame: count=" + count + " limit=" + Protocol.MAX_GROUP_COUNT);
        }
    }

    private void holdMore(BrokerConnection connection, HeldMoreDecoder frame) {
        int consumer = (int) frame.consumer();
        List<ConsumerRequestHandler.Claim> held = new ArrayList<>();
        HeldMoreDecoder.HeldDecoder deliveries = frame.held();
        checkHeldCount(deliveries.count());
        for (HeldMoreDecoder.HeldDecoder delivery : deliveries) {
            held.add(new ConsumerRequestHandler.Claim(
                    delivery.deliveryId(), delivery.messageNumber(), delivery.rolledBack() == 1));
        }
        consumerRequests.claimMore(connection, consumer, held);
    }

    private void closeConsumer(BrokerConnection connection, CloseConsumerDecoder frame) {
        BrokerConsumer consumer = connection.consumers().find((int) frame.consumer());
        if (consumer != null) {
            connection.consumers().close(consumer, frame.deliveredTo());
        }
        responses.done(connection, frame.request());
    }

    /** Requeues prefetched messages that never reached the application, so that another consumer can have them. */
    private static void release(BrokerConnection connection, ReleaseDecoder frame) {
        BrokerConsumer consumer = connection.consumers().find((int) frame.consumer());
        if (consumer != null) {
            for (ReleaseDecoder.RangesDecoder range : frame.ranges()) {
                consumer.requeueUndelivered(range.from(), range.to());
            }
            connection.consumers().removeIfSettled(consumer);
        }
    }

    private void expire(BrokerConnection connection, ExpiredDecoder frame) {
        BrokerConsumer consumer = connection.consumers().find((int) frame.consumer());
        if (consumer != null) {
            consumer.expire(frame.deliveryId());
            connection.consumers().removeIfSettled(consumer);
        }
    }

    private void load(BrokerConnection connection, LoadDecoder frame) {
        long request = frame.request();
        int session = (int) frame.session();
        int consumer = (int) frame.consumer();
        int source = (int) frame.source();
        deliveryIds.clear();
        for (LoadDecoder.DeliveriesDecoder delivery : frame.deliveries()) {
            deliveryIds.addLong(delivery.deliveryId());
        }
        loadHandler.load(connection, request, session, consumer, source, deliveryIds);
    }

    private void browse(BrokerConnection connection, BrowseDecoder frame) {
        BrowseRequest wanted = new BrowseRequest(
                frame.request(),
                (int) frame.session(),
                frame.messages(),
                frame.bytes(),
                frame.lastMessage(),
                frame.priority(),
                frame.afterMessage(),
                frame.queue(),
                null,
                frame.selector());
        browse(connection, wanted);
    }

    private void browse(BrokerConnection connection, BrowseSubscriptionDecoder frame) {
        BrowseRequest wanted = new BrowseRequest(
                frame.request(),
                (int) frame.session(),
                frame.messages(),
                frame.bytes(),
                frame.lastMessage(),
                frame.priority(),
                frame.afterMessage(),
                null,
                new SubscriptionKey(frame.clientId(), frame.subscription()),
                frame.selector());
        browse(connection, wanted);
    }

    private void browse(BrokerConnection connection, BrowseRequest wanted) {
        long request = wanted.request();
        try {
            browseHandler.browse(connection, wanted);
        } catch (RequestRejectedException e) {
            responses.reject(connection, request, e);
        }
    }

    private void createTemporary(BrokerConnection connection, CreateTemporaryDecoder frame) {
        long request = frame.request();
        boolean isQueue = frame.destinationKindRaw() == DestinationKind.QUEUE.value();
        try {
            // A resuming client awaits no response for a destination that it already had.
            temporaryRequests.create(connection, frame.destination(), isQueue, request == 0);
            responses.done(connection, request);
        } catch (RequestRejectedException e) {
            responses.reject(connection, request, e);
        }
    }

    private void deleteTemporary(BrokerConnection connection, DeleteTemporaryDecoder frame) {
        long request = frame.request();
        boolean isQueue = frame.destinationKindRaw() == DestinationKind.QUEUE.value();
        try {
            temporaryRequests.delete(connection, frame.destination(), isQueue);
            responses.done(connection, request);
        } catch (RequestRejectedException e) {
            responses.reject(connection, request, e);
        }
    }

    private void unsubscribe(BrokerConnection connection, UnsubscribeDecoder frame) {
        long request = frame.request();
        try {
            consumerRequests.unsubscribe(connection, frame.subscription());
            responses.doneWhenDurable(connection, request);
        } catch (RequestRejectedException e) {
            responses.reject(connection, request, e);
        }
    }
}
