package io.epona.protocol.report;

import io.epona.protocol.row.Column;
import io.epona.protocol.row.Metric;
import io.epona.protocol.row.Row;

/**
 * A queue or topic, with the limits that are in force.
 *
 * @param destination its URI
 * @param paused who is paused, or empty
 * @param effectiveDuplicateWindow the smallest of all shards, since a repeat may meet any of them
 * @param deliveryRate a decimal number, for which reports have no type; empty if unlimited
 */
public record DestinationRow(
        @Merged(Merged.Rule.KEY) String destination,

        @Metric(name = "messages", help = "Messages in the destination, including in-flight and delayed ones")
        long messages,

        @Metric(name = "message_bytes", help = "Encoded size of the messages in the destination")
        long bytes,

        @Metric(name = "in_flight_messages", help = "Messages delivered to consumers and not yet acknowledged")
        long inFlight,

        @Metric(name = "delayed_messages", help = "Messages that are not yet due for delivery")
        long delayed,

        @Merged(Merged.Rule.MAX)
        @Metric(
                name = "oldest_message_age_seconds",
                help = "Age of the oldest message that is not delayed; 0 if there is none")
        long oldestMs,

        @Merged(Merged.Rule.MAX) @Metric(name = "consumers", help = "Open consumers of the destination")
        long consumers,

        @Merged(Merged.Rule.MAX) long subscriptions,

        @Metric(name = "received_messages_total", help = "Messages added to the destination")
        long received,

        @Metric(name = "acknowledged_messages_total", help = "Messages consumed and acknowledged")
        long acknowledged,

        @Metric(name = "redelivered_messages_total", help = "Redeliveries")
        long redelivered,

        @Metric(name = "dead_lettered_messages_total", help = "Messages that were rejected or delivered too often")
        long deadLettered,

        @Metric(name = "expired_messages_total", help = "Expired messages")
        long expired,

        @Column("deadLetterQueue") boolean isDeadLetterQueue,

        @Metric(name = "paused", help = "1 while producers or consumers are paused")
        String paused,

        String pauseReason,

        @Merged(Merged.Rule.MAX)
        @Metric(name = "max_messages", help = "Maximum number of messages in the destination; 0 if unlimited")
        long maxMessages,

        @Merged(Merged.Rule.MAX)
        @Metric(
                name = "max_message_bytes",
                help = "Maximum total size of the messages in the destination; 0 if unlimited")
        long maxBytes,

        @Merged(Merged.Rule.MAX) long maxAgeMs,
        String atLimit,

        @Metric(name = "limited_messages_total", help = "Messages dropped or dead-lettered because a limit was reached")
        long limited,

        @Metric(name = "retained_bytes", help = "Encoded size of the messages that retention keeps for replay")
        long retainedBytes,

        @Metric(name = "duplicate_ids", help = "Duplicate ids that the destination remembers")
        long duplicateIds,

        @Merged(Merged.Rule.MAX)
        @Metric(name = "duplicate_window", help = "Configured length of the duplicate window; 0 if ids are not checked")
        long duplicateWindow,

        @Merged(Merged.Rule.MIN)
        @Metric(name = "effective_duplicate_window", help = "Number of latest ids within which a repeat is recognized")
        long effectiveDuplicateWindow,

        @Metric(name = "max_deliveries_per_second", help = "Delivery rate limit of the destination; 0 if unlimited")
        String deliveryRate,

        @Column("throttled")
        @Metric(name = "throttled", help = "1 while the delivery rate limit keeps messages from a consumer")
        boolean isThrottled,

        @Metric(name = "ack_timeouts_total", help = "Deliveries revoked at the acknowledgement timeout")
        long ackTimeouts)
        implements Row {}
