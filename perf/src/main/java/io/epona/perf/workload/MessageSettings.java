package io.epona.perf.workload;

import java.util.List;
import java.util.Map;

/**
 * The message settings of a workload.
 *
 * @param sizes the distribution of body sizes
 * @param priorities the priorities, used round-robin
 * @param groups the number of JMSXGroupID values, used round-robin; 0: none
 * @param hotPercent the percentage of the messages that go to the first group instead
 * @param customers the number of values of the property {@value #CUSTOMER}, used round-robin; 0: none
 * @param properties the number of further {@link MessageProperties}
 * @param body what the bodies are filled with
 */
public record MessageSettings(
        MessageSizeDistribution sizes,
        List<Integer> priorities,
        int groups,
        int hotPercent,
        int customers,
        int properties,
        BodyContent body) {
    /** The content of a body after its header. */
    public enum BodyContent {
        /** Random bytes, which do not compress. */
        RANDOM,
        /** JSON records, which compress as typical business messages do. */
        TEXT
    }

    /** A property for a broker to index. */
    public static final String CUSTOMER = "customer";

    /** Checks the ranges. */
    public MessageSettings {
        priorities = List.copyOf(priorities);
        if (priorities.isEmpty() || priorities.stream().anyMatch(p -> p < 0 || p > 9)) {
            throw new IllegalArgumentException("value not allowed: priorities=" + priorities + " allowed=0..9");
        }
        OptionRangeCheck.require("groups", groups, 0, 1_000_000);
        OptionRangeCheck.require("hot-group", hotPercent, 0, groups == 0 ? 0 : 100);
        OptionRangeCheck.require("customers", customers, 0, 1_000_000);
        OptionRangeCheck.require("properties", properties, 0, 100);
    }

    /** For random bodies without properties. */
    public MessageSettings(MessageSizeDistribution sizes, List<Integer> priorities, int groups) {
        this(sizes, priorities, groups, 0, 0, 0, BodyContent.RANDOM);
    }

    void describeTo(Map<String, Object> map) {
        map.put("sizes", sizes.text());
        map.put("priorities", priorities);
        map.put("groups", groups);
        map.put("hotGroupPercent", hotPercent);
        map.put("customers", customers);
        if (properties > 0) {
            map.put("properties", properties);
        }
        map.put("body", body.name());
    }
}
