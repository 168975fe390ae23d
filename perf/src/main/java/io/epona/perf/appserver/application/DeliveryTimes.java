package io.epona.perf.appserver.application;

import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;

/** The times at which the beans were called, in ascending order. Thread-safe. */
@Singleton
public class DeliveryTimes {
    private final List<Long> timesNs = new ArrayList<>();

    synchronized void record() {
        timesNs.add(System.nanoTime());
    }

    /** Returns the times since the last call. */
    synchronized List<Long> drain() {
        List<Long> drained = List.copyOf(timesNs);
        timesNs.clear();
        return drained;
    }
}
