package io.epona.gateway.core;

import io.epona.protocol.MessageBatch;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.Protocol;
import io.epona.protocol.compression.MessageCompression;
import io.epona.protocol.report.ReceivedRow;
import io.epona.protocol.wire.AcknowledgeConfirmedDecoder;
import io.epona.protocol.wire.AuthenticatedDecoder;
import io.epona.protocol.wire.BrowseResponseDecoder;
import io.epona.protocol.wire.BrowsedDecoder;
import io.epona.protocol.wire.ChallengeDecoder;
import io.epona.protocol.wire.CheckAckTimeoutDecoder;
import io.epona.protocol.wire.ConsumerOpenedDecoder;
import io.epona.protocol.wire.DeliveryBatchDecoder;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.DestinationCheckedDecoder;
import io.epona.protocol.wire.DisconnectDecoder;
import io.epona.protocol.wire.InspectedDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.ProducerCreditDecoder;
import io.epona.protocol.wire.ResponseDecoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.protocol.wire.SendRateLimitDecoder;
import io.epona.protocol.wire.SendRejectedDecoder;
import io.epona.protocol.wire.SessionOpenedDecoder;
import io.epona.protocol.wire.WelcomeDecoder;
import org.agrona.DirectBuffer;

/** Decodes the frames from the core, and passes each to the part of the connection that it concerns. */
final class CoreFrameReader {
    private final CoreConnection connection;
    private final PendingRequests requests;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();

    CoreFrameReader(CoreConnection connection, PendingRequests requests) {
        this.connection = connection;
        this.requests = requests;
    }

    void read(DirectBuffer buffer, int offset, int length) {
        switch (header.wrap(buffer, offset).templateId()) {
            case DeliveryDecoder.TEMPLATE_ID, DeliveryBatchDecoder.TEMPLATE_ID -> onDeliveries(buffer, offset, length);
            case SendConfirmedDecoder.TEMPLATE_ID ->
                on(new SendConfirmedDecoder().wrapAndApplyHeader(buffer, offset, header));
            case SendRejectedDecoder.TEMPLATE_ID ->
                on(new SendRejectedDecoder().wrapAndApplyHeader(buffer, offset, header));
            case ProducerCreditDecoder.TEMPLATE_ID ->
                on(new ProducerCreditDecoder().wrapAndApplyHeader(buffer, offset, header));
            case SendRateLimitDecoder.TEMPLATE_ID ->
                on(new SendRateLimitDecoder().wrapAndApplyHeader(buffer, offset, header));
            case AcknowledgeConfirmedDecoder.TEMPLATE_ID ->
                connection
                        .consumers()
                        .onSettlementsConfirmed(new AcknowledgeConfirmedDecoder()
                                .wrapAndApplyHeader(buffer, offset, header)
                                .sequence());
            case ResponseDecoder.TEMPLATE_ID -> on(new ResponseDecoder().wrapAndApplyHeader(buffer, offset, header));
            case SessionOpenedDecoder.TEMPLATE_ID ->
                on(new SessionOpenedDecoder().wrapAndApplyHeader(buffer, offset, header));
            case ConsumerOpenedDecoder.TEMPLATE_ID ->
                requests.complete(
                        new ConsumerOpenedDecoder()
                                .wrapAndApplyHeader(buffer, offset, header)
                                .request(),
                        null,
                        null);
            case DestinationCheckedDecoder.TEMPLATE_ID ->
                on(new DestinationCheckedDecoder().wrapAndApplyHeader(buffer, offset, header));
            case BrowsedDecoder.TEMPLATE_ID -> on(new BrowsedDecoder().wrapAndApplyHeader(buffer, offset, header));
            case BrowseResponseDecoder.TEMPLATE_ID ->
                on(new BrowseResponseDecoder().wrapAndApplyHeader(buffer, offset, header));
            case InspectedDecoder.TEMPLATE_ID -> on(new InspectedDecoder().wrapAndApplyHeader(buffer, offset, header));
            case CheckAckTimeoutDecoder.TEMPLATE_ID ->
                on(new CheckAckTimeoutDecoder().wrapAndApplyHeader(buffer, offset, header));
            default -> readConnectionFrame(buffer, offset);
        }
    }

