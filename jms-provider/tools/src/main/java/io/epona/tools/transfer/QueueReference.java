package io.epona.tools.transfer;

import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;

/**
 * Names a queue or a durable subscription in an export.
 *
 * @param destination the queue, or the subscription's topic
 * @param subscription null for a queue
 */
public record QueueReference(DestinationUri destination, SubscriptionKey subscription) {
    public static QueueReference of(MessageQueue queue) {
        QueueName name = queue.fullName();
        return new QueueReference(
                new DestinationUri(!name.isTopic(), name.destination()),
                name.isTopic() ? new SubscriptionKey(name.clientId(), name.subscription()) : null);
    }

    static QueueReference of(ImportedFields fields) throws InvalidImportException {
        DestinationUri destination = fields.permanentDestination("destination");
        return new QueueReference(destination, destination.isQueue() ? null : fields.subscriptionKey());
    }

    public Columns row() {
        return subscription == null
                ? new Columns(destination.toString(), null, null)
                : new Columns(destination.toString(), subscription.clientId(), subscription.name());
    }

    /** The reference in a line of JSON. */
    public record Columns(
            String destination,
            @Column(omit = IF_NULL) String clientId,
            @Column(omit = IF_NULL) String name) implements Row {}

    /** @return null if the broker has no such queue or subscription */
    public MessageQueue find(DestinationRegistry destinations) {
        if (subscription == null) {
            return destinations.findQueue(destination.name());
        }
        DurableSubscription found = destinations.subscription(subscription);
        return found == null ? null : found.queue();
    }
}
