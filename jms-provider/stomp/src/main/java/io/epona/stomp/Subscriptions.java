package io.epona.stomp;

import io.epona.gateway.GatewaySocket;
import io.epona.gateway.core.Completion;
import io.epona.gateway.core.ConsumerSpec;
import io.epona.stomp.frame.Frame;
import io.epona.stomp.frame.StompException;
import io.epona.stomp.frame.StompVersion;
import io.epona.stomp.transport.ClientTransport;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * A connection's subscriptions by id, and their unacknowledged messages by ack id. They take turns at a full socket.
 */
final class Subscriptions {
    private static final int SUBSCRIPTION_BYTES = 512;

    private final GatewaySocket socket;
    private final ClientTransport transport;
    private final StompVersion version;
    private final Map<String, Subscription> byId = new HashMap<>();
    private final AckIds ackIds;
    private final Set<Subscription> waitingForSocket = new LinkedHashSet<>();
    private long heldBytes;
    private boolean isDelivering = true;

    Subscriptions(GatewaySocket socket, ClientTransport transport, StompVersion version) {
        this.socket = socket;
        this.transport = transport;
        this.version = version;
        this.ackIds = new AckIds(version, socket.host().platform().random().nextLong());
    }

    /** Returns the id for a {@code SUBSCRIBE} frame. In STOMP 1.0, the destination stands in for a missing one. */
    String newId(Frame frame) {
        String id = version == StompVersion.V1_0 ? frame.name("id", "destination") : frame.requiredName("id");
        if (byId.containsKey(id)) {
            throw StompException.violation("subscription id is in use: id=" + StompException.excerpt(id));
        }
        return id;
    }

    void open(SubscribeRequest request, ConsumerSpec spec, Completion onOpened) {
        Subscription subscription = new Subscription(this, socket, transport, request, spec.address());
        byId.put(request.id(), subscription);
        heldBytes += bytesOf(request);
        subscription.open(spec, onOpened);
    }

    /** Returns the subscription that an {@code UNSUBSCRIBE} frame names; null if it is not open. */
    Subscription find(Frame frame) {
        String destination = frame.header("destination");
        if (frame.header("id") != null || destination == null) {
            return byId.get(frame.header("id"));
        }
        return byId.values().stream()
                .filter(subscription -> subscription.request().destination().equals(destination))
                .findAny()
                .orElse(null);
    }

    void close(Subscription subscription, Completion onClosed) {
        byId.remove(subscription.request().id());
        waitingForSocket.remove(subscription);
        heldBytes -= bytesOf(subscription.request());
        subscription.close(onClosed);
    }

    private static int bytesOf(SubscribeRequest request) {
        return SUBSCRIPTION_BYTES
                + request.id().length()
                + 2 * request.destination().length();
    }

    StompVersion version() {
        return version;
    }

    AckIds ackIds() {
        return ackIds;
    }

    /** Returns the delivery that an {@code ACK} or {@code NACK} frame names; null unless it awaits acknowledgement. */
    AckIds.Match findDelivery(Frame frame) {
        String id = frame.header("subscription");
        return ackIds.find(frame, subscription -> id == null || byId.get(id) == subscription);
    }

    /** See {@link Subscription#onEndedByClient}. */
    void onEndedByClient() {
        byId.values().forEach(Subscription::onEndedByClient);
    }

    /** The connection is about to close. */
    void stopDeliveries() {
        isDelivering = false;
    }

    boolean isDelivering() {
        return isDelivering;
    }

    void awaitSocket(Subscription subscription) {
        waitingForSocket.add(subscription);
    }

    void onWritable() {
        while (socket.isWritable() && !waitingForSocket.isEmpty()) {
            Subscription first = waitingForSocket.iterator().next();
            waitingForSocket.remove(first);
            first.deliver();
        }
    }

    long heldBytes() {
        return heldBytes + ackIds.heldBytes();
    }
}
