package io.epona.broker.destination.schedule;

import io.epona.broker.runtime.ObjectSizeEstimates;
import java.util.Map;

/**
 * A message that is sent to a destination on a cron schedule.
 *
 * @param number the schedule's producer id
 * @param destination the name of the queue or topic
 * @param properties the message properties
 */
public record CronSchedule(
        long number,
        String name,
        CronExpression cron,
        boolean isForQueue,
        String destination,
        Map<String, String> properties,
        String body) {
    /** The destination as users write it. */
    public String uri() {
        return (isForQueue ? "queue://" : "topic://") + destination;
    }

    /** The schedule's charge against the heap budget. */
    public long heapBytes() {
        long bytes = ObjectSizeEstimates.SCHEDULE
                + ObjectSizeEstimates.ofName(name + destination)
                + (long) Character.BYTES * body.length();
        for (Map.Entry<String, String> property : properties.entrySet()) {
            bytes += ObjectSizeEstimates.ENTRY
                    + ObjectSizeEstimates.ofName(property.getKey())
                    + ObjectSizeEstimates.ofName(property.getValue());
        }
        return bytes;
    }
}
