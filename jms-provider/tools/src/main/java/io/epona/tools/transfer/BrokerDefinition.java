package io.epona.tools.transfer;

import io.epona.protocol.row.Row;

/** A destination, durable subscription or schedule, without messages. */
public sealed interface BrokerDefinition
        permits DestinationDefinition, DurableSubscriptionDefinition, ScheduleDefinition {
    /** One of {@link BrokerDefinitions#KINDS}. */
    String kind();

    /** Its identity, as {@code key=value} pairs for messages. */
    String describe();

    /** Its form in a definitions file and in an export. */
    Row row();
}
