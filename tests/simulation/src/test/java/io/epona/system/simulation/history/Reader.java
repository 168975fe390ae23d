package io.epona.system.simulation.history;

/**
 * A consumer, from its creation to its close.
 *
 * @param source its queue or subscription
 * @param isExclusive whether no other consumer of the source can exist at the broker, not even of a lost connection
 * @param mayBeStale whether an outage may have let the broker pass its prefetched messages to others
 */
public record Reader(String source, int session, long openedStep, boolean isExclusive, boolean mayBeStale) {}
