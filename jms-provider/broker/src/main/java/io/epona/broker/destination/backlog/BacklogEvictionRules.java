package io.epona.broker.destination.backlog;

import io.epona.broker.settings.DestinationLimits;

/**
 * The settings that decide which of a destination's messages a queue keeps.
 *
 * @param lastValueKey the property by which newer messages replace older ones; empty for none
 */
record BacklogEvictionRules(DestinationLimits limits, String lastValueKey) {
    static final BacklogEvictionRules NONE = new BacklogEvictionRules(DestinationLimits.NONE, "");

    BacklogEvictionRules {
        limits = limits.isAny() ? limits : DestinationLimits.NONE;
    }

    boolean isAny() {
        return limits.isAny() || isKeyed();
    }

    boolean isKeyed() {
        return !lastValueKey.isEmpty();
    }

    /** Whether the limits need to know which message is the oldest. */
    boolean isOrdered() {
        return limits.isForOldest() || limits.maxAgeMs() > 0;
    }
}
