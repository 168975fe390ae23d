package io.epona.testing.driver;

import java.util.Map;
import java.util.Set;

/** Administrative operations on the broker under test. Each call returns when the work is complete. */
public interface AdminDriver {
    Result create(Address destination);

    /** @param closed the consumers that end with it */
    Result delete(Address destination, boolean isForced, Set<Integer> closed);

    /** Creates the destination if it is missing. A null value unsets a property. */
    Result setProperties(Address destination, Map<String, String> changes);

    Result purge(Address queue, Selector selector, int limit);

    Result move(Address queue, Address target, Selector selector, int limit);

    /** @param dueMs 0 for at once, negative to cancel the messages */
    Result reschedule(Address queue, Selector selector, long dueMs);

    /** @param toMs 0 for until now */
    Result replay(Address source, Address target, Selector selector, long fromMs, long toMs);

    /** @param fromMs as in {@link ConsumerSpec} */
    Result seek(String clientId, String subscription, long fromMs);

    Result createSchedule(ScheduleSpec schedule);

    Result deleteSchedule(String name);

    /** All but the temporary ones. */
    Map<Address, DestinationState> destinations();

    /** How many messages each durable subscription of a topic has, by client id, a slash and name. */
    Map<String, Long> subscriptions(Address topic);

    /** Whether the broker finds a message in its log. */
    boolean isStored(Message message);

    /** Reads every report to its end, about this destination and message where a report is about one. */
    void readReports(Address destination, Message message);
}