    private void readConnectionFrame(DirectBuffer buffer, int offset) {
        switch (header.templateId()) {
            case ChallengeDecoder.TEMPLATE_ID ->
                connection
                        .login()
                        .onResponse(new ChallengeDecoder()
                                .wrapAndApplyHeader(buffer, offset, header)
                                .serverFirst());
            case AuthenticatedDecoder.TEMPLATE_ID ->
                connection
                        .login()
                        .onResponse(new AuthenticatedDecoder()
                                .wrapAndApplyHeader(buffer, offset, header)
                                .serverFinal());
            case WelcomeDecoder.TEMPLATE_ID ->
                connection.onWelcome((int) new WelcomeDecoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .maxMessageLength());
            case DisconnectDecoder.TEMPLATE_ID -> {
                DisconnectDecoder frame = new DisconnectDecoder().wrapAndApplyHeader(buffer, offset, header);
                connection.end(frame.code() == 0 ? null : CoreError.of(frame.code(), frame.reason()));
            }
            default -> {
                // Heartbeats, and frames for clients that route between shards.
            }
        }
    }

    private void onDeliveries(DirectBuffer buffer, int offset, int length) {
        DeliveryDecoder frame = new DeliveryDecoder()
                .wrap(buffer, offset + Protocol.HEADER_LENGTH, header.blockLength(), header.version());
        CoreConsumer consumer = connection.consumers().find((int) frame.consumer());
        if (consumer == null) {
            // It was closed meanwhile, which requeues these.
            return;
        }
        long id = frame.deliveryId();
        int count = frame.deliveryCount();
        int start = frame.limit() + DeliveryDecoder.messageHeaderLength();
        int first = frame.messageLength();
        consumer.onDelivery(new CoreDelivery(id, count, copy(buffer, start, first, frame.checksum())), first);
        if (header.templateId() == DeliveryBatchDecoder.TEMPLATE_ID) {
            MessageBatch batch = new MessageBatch().wrap(buffer, start + first, offset + length);
            while (batch.hasNext() && batch.next()) {
                byte[] message = copy(buffer, batch.offset(), batch.length(), batch.checksum());
                consumer.onDelivery(new CoreDelivery(++id, count, message), batch.length());
            }
        }
    }

    private static byte[] copy(DirectBuffer buffer, int offset, int length, int checksum) {
        if (!MessageChecksum.matches(checksum, buffer, offset, length)) {
            throw new IllegalStateException("message does not match its checksum: length=" + length);
        } else if (MessageCompression.isCompressed(buffer, offset, length)) {
            return MessageCompression.decompress(buffer, offset, length);
        }
        byte[] message = new byte[length];
        buffer.getBytes(offset, message);
        return message;
    }

    private void on(SendConfirmedDecoder frame) {
        connection.withSession(frame.session(), session -> session.onConfirmed(frame.sequence()));
    }

    private void on(SendRejectedDecoder frame) {
        CoreError error = CoreError.of(frame.code(), frame.text());
        connection.withSession(frame.session(), session -> session.onRejected(frame.sequence(), error));
    }

    private void on(ProducerCreditDecoder frame) {
        connection.withSession(frame.session(), session -> session.onCredit(frame.bytes()));
    }

    private void on(SendRateLimitDecoder frame) {
        connection.setSendRateLimit(frame.bytesPerSecond());
        connection.withSession(frame.session(), session -> session.setThrottled(frame.throttled() == 1));
    }

    private void on(CheckAckTimeoutDecoder frame) {
        CoreConsumer consumer = connection.consumers().find((int) frame.consumer());
        if (consumer != null && frame.recall() != 1) {
            consumer.timeOut(frame.timeoutMs());
        }
    }

    private void on(ResponseDecoder frame) {
        requests.complete(frame.request(), null, frame.code() == 0 ? null : CoreError.of(frame.code(), frame.text()));
    }

    private void on(SessionOpenedDecoder frame) {
        requests.complete(frame.request(), frame.creditBytes(), null);
    }

    private void on(DestinationCheckedDecoder frame) {
        requests.complete(frame.request(), frame.destinationKind(), null);
    }

    private void on(BrowsedDecoder frame) {
        int start = frame.limit() + BrowsedDecoder.messageHeaderLength();
        byte[] message = copy(frame.buffer(), start, frame.messageLength(), frame.checksum());
        connection
                .consumers()
                .onBrowsed(
                        (int) frame.request(), new CoreDelivery(frame.messageNumber(), frame.deliveryCount(), message));
    }

    private void on(BrowseResponseDecoder frame) {
        requests.complete(
                frame.request(),
                new BrowsePosition(frame.lastMessage(), frame.priority(), frame.afterMessage(), frame.complete() == 1),
                null);
    }

    private void on(InspectedDecoder frame) {
        requests.complete(frame.request(), new CoreDestinations.ReportPage(ReceivedRow.all(frame)), null);
    }
}
