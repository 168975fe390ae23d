package io.epona.testing.driver;

import java.util.Map;
import java.util.Set;

/** Administrative operations on the broker under test. Each call returns when the work is complete. */
public interface AdminDriver {
    DriverResponse create(DestinationAddress destination);

    /** @param closed the consumers that end with it */
    DriverResponse delete(DestinationAddress destination, boolean isForced, Set<Integer> closed);

    /** Creates the destination if it is missing. A null value unsets a property. */
    DriverResponse setProperties(DestinationAddress destination, Map<String, String> changes);

    DriverResponse purge(DestinationAddress queue, ModelSelector selector, int limit);

    DriverResponse move(DestinationAddress queue, DestinationAddress target, ModelSelector selector, int limit);

    /** @param dueMs 0 for at once, negative to cancel the messages */
    DriverResponse reschedule(DestinationAddress queue, ModelSelector selector, long dueMs);

    /** @param toMs 0 for until now */
    DriverResponse replay(
            DestinationAddress source, DestinationAddress target, ModelSelector selector, long fromMs, long toMs);

    /** @param fromMs as in {@link ConsumerSpec} */
    DriverResponse seek(String clientId, String subscription, long fromMs);

    DriverResponse createSchedule(ScheduleSpec schedule);

    DriverResponse deleteSchedule(String name);

    /** All but the temporary ones. */
    Map<DestinationAddress, DestinationState> destinations();

    /** How many messages each durable subscription of a topic has, by client id, a slash and name. */
    Map<String, Long> subscriptions(DestinationAddress topic);

    /** Whether the broker finds a message in its log. */
    boolean isStored(ModelMessage message);

    /** Reads every report to its end, about this destination and message where a report is about one. */
    void readReports(DestinationAddress destination, ModelMessage message);
}
