package io.epona.broker.runtime;

import io.epona.broker.message.queue.QueueMemorySettings;
import io.epona.broker.settings.Budgets;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.broker.users.Users;
import io.epona.protocol.Durability;
import io.epona.protocol.Protocol;

/**
 * The settings of the broker core.
 *
 * @param limits the limits on storage and clients
 * @param resumeGraceMs how long the unacknowledged messages of a lost connection stay reserved for it
 * @param isDurable whether there is a journal on disk
 * @param durability the default durability level that confirmations wait for
 * @param destinations the behavior of queues and topics
 * @param users the users who may connect
 * @param xa the timeout and retention of XA branches
 * @param maxHeartbeatMs the upper bound of the heartbeat interval
 * @param heapBudget the heap available to the broker's state, in bytes; see {@link HeapBudget}
 * @param rejectionLimit how many rejections are remembered per producer; it must be the same in every incarnation
 * @param queueMemory how the entries of queues are stored and paged
 * @param wholeFrameLimit a message that is sent in a longer frame gets an external body; only tests lower it
 * @param duplicateIdLimit how many duplicate ids all destinations remember together
 * @param isShardRequired whether sends, consumers, browsers and XA recovery are rejected while the broker is not a
 *     shard
 */
public record CoreSettings(
        Limits limits,
        int resumeGraceMs,
        boolean isDurable,
        Durability durability,
        DestinationSettings destinations,
        Users users,
        XaSettings xa,
        int maxHeartbeatMs,
        long heapBudget,
        int rejectionLimit,
        QueueMemorySettings queueMemory,
        int wholeFrameLimit,
        int duplicateIdLimit,
        boolean isShardRequired) {

    /** The maximum heartbeat interval, whatever a client requests. */
    public static final int MAX_HEARTBEAT_MS = 600_000;

    /**
     * The maximum heartbeat interval in a cluster. A machine can die silently, and its clients must fail over before
     * their unacknowledged messages go to other consumers.
     */
    public static final int CLUSTER_HEARTBEAT_MS = 1_000;

    /** The maximum number of sessions, and of consumers, per connection. */
    public static final int MAX_PER_CONNECTION = 10_000;

    /** The most consumers of a session, with the closed ones that hold messages. One commit must name them all. */
    public static final int MAX_CONSUMERS_PER_SESSION = 65_000;

    /**
     * A client normally receives a rejection at once; a resume repeats only those that may have been lost in transit.
     */
    public static final int REJECTION_LIMIT = 32_768;
    /** The default of {@code resumeGraceMs}. */
    public static final int DEFAULT_GRACE_MS = 5_000;

    /** Creates settings in which duplicate ids may take a quarter of the heap budget. */
    public CoreSettings(
            Limits limits,
            int resumeGraceMs,
            boolean isDurable,
            Durability durability,
            DestinationSettings destinations,
            Users users,
            XaSettings xa,
            int maxHeartbeatMs,
            long heapBudget,
            int rejectionLimit,
            QueueMemorySettings queueMemory,
            int wholeFrameLimit) {
        this(
                limits,
                resumeGraceMs,
                isDurable,
                durability,
                destinations,
                users,
                xa,
                maxHeartbeatMs,
                heapBudget,
                rejectionLimit,
                queueMemory,
                wholeFrameLimit,
                (int) Math.min(Integer.MAX_VALUE, heapBudget / 4 / ObjectSizeEstimates.DUPLICATE_ID),
                false);
    }

    /** Creates settings for a single broker without a heap budget or paging. */
    public CoreSettings(
            Limits limits,
            int resumeGraceMs,
            boolean isDurable,
            Durability durability,
            DestinationSettings destinations,
            Users users,
            XaSettings xa) {
        this(
                limits,
                resumeGraceMs,
                isDurable,
                durability,
                destinations,
                users,
                xa,
                MAX_HEARTBEAT_MS,
                Budgets.UNLIMITED.heap(),
                REJECTION_LIMIT,
                QueueMemorySettings.UNPAGED,
                Protocol.MAX_FRAME_LENGTH);
    }

    /** Returns a copy that stores the entries of queues in another way. */
    public CoreSettings with(QueueMemorySettings newQueueMemory) {
        return with(newQueueMemory, duplicateIdLimit, isShardRequired);
    }

    /** Returns a copy that remembers another number of duplicate ids. */
    public CoreSettings withDuplicateIdLimit(int ids) {
        return with(queueMemory, ids, isShardRequired);
    }

    /** Returns a copy that does or does not accept sends before the broker is a shard. */
    public CoreSettings withShardRequired(boolean isRequired) {
        return with(queueMemory, duplicateIdLimit, isRequired);
    }

    private CoreSettings with(QueueMemorySettings newQueueMemory, int newDuplicateIdLimit, boolean isRequired) {
        return new CoreSettings(
                limits,
                resumeGraceMs,
                isDurable,
                durability,
                destinations,
                users,
                xa,
                maxHeartbeatMs,
                heapBudget,
                rejectionLimit,
                newQueueMemory,
                wholeFrameLimit,
                newDuplicateIdLimit,
                isRequired);
    }

    /**
     * The timeout and retention of XA branches.
     *
     * @param timeoutMs the default time that a branch may take until it is prepared
     * @param outcomeRetentionMs how long the outcome of a completed branch is retained
     */
    public record XaSettings(long timeoutMs, long outcomeRetentionMs) {
        /** A timeout of five minutes and a retention of one hour. */
        public static final XaSettings DEFAULT = new XaSettings(5 * 60_000, 60 * 60_000);

        /**
         * Returns how long the producer sequences of a lost client are retained. They include the outcomes of local
         * commits, so this is the outcome retention, but at least the time that the client may take to resume and
         * resend its unconfirmed messages.
         */
        public long producerRetentionMs() {
            return Math.max(Protocol.MIN_PRODUCER_RETENTION_MS, outcomeRetentionMs);
        }
    }
}
