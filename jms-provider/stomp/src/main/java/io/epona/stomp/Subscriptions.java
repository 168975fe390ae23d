package io.epona.stomp;

import io.epona.gateway.GatewaySocket;
import io.epona.gateway.core.Completion;
import io.epona.gateway.core.ConsumerSpec;
import io.epona.protocol.text.JmsNameValidator;
import io.epona.stomp.frame.Frame;
import io.epona.stomp.frame.StompException;
import io.epona.stomp.frame.StompVersion;
import io.epona.stomp.transport.ClientTransport;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** A connection's subscriptions by id, and their unacknowledged messages by ack id. They take turns at a full socket. */
final class Subscriptions {
    private static final int SUBSCRIPTION_BYTES = 512;
    private static final int UNACKNOWLEDGED_BYTES = 160;

    private final GatewaySocket socket;
    private final ClientTransport transport;
    private final StompVersion version;
    private final Map<String, Subscription> byId = new HashMap<>();
    private final Map<String, Subscription> byAckId = new HashMap<>();
    private final Set<Subscription> waitingForSocket = new LinkedHashSet<>();
    private long deliveryCount;
    private long heldBytes;

    Subscriptions(GatewaySocket socket, ClientTransport transport, StompVersion version) {
        this.socket = socket;
        this.transport = transport;
        this.version = version;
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

    /**
     * Returns an ack id that no unacknowledged message has. Before STOMP 1.2 that is the message id, which needs a
     * suffix if another subscription has the same message.
     *
     * @param messageId null if the message has none, or no client will acknowledge it
     */
    String register(Subscription subscription, String messageId) {
        String ackId = version == StompVersion.V1_2 || !isUsable(messageId) ? null : messageId;
        while (ackId == null || byAckId.putIfAbsent(ackId, subscription) != null) {
            ackId = (ackId == null ? "" : messageId + "#") + ++deliveryCount;
        }
        heldBytes += UNACKNOWLEDGED_BYTES + ackId.length();
        return ackId;
    }

    /** Whether a client can return this id unchanged. */
    private static boolean isUsable(String messageId) {
        return JmsNameValidator.findProblem(messageId) == null && messageId.equals(messageId.strip());
    }

    void unregister(String ackId) {
        byAckId.remove(ackId);
        heldBytes -= UNACKNOWLEDGED_BYTES + ackId.length();
    }

    /** Returns the ack id of an {@code ACK} or {@code NACK} frame. */
    String ackIdOf(Frame frame) {
        if (version != StompVersion.V1_2) {
            return frame.required("message-id");
        }
        long number = Frame.parseNumber(frame.required("id"));
        if (number < 1 || number > deliveryCount) {
            throw frame.invalid("id", "the ack header of a MESSAGE frame");
        }
        return Long.toString(number);
    }

    /**
     * Returns null unless the message awaits the client's acknowledgement.
     *
     * @param id of the subscription, or null. Before STOMP 1.2, another one may have the same ack id by now
     */
    Subscription holderOf(String ackId, String id) {
        Subscription subscription = byAckId.get(ackId);
        boolean isOther = version != StompVersion.V1_2 && id != null && byId.get(id) != subscription;
        return subscription == null || subscription.isAutomatic() || isOther ? null : subscription;
    }

    /** See {@link Subscription#onEndedByClient}. */
    void onEndedByClient() {
        byId.values().forEach(Subscription::onEndedByClient);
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
        return heldBytes;
    }
}
