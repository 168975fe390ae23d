package io.epona.stomp;

import io.epona.gateway.GatewaySocket;
import io.epona.gateway.core.Completion;
import io.epona.gateway.core.ConsumerSpec;
import io.epona.gateway.core.CoreConsumer;
import io.epona.gateway.core.CoreDelivery;
import io.epona.gateway.core.Settlement;
import io.epona.gateway.message.Address;
import io.epona.gateway.message.GatewayMessage;
import io.epona.gateway.message.InvalidMessageException;
import io.epona.logging.AsyncLogger;
import io.epona.shaded.io.netty.channel.ChannelFuture;
import io.epona.stomp.frame.FrameEncoder;
import io.epona.stomp.frame.StompVersion;
import io.epona.stomp.message.EponaToStomp;
import io.epona.stomp.message.StompDestination;
import io.epona.stomp.transport.ClientTransport;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * A consumer in the core, whose deliveries become {@code MESSAGE} frames. In the mode {@code auto}, a message is
 * acknowledged once the operating system has its frame, so those that a lost client's socket never took are requeued.
 */
final class Subscription {
    private static final AsyncLogger LOGGER = AsyncLogger.of(Subscription.class);

    private final Subscriptions owner;
    private final GatewaySocket socket;
    private final ClientTransport transport;
    private final SubscribeRequest request;
    private final Address address;
    /** Delivery ids by ack id, oldest first. */
    private final Map<String, Long> unacknowledged = new LinkedHashMap<>();

    private CoreConsumer consumer;
    private boolean isClosed;

    Subscription(
            Subscriptions owner,
            GatewaySocket socket,
            ClientTransport transport,
            SubscribeRequest request,
            Address address) {
        this.owner = owner;
        this.socket = socket;
        this.transport = transport;
        this.request = request;
        this.address = address;
    }

    void open(ConsumerSpec spec, Completion onOpened) {
        consumer = socket.core().consumers().open(spec, this::deliver, onOpened);
        updateCredit();
    }

    SubscribeRequest request() {
        return request;
    }

    Address address() {
        return address;
    }

    CoreConsumer consumer() {
        return consumer;
    }

    boolean isAutomatic() {
        return request.mode() == SubscribeRequest.AckMode.AUTO;
    }

    boolean isClosed() {
        return isClosed;
    }

    private void updateCredit() {
        consumer.setCredit(request.prefetch() - unacknowledged.size());
    }

    /** Writes the messages that have arrived, as far as the socket takes them. */
    void deliver() {
        long nowMs = socket.core().nowMs();
        while (socket.isWritable()) {
            CoreDelivery delivery = owner.isDelivering() ? consumer.poll() : null;
            if (delivery == null) {
                return;
            } else if (delivery.expirationMs() > 0 && delivery.expirationMs() <= nowMs) {
                skip(delivery, Settlement.EXPIRE);
            } else {
                tryWrite(delivery);
            }
        }
        owner.awaitSocket(this);
    }

    private void skip(CoreDelivery delivery, Settlement settlement) {
        consumer.settle(delivery.id(), settlement);
        updateCredit();
    }

    private void tryWrite(CoreDelivery delivery) {
        try {
            GatewayMessage message = GatewayMessage.decode(delivery.message());
            FrameEncoder frame = new FrameEncoder("MESSAGE", owner.version());
            EponaToStomp.convert(message, delivery.deliveryCount(), frame);
            write(delivery, message, frame);
        } catch (InvalidMessageException e) {
            LOGGER.warn(
                    "message cannot be converted, and is dead-lettered: destination={} cause={}",
                    address.name(),
                    e.getMessage());
            skip(delivery, Settlement.DEAD_LETTER);
        }
    }

    private void write(CoreDelivery delivery, GatewayMessage message, FrameEncoder frame) {
        boolean coversOthers = request.mode() == SubscribeRequest.AckMode.CLIENT && !unacknowledged.isEmpty();
        String ackId = owner.ackIds()
                .register(
                        this, isAutomatic() ? null : message.messageId(), coversOthers && delivery.deliveryCount() > 1);
        unacknowledged.put(ackId, delivery.id());
        boolean hasAckHeader = !isAutomatic() && owner.version() == StompVersion.V1_2;
        boolean keepsMessageId = message.messageId() != null && (isAutomatic() || hasAckHeader);
        Address destination = message.destination();
        frame.header("subscription", request.id())
                .header(
                        "destination",
                        destination.equals(address) ? request.destination() : StompDestination.format(destination))
                .header("message-id", keepsMessageId ? message.messageId() : ackId)
                .header("ack", hasAckHeader ? ackId : null);
        ChannelFuture written = transport.write(frame);
        if (isAutomatic()) {
            written.addListener(result -> socket.core().guard(() -> {
                if (result.isSuccess() && unacknowledged.containsKey(ackId)) {
                    take(ackId, this::acknowledge);
                }
            }));
        }
    }

    private void acknowledge(long deliveryId) {
        consumer.settle(deliveryId, Settlement.ACKNOWLEDGE);
    }

    /** Passes on the deliveries that a client's frame settles: in the mode {@code client}, the earlier ones too. */
    void take(AckIds.Match match, LongConsumer action) {
        boolean isCumulative = request.mode() == SubscribeRequest.AckMode.CLIENT && !match.isAlone();
        String taken;
        do {
            taken = isCumulative ? unacknowledged.keySet().iterator().next() : match.ackId();
            take(taken, action);
        } while (!taken.equals(match.ackId()));
    }

    private void take(String ackId, LongConsumer action) {
        owner.ackIds().unregister(ackId);
        action.accept(unacknowledged.remove(ackId));
        updateCredit();
    }

    /**
     * The client unsubscribes or disconnects. In the mode {@code auto} it reads the messages that still wait for the
     * socket before its receipt, so requeuing them would duplicate them.
     */
    void onEndedByClient() {
        if (isAutomatic() && socket.isOutputOpen()) {
            List.copyOf(unacknowledged.keySet()).forEach(ackId -> take(ackId, this::acknowledge));
        }
    }

    /** Requeues the unacknowledged messages. */
    void close(Completion onClosed) {
        onEndedByClient();
        isClosed = true;
        unacknowledged.keySet().forEach(owner.ackIds()::unregister);
        unacknowledged.clear();
        consumer.close(onClosed);
    }
}
