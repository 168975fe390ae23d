package io.epona.jms.placement;

import java.util.List;

/**
 * The shards that have some destinations.
 *
 * @param destinations {@code queue://pattern} or {@code topic://pattern}
 */
public record Placement(String destinations, List<Integer> shards, boolean isUnordered) {}
