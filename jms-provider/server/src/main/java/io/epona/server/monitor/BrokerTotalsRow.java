package io.epona.server.monitor;

import io.epona.protocol.report.DestinationRow;
import io.epona.protocol.row.Metric;
import io.epona.protocol.row.Row;
import java.util.List;

/** The metrics of a broker in this JVM that its status row lacks: totals of other reports, and the JVM's heap. */
record BrokerTotalsRow(
        @Metric(name = "destinations", help = "Number of queues and topics")
        long destinations,

        @Metric(name = "messages", help = "Messages in all destinations")
        long messages,

        @Metric(name = "dead_letters", help = "Messages in dead-letter and expiry queues")
        long deadLetters,

        @Metric(name = "oldest_message_age_seconds", help = "Age of the oldest message in any destination")
        long oldestMs,

        @Metric(
                name = "slow_consumers",
                help = "Consumers that have acknowledged nothing for 30 seconds while messages are waiting")
        long slowConsumers,

        @Metric(name = "heap_bytes", help = "JVM heap in use")
        long heapBytes,

        @Metric(name = "heap_limit_bytes", help = "Maximum JVM heap size")
        long heapLimitBytes)
        implements Row {
    static BrokerTotalsRow of(BrokerStatusSnapshot status) {
        List<DestinationRow> destinations = status.destinations();
        Runtime runtime = Runtime.getRuntime();
        return new BrokerTotalsRow(
                destinations.size(),
                status.messageCount(),
                destinations.stream()
                        .filter(DestinationRow::isDeadLetterQueue)
                        .mapToLong(DestinationRow::messages)
                        .sum(),
                destinations.stream().mapToLong(DestinationRow::oldestMs).reduce(0, Math::max),
                status.slowConsumers().size(),
                runtime.totalMemory() - runtime.freeMemory(),
                runtime.maxMemory());
    }
}
