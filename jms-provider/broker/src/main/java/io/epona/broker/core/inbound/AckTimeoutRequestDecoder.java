package io.epona.broker.core.inbound;

import io.epona.broker.session.AckTimeoutHandler;
import io.epona.broker.session.BrokerConnection;
import io.epona.broker.session.BrokerConsumer;
import io.epona.broker.transaction.DeliveryIdRange;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.Demand;
import io.epona.protocol.wire.IsolationGrantedDecoder;
import io.epona.protocol.wire.KeepGroupDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.ReportDemandDecoder;
import io.epona.protocol.wire.StartFetchDecoder;
import io.epona.protocol.wire.SuspendConsumerDecoder;
import io.epona.protocol.wire.TimeOutDeliveriesDecoder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * Decodes the frames with which a client applies the acknowledgement timeout, answers a recall, keeps a group and
 * starts to fetch. Event loop only.
 */
public final class AckTimeoutRequestDecoder {
    private final AckTimeoutHandler handler;
    private final KeepGroupDecoder keepGroup = new KeepGroupDecoder();

    public AckTimeoutRequestDecoder(AckTimeoutHandler handler) {
        this.handler = handler;
    }

    /** @return false if the frame is of another kind */
    boolean handle(BrokerConnection connection, MessageHeaderDecoder header, DirectBuffer buffer, int offset) {
        switch (header.templateId()) {
            case SuspendConsumerDecoder.TEMPLATE_ID -> {
                SuspendConsumerDecoder frame = new SuspendConsumerDecoder().wrapAndApplyHeader(buffer, offset, header);
                handler.suspend(
                        connection,
                        (int) frame.consumer(),
                        frame.firstUnreceivedId(),
                        frame.nextDeliveryId(),
                        frame.recalled() == 1,
                        frame.working() == 1);
            }
            case ReportDemandDecoder.TEMPLATE_ID -> {
                ReportDemandDecoder frame = new ReportDemandDecoder().wrapAndApplyHeader(buffer, offset, header);
                handler.onDemand(
                        connection,
                        (int) frame.consumer(),
                        EnumFieldDecoder.of(frame::demand, Demand.NULL_VAL),
                        frame.nextDeliveryId());
            }
            case KeepGroupDecoder.TEMPLATE_ID -> {
                KeepGroupDecoder frame = keepGroup.wrapAndApplyHeader(buffer, offset, header);
                handler.keepGroup(connection, (int) frame.consumer(), frame.groupHash());
            }
            case IsolationGrantedDecoder.TEMPLATE_ID -> handler.onIsolationGranted(connection);
            case StartFetchDecoder.TEMPLATE_ID ->
                startFetch(connection, new StartFetchDecoder().wrapAndApplyHeader(buffer, offset, header));
            case TimeOutDeliveriesDecoder.TEMPLATE_ID ->
                timeOut(connection, new TimeOutDeliveriesDecoder().wrapAndApplyHeader(buffer, offset, header));
            default -> {
                return false;
            }
        }
        return true;
    }

    private static void startFetch(BrokerConnection connection, StartFetchDecoder frame) {
        BrokerConsumer consumer = connection.consumers().find((int) frame.consumer());
        StartFetchDecoder.CachedDecoder cached = frame.cached();
        long[] numbers = new long[Math.min(cached.count(), Protocol.MAX_CACHED_COUNT)];
        for (int i = 0; i < numbers.length; i++) {
            numbers[i] = cached.next().messageNumber();
        }
        if (consumer != null) {
            consumer.startFetch(frame.firstRation(), frame.nextDeliveryId(), numbers);
        }
    }

    private void timeOut(BrokerConnection connection, TimeOutDeliveriesDecoder frame) {
        int consumer = (int) frame.consumer();
        List<DeliveryIdRange> ranges = new ArrayList<>();
        for (TimeOutDeliveriesDecoder.RangesDecoder range : frame.ranges()) {
            ranges.add(new DeliveryIdRange(consumer, range.from(), range.to()));
        }
        if (frame.recalled() == 1) {
            handler.onRecalled(connection, frame.request(), consumer, ranges);
        } else {
            handler.timeOut(connection, frame.request(), consumer, ranges);
        }
    }
}
