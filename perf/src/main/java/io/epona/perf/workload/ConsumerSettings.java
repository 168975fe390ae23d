package io.epona.perf.workload;

import java.util.Map;

/**
 * The consumer settings of a workload.
 *
 * @param consumers the number of threads, each with its own connection
 * @param acknowledge the acknowledgement mode
 * @param batch messages per transaction or CLIENT acknowledgement
 * @param usesListener whether to use a MessageListener instead of receive()
 * @param usesSelectors whether each consumer selects its share by a property
 */
public record ConsumerSettings(
        int consumers, Acknowledge acknowledge, int batch, boolean usesListener, boolean usesSelectors) {
    /** How a consumer acknowledges. */
    public enum Acknowledge {
        AUTO,
        DUPS_OK,
        CLIENT,
        TRANSACTED
    }

    /** Checks the ranges. */
    public ConsumerSettings {
        OptionRangeCheck.require("consumers", consumers, 1, 10_000);
        OptionRangeCheck.require("consumer-batch", batch, 1, 100_000);
        if (acknowledge == Acknowledge.TRANSACTED && usesListener) {
            throw new IllegalArgumentException(
                    "a transacted consumer requires receive(), because a listener cannot detect"
                            + " when to commit the last batch: consume=listener ack=transacted");
        }
        if (acknowledge == Acknowledge.CLIENT && usesListener) {
            throw new IllegalArgumentException("a CLIENT consumer requires receive(), because a listener cannot detect"
                    + " when to acknowledge the last batch: consume=listener ack=client");
        }
    }

    void describeTo(Map<String, Object> map) {
        map.put("consumers", consumers);
        map.put("acknowledge", acknowledge.name());
        map.put("consumerBatch", batch);
        map.put("listener", usesListener);
        map.put("selectors", usesSelectors);
    }
}
