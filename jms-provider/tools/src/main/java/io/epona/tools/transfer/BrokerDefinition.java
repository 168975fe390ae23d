package io.epona.tools.transfer;

import java.util.Map;

/** A destination, durable subscription or schedule, without messages. */
public sealed interface BrokerDefinition
        permits DestinationDefinition, DurableSubscriptionDefinition, ScheduleDefinition {
    /** One of {@link BrokerDefinitions#KINDS}. */
    String kind();

    /** Its identity, as {@code key=value} pairs for messages. */
    String describe();

    /** Its JSON fields. */
    Map<String, Object> fields();
}
