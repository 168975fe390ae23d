package io.epona.stomp;

import io.epona.gateway.core.ConsumerSpec;
import io.epona.gateway.message.Address;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.text.JmsNameValidator;
import io.epona.protocol.wire.DestinationKind;
import io.epona.stomp.frame.Frame;
import io.epona.stomp.frame.StompException;
import io.epona.stomp.message.StompDestination;

/**
 * The request of a {@code SUBSCRIBE} frame, from the headers of STOMP, Artemis, ActiveMQ Classic or RabbitMQ.
 *
 * @param destination as the client has written it
 * @param prefetch how many messages may be unacknowledged
 */
record SubscribeRequest(String id, String destination, AckMode mode, int prefetch) {
    private static final int DEFAULT_PREFETCH = 1_000;
    private static final int MAX_PREFETCH = 65_535;
    /** Classic has also accepted the misspelled one for years. */
    private static final String[] DURABLE_NAME = {
        "durable-subscription-name", "durable-subscriber-name", "activemq.subscriptionName", "activemq.subcriptionName"
    };

    private static final String QUEUE_NAME = "x-queue-name";

    enum AckMode {
        AUTO,
        CLIENT,
        CLIENT_INDIVIDUAL
    }

    static SubscribeRequest of(Frame frame, String id) {
        if (frame.flag("browser")) {
            // Ignoring the header would consume the messages.
            throw new StompException(ErrorCode.NOT_SUPPORTED, "STOMP clients cannot browse: header=browser");
        }
        AckMode mode = switch (frame.headers().getOrDefault("ack", "auto")) {
            case "auto" -> AckMode.AUTO;
            case "client" -> AckMode.CLIENT;
            case "client-individual" -> AckMode.CLIENT_INDIVIDUAL;
            default -> throw frame.invalid("ack", "auto,client,client-individual");
        };
        return new SubscribeRequest(id, frame.required("destination"), mode, prefetch(frame));
    }

    private static int prefetch(Frame frame) {
        long count = frame.number(-1, "prefetch-count");
        if (count < 0) {
            boolean hasNoWindow = "0".equals(frame.header("consumer-window-size"));
            count = Math.max(1, frame.number(hasNoWindow ? 1 : DEFAULT_PREFETCH, "activemq.prefetchSize"));
        }
        return count == 0 ? MAX_PREFETCH : (int) Math.min(count, MAX_PREFETCH);
    }

    /** @param address its kind is known */
    static ConsumerSpec spec(Frame frame, String id, Address address, String clientId) {
        String selector = frame.headers().getOrDefault("selector", "").strip();
        if (address.kind() != DestinationKind.TOPIC) {
            return new ConsumerSpec(address, selector, false, null, frame.flag("auto-delete"));
        }
        String name = durableName(frame, id, address);
        ConsumerSpec.Subscription subscription = null;
        if (name != null) {
            boolean isShared = clientId.isEmpty() || frame.header(DURABLE_NAME) == null;
            subscription = new ConsumerSpec.Subscription(clientId, name, true, isShared);
        } else if (frame.header(QUEUE_NAME) != null) {
            subscription = new ConsumerSpec.Subscription(clientId, frame.name(QUEUE_NAME), false, true);
        }
        boolean isNoLocal = frame.flag("no-local", "activemq.noLocal");
        if (isNoLocal && subscription != null && subscription.isShared()) {
            throw new StompException(ErrorCode.NOT_SUPPORTED, "a shared subscription cannot be no-local");
        }
        return new ConsumerSpec(address, selector, isNoLocal, subscription);
    }

    /**
     * Returns the durable subscription that an {@code UNSUBSCRIBE} frame deletes; null for none.
     *
     * @param address of the open subscription with the frame's id; null if there is none
     */
    static String nameToDelete(Frame frame, Address address) {
        Address topic = address;
        if (topic == null && frame.header("destination") != null) {
            topic = StompDestination.parse(frame.header("destination"), null).address();
        }
        boolean isQueue = topic != null && topic.kind() == DestinationKind.QUEUE;
        return isQueue ? null : durableName(frame, frame.header("id", "destination"), topic);
    }

    private static String durableName(Frame frame, String id, Address topic) {
        if (frame.header(DURABLE_NAME) != null) {
            return frame.name(DURABLE_NAME);
        } else if (!frame.flag("durable", "persistent") || frame.flag("auto-delete")) {
            return null;
        } else if (frame.header(QUEUE_NAME) != null) {
            return frame.name(QUEUE_NAME);
        } else if (topic == null) {
            throw StompException.violation("durable subscription is not open, and has no destination header");
        }
        // Ids such as sub-0 recur with other topics, and opening a subscription with another topic deletes its
        // messages.
        String name = topic.name() + ":" + id;
        String problem = JmsNameValidator.findProblem(name);
        if (problem != null) {
            throw StompException.violation("subscription name " + problem);
        }
        return name;
    }
}
