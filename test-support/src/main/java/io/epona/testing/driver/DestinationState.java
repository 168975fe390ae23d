package io.epona.testing.driver;

import java.util.Map;

/** What the broker lists of a destination. The counts of a topic are those of all its subscriptions. */
public record DestinationState(long messages, long inFlight, long delayed, Map<String, String> properties) {}
