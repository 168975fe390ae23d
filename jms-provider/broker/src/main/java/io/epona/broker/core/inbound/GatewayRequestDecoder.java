package io.epona.broker.core.inbound;

import io.epona.broker.destination.delivery.RedeliveryCause;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.session.BrokerConnection;
import io.epona.broker.session.BrokerConsumer;
import io.epona.broker.session.DestinationCheckHandler;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.CheckDestinationDecoder;
import io.epona.protocol.wire.ClientGoneDecoder;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.FailDeliveriesDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.SubscriptionScopeDecoder;
import org.agrona.DirectBuffer;

/** Decodes the frames that exist for the gateways of other protocols. Event loop only. */
public final class GatewayRequestDecoder {
    private final DestinationCheckHandler destinationChecks;
    private final FailDeliveriesDecoder failDeliveries = new FailDeliveriesDecoder();
    private final SubscriptionScopeDecoder subscriptionScope = new SubscriptionScopeDecoder();
    private final CheckDestinationDecoder checkDestination = new CheckDestinationDecoder();

    public GatewayRequestDecoder(DestinationCheckHandler destinationChecks) {
        this.destinationChecks = destinationChecks;
    }

    /** @return false if the frame is of another kind */
    boolean handle(BrokerConnection connection, MessageHeaderDecoder header, DirectBuffer buffer, int offset) {
        switch (header.templateId()) {
            case FailDeliveriesDecoder.TEMPLATE_ID ->
                fail(connection, failDeliveries.wrapAndApplyHeader(buffer, offset, header));
            case SubscriptionScopeDecoder.TEMPLATE_ID ->
                connection.setSubscriptionScope(subscriptionScope
                        .wrapAndApplyHeader(buffer, offset, header)
                        .clientId());
            case ClientGoneDecoder.TEMPLATE_ID -> connection.onClientGone();
            case CheckDestinationDecoder.TEMPLATE_ID ->
                check(connection, checkDestination.wrapAndApplyHeader(buffer, offset, header));
            default -> {
                return false;
            }
        }
        return true;
    }

    private static void fail(BrokerConnection connection, FailDeliveriesDecoder frame) {
        BrokerConsumer consumer = connection.consumers().find((int) frame.consumer());
        if (consumer != null) {
            for (FailDeliveriesDecoder.RangesDecoder range : frame.ranges()) {
                if (frame.deadLetter() != 0) {
                    consumer.fail(range.from(), range.to(), RedeliveryCause.REJECTED);
                } else if (frame.lost() == 1) {
                    consumer.requeueLost(range.from(), range.to());
                } else if (frame.released() == 1) {
                    consumer.release(range.from(), range.to());
                } else {
                    consumer.fail(range.from(), range.to(), RedeliveryCause.FAILED);
                }
            }
            connection.consumers().removeIfSettled(consumer);
        }
    }

    private void check(BrokerConnection connection, CheckDestinationDecoder frame) {
        short kind = frame.destinationKindRaw();
        if (kind != DestinationKind.NONE.value()
                && kind != DestinationKind.QUEUE.value()
                && kind != DestinationKind.TOPIC.value()) {
            throw new ProtocolViolationException(ErrorCode.MALFORMED_FRAME, "unknown destination kind: kind=" + kind);
        }
        destinationChecks.check(
                connection, frame.request(), frame.destinationKind(), frame.destination(), frame.sends() != 0);
    }
}
