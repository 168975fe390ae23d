package io.epona.cluster;

import io.epona.broker.replica.Place;

/** Consecutive batches of one term, with both ends. */
public record BatchRange(Place first, Place last) {
    public long count() {
        return last.sequence() - first.sequence() + 1;
    }

    @Override
    public String toString() {
        return first + "-" + last;
    }
}
