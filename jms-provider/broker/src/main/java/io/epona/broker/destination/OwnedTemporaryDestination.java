package io.epona.broker.destination;

import io.epona.broker.message.queue.MessageQueue;
import java.util.List;

/** A temporary queue or topic, which is deleted when the connection that created it closes. */
public final class OwnedTemporaryDestination {
    private final String name;
    private final MessageQueue queue;
    private final Topic topic;
    private final SendDestination sendDestination;
    private SendingConnectionIdentity owner;

    OwnedTemporaryDestination(MessageQueue queue) {
        this.name = queue.name();
        this.queue = queue;
        this.topic = null;
        this.sendDestination = SendDestination.of(queue);
    }

    OwnedTemporaryDestination(Topic topic) {
        this.name = topic.name();
        this.queue = null;
        this.topic = topic;
        this.sendDestination = SendDestination.of(topic);
    }

    public String name() {
        return name;
    }

    public boolean isQueue() {
        return queue != null;
    }

    /** Null if it is a topic. */
    public MessageQueue queue() {
        return queue;
    }

    /** Null if it is a queue. */
    Topic topic() {
        return topic;
    }

    public SendDestination sendDestination() {
        return sendDestination;
    }

    List<MessageQueue> queues() {
        return isQueue() ? List.of(queue) : topic.subscriptions();
    }

    /** The connection that created it; null until that connection has resumed after a restart. */
    SendingConnectionIdentity owner() {
        return owner;
    }

    void setOwner(SendingConnectionIdentity newOwner) {
        owner = newOwner;
    }

    public boolean hasConsumers() {
        return isQueue() ? queue.consumerCount() > 0 : !topic.subscriptions().isEmpty();
    }
}
