package io.epona.broker.schedule;

import io.epona.broker.agent.HeapSizes;
import java.util.Map;

/**
 * A message that goes to a destination whenever it is due.
 *
 * @param number of it as a producer
 * @param destination its name
 * @param properties of the message
 */
public record Schedule(
        long number,
        String name,
        CronLine cron,
        boolean isForQueue,
        String destination,
        Map<String, String> properties,
        String body) {
    /** The destination as people write it. */
    public String uri() {
        return (isForQueue ? "queue://" : "topic://") + destination;
    }

    /** What it counts against the heap budget. */
    public long heapBytes() {
        long bytes = HeapSizes.SCHEDULE + HeapSizes.ofName(name + destination) + (long) Character.BYTES * body.length();
        for (Map.Entry<String, String> property : properties.entrySet()) {
            bytes += HeapSizes.ENTRY + HeapSizes.ofName(property.getKey()) + HeapSizes.ofName(property.getValue());
        }
        return bytes;
    }
}
