package io.epona.perf.workload;

import java.util.Map;

/**
 * The producer settings of a workload.
 *
 * @param producers the number of threads, each with its own connection
 * @param ratePerS total messages per second; 0: closed loop, as fast as sends are confirmed
 * @param window maximum unconfirmed asynchronous sends per producer; 0: blocking sends
 * @param batch messages per transaction; 0: not transacted
 * @param isPersistent the delivery mode
 * @param inFlightLimit producers pause while this many messages are confirmed but not yet received; 0: no limit
 */
public record ProducerSettings(
        int producers, double ratePerS, int window, int batch, boolean isPersistent, int inFlightLimit) {
    /** Checks the ranges. */
    public ProducerSettings {
        OptionRangeCheck.require("producers", producers, 1, 10_000);
        OptionRangeCheck.require("window", window, 0, 1_000_000);
        OptionRangeCheck.require("batch", batch, 0, 100_000);
        OptionRangeCheck.require("in-flight", inFlightLimit, 0, Integer.MAX_VALUE);
        if (!(ratePerS >= 0 && ratePerS <= 1e8)) {
            throw new IllegalArgumentException("value not allowed: rate=" + ratePerS + " allowed=0..100000000");
        }
        if (window > 0 && batch > 0) {
            throw new IllegalArgumentException(
                    "choose a window or transactions, not both: window=" + window + " batch=" + batch);
        }
    }

    /** Whether sends follow a fixed schedule instead of the confirmations. */
    public boolean isOpenLoop() {
        return ratePerS > 0;
    }

    void describeTo(Map<String, Object> map) {
        map.put("producers", producers);
        map.put("ratePerS", ratePerS);
        map.put("window", window);
        map.put("batch", batch);
        map.put("persistent", isPersistent);
        map.put("inFlight", inFlightLimit);
    }
}
