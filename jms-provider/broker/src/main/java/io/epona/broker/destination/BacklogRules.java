package io.epona.broker.destination;

import io.epona.broker.settings.DestinationLimits;

/**
 * The settings that decide which of a destination's messages a queue keeps.
 *
 * @param lastValueKey the property by which newer messages replace older ones; empty for none
 */
record BacklogRules(DestinationLimits limits, String lastValueKey) {
    static final BacklogRules NONE = new BacklogRules(DestinationLimits.NONE, "");

    BacklogRules {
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
