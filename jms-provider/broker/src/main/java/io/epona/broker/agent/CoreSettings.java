package io.epona.broker.agent;

import io.epona.broker.settings.Budgets;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.broker.users.Users;
import io.epona.protocol.Durability;
import io.epona.protocol.UriOption;

/**
 * What can be set of the core.
 *
 * @param limits of what it keeps and serves
 * @param resumeGraceMs how long what a lost connection holds is kept for it
 * @param isDurable whether there is a journal on disk
 * @param durability what confirmations wait for, if a message asks for nothing else
 * @param destinations how queues and topics behave
 * @param users who may connect
 * @param transactions how branches of distributed transactions are kept
 * @param maxHeartbeatMs after which silence, at the latest, clients and broker show that they are there
 * @param heapBudget bytes that the state may take, see {@link HeapBudget}
 */
public record CoreSettings(
        Limits limits,
        int resumeGraceMs,
        boolean isDurable,
        Durability durability,
        DestinationSettings destinations,
        Users users,
        Transactions transactions,
        int maxHeartbeatMs,
        long heapBudget) {

    /** So long both may be silent, whatever a client wants. */
    public static final int MAX_HEARTBEAT_MS = 600_000;

    /**
     * The same where another node may take over: a machine that dies says nothing, and its clients should look for the next one
     * before what they hold goes to others.
     */
    public static final int CLUSTER_HEARTBEAT_MS = 1_000;

    /** How many connections may be accepted and not have introduced themselves; beyond that the oldest goes. */
    public static final int MAX_HALF_OPEN = 1024;

    /** How many sessions, and how many consumers, one connection may have. */
    public static final int MAX_PER_CONNECTION = 10_000;

    /** What {@code resumeGraceMs} is unless it is set. */
    public static final int DEFAULT_GRACE_MS = 5_000;

    /** For a broker that is alone, without a heap budget. */
    public CoreSettings(
            Limits limits,
            int resumeGraceMs,
            boolean isDurable,
            Durability durability,
            DestinationSettings destinations,
            Users users,
            Transactions transactions) {
        this(
                limits,
                resumeGraceMs,
                isDurable,
                durability,
                destinations,
                users,
                transactions,
                MAX_HEARTBEAT_MS,
                Budgets.UNLIMITED.heap());
    }

    /** The same with another heap budget. */
    public CoreSettings withHeapBudget(long bytes) {
        return new CoreSettings(
                limits, resumeGraceMs, isDurable, durability, destinations, users, transactions, maxHeartbeatMs, bytes);
    }

    /**
     * How branches of distributed transactions are kept.
     *
     * @param timeoutMs how long one may take until it is prepared, if its client asks for nothing else
     * @param outcomeRetentionMs how long it is known how one ended
     */
    public record Transactions(long timeoutMs, long outcomeRetentionMs) {
        /** Five minutes, and an hour. */
        public static final Transactions DEFAULT = new Transactions(5 * 60_000, 60 * 60_000);

        /** How long clients try to come back if they are told nothing else, with some time to spare. */
        private static final long PATIENCE_MS = 2L * UriOption.RESUME_TIMEOUT_MS.defaultValue();

        /**
         * How long it is known what a client had sent that was lost: as long as outcomes, since the commits of local
         * transactions are among it, but not less than that client may take to come back. It would send again what it did
         * not know to have arrived.
         */
        public long producerRetentionMs() {
            return Math.max(PATIENCE_MS, outcomeRetentionMs);
        }
    }
}
