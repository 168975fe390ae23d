package io.epona.tools.transfer;

import static io.epona.protocol.row.Column.Omit.IF_EMPTY;
import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.destination.SelectorTextParser;
import io.epona.broker.destination.SubscriptionDefinition;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;

/**
 * A durable subscription.
 *
 * @param topic a topic or wildcard pattern
 * @param selector empty for all messages
 */
public record DurableSubscriptionDefinition(
        SubscriptionKey key, DestinationUri topic, String selector, boolean isShared, boolean isNoLocal)
        implements BrokerDefinition {
    public static DurableSubscriptionDefinition of(DurableSubscription subscription) {
        SubscriptionDefinition subscriptionDefinition = subscription.definition();
        return new DurableSubscriptionDefinition(
                subscription.key(),
                DestinationUri.topic(subscriptionDefinition.topic().name()),
                SelectorTextParser.text(subscriptionDefinition.selector()),
                subscriptionDefinition.isShared(),
                subscriptionDefinition.isNoLocal());
    }

    /** Reads a definition, and rejects options that no client could open it with. */
    static DurableSubscriptionDefinition of(ImportedFields fields) throws InvalidImportException {
        DurableSubscriptionDefinition definition = of(fields, fields.permanentDestination("topic"));
        if (!definition.isShared && definition.key.clientId().isEmpty()) {
            throw new InvalidImportException(
                    "a durable subscription needs a clientId, unless it has \"shared\":true: " + definition.describe());
        } else if (definition.isShared && definition.isNoLocal) {
            throw new InvalidImportException("a shared subscription cannot have noLocal: " + definition.describe());
        }
        return definition;
    }

    /** Reads all fields but the topic. */
    static DurableSubscriptionDefinition of(ImportedFields fields, DestinationUri topic) throws InvalidImportException {
        if (topic.isQueue()) {
            throw new InvalidImportException("a subscription needs a topic://name: destination=" + topic);
        }
        SubscriptionKey key = fields.subscriptionKey();
        String selector = fields.text("selector", "");
        try {
            selector = SelectorTextParser.text(SelectorTextParser.parse(selector));
        } catch (RequestRejectedException e) {
            throw new InvalidImportException("selector is invalid: " + e.getMessage());
        }
        return new DurableSubscriptionDefinition(
                key, topic, selector, fields.bool("shared", false), fields.bool("noLocal", false));
    }

    @Override
    public String kind() {
        return "subscription";
    }

    @Override
    public String describe() {
        return "subscription=" + key.name() + (key.clientId().isEmpty() ? "" : " clientId=" + key.clientId());
    }

    @Override
    public Row row() {
        return rowWithin(null);
    }

    /** Omits the topic if it is the destination of the enclosing message. */
    Columns rowWithin(DestinationUri destination) {
        return new Columns(
                topic.equals(destination) ? null : topic.toString(),
                key.clientId(),
                key.name(),
                selector,
                isShared,
                isNoLocal);
    }

    record Columns(
            @Column(omit = IF_NULL) String topic,
            String clientId,
            String name,
            @Column(omit = IF_EMPTY) String selector,
            @Column(value = "shared", omit = IF_EMPTY) boolean isShared,
            @Column(value = "noLocal", omit = IF_EMPTY) boolean isNoLocal)
            implements Row {}
}
