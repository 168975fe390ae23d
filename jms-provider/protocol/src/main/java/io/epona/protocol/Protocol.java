package io.epona.protocol;

/** The constants of the wire protocol. */
public final class Protocol {
    /** The bytes {@code EPNA} at the start of the first frame's body. */
    public static final int MAGIC = 0x414E5045;
    /** The highest protocol version that this build speaks. */
    public static final int VERSION = 31;

    /** The lowest one: that of the first build. */
    public static final int MIN_VERSION = 7;
    /** The prefix reserved for the names of temporary destinations. */
    public static final String TEMPORARY_PREFIX = "$temp.";
    /**
     * The first version in which the broker reports an expired resume grace period, and a client can poll for messages
     * and release some.
     */
    public static final int HOLD_VERSION = 8;
    /** The first version with status reports. */
    public static final int REPORT_VERSION = 9;
    /** The first version in which clients flag grouped messages, and signal when they wait for more of them. */
    public static final int GROUP_VERSION = 10;
    /** The first version in which a subscription can have a start position. */
    public static final int START_POSITION_VERSION = 11;
    /** The first version in which the broker finds an unfinished replay by name. */
    public static final int REPLAY_NAME_VERSION = 12;
    /** The first version in which one frame can carry several messages. */
    public static final int BATCH_VERSION = 15;

    /** The first version in which an administrator can browse, purge and delete a durable subscription. */
    public static final int SUBSCRIPTION_ADMIN_VERSION = 15;

    /** The first version with compressed message bodies. */
    public static final int COMPRESSION_VERSION = 15;

    /** The first version in which large frames are sent in fragments. */
    public static final int FRAGMENT_VERSION = 16;

    /** A longer frame is large. */
    public static final int LARGE_FRAME_LENGTH = 256 * 1024;

    /** The first version in which the broker keeps a connection whose client disconnects because of a timeout. */
    public static final int RESUMABLE_DISCONNECT_VERSION = 16;

    /** The first version with shards. */
    public static final int SHARD_VERSION = 17;

    /**
     * The first version in which the broker states its message limit, and a client receives messages up to the highest.
     */
    public static final int MESSAGE_LIMIT_VERSION = 18;

    /** The first version in which a client need not await the start of an XA branch. */
    public static final int EARLY_START_VERSION = 20;

    /** The first version in which the broker heeds the {@code ImportedMessageFlag}. */
    public static final int IMPORT_VERSION = 21;

    /** The first version in which a shard other than 0 accepts messages for its temporary destinations. */
    public static final int TEMPORARY_SHARD_VERSION = 23;

    /** The first version in which a shard may get another address, and a new broker may take the place of shard 0. */
    public static final int READDRESS_VERSION = 23;

    /**
     * The first version in which a shard reports its definitions, and a restored one can be reconciled with the others.
     */
    public static final int RECONCILE_VERSION = 24;

    /** The first version in which a shard holds the keys that a prepared cross-shard transaction sends. */
    public static final int KEY_HOLD_VERSION = 24;

    /** The first version in which a shard hands its stored messages to another. */
    public static final int HANDOVER_VERSION = 24;

    /** The first version in which a shard whose disk is full takes the duplicate ids of an assigned move. */
    public static final int LATE_IDS_VERSION = 26;

    /**
     * The first version whose clients give up a batch that a move waits for, and that cannot be completed before its
     * end.
     */
    public static final int RECALL_VERSION = 26;

    /**
     * The first version in which a supervisor can replace a durable subscription that nobody has opened since it has
     * looked.
     */
    public static final int REDEFINITION_REPAIR_VERSION = 26;

    /** The first version in which the broker limits the prefetch window on a destination with a delivery rate. */
    public static final int PREFETCH_LIMIT_VERSION = 25;

    /** The first version in which a change of properties can depend on the destination's tombstone. */
    public static final int REPAIR_VERSION = 25;

    /** The first version in which shard 0 records a drain or a cancel. */
    public static final int SHARD_TASK_VERSION = 25;

    /**
     * The first version in which the broker says whether it verifies senders, and has an error code for a forged one.
     */
    public static final int VERIFIED_SENDER_VERSION = 25;

    /** The first version whose clients apply the acknowledgement timeout themselves. */
    public static final int ACK_TIMEOUT_VERSION = 25;

    /** The first version with the error code and the frame of quotas. */
    public static final int QUOTA_VERSION = 25;

    /** The first version in which a shard reports the progress of its handover. */
    public static final int HANDOVER_PROGRESS_VERSION = 26;

    /** The first version in which a client announces the first phase of a branch on several shards. */
    public static final int BRANCH_PREPARING_VERSION = 26;

    /**
     * The first version in which the sender's stamp of an imported message does not count towards the message limit.
     */
    public static final int IMPORTED_STAMP_VERSION = 26;

    /** The first version whose clients learn of a site's epoch, and of a forced promotion. */
    public static final int SITE_EPOCH_VERSION = 27;

    /** The first version with {@code ChangeMembers}. */
    public static final int CHANGE_MEMBERS_VERSION = 27;

    /** The first version with {@code Recall} and {@code ReportDemand}. */
    public static final int PREFETCH_RECALL_VERSION = 28;

    /** The first version with {@code CheckBranchAges} and {@code BranchAge}. */
    public static final int BRANCH_AGE_VERSION = 28;

    /** The first version with {@code StartFetch}. */
    public static final int START_FETCH_VERSION = 28;

    /** The first version whose broker sends a heartbeat soon after any input to which it has no other response. */
    public static final int PROMPT_HEARTBEAT_VERSION = 29;

    /** The first version whose broker says which term of which cluster it leads. */
    public static final int LEADERSHIP_VERSION = 30;

    /** The first version whose broker checks {@code _AMQ_DUPL_ID}, and exempts a duplicate trail from its limit. */
    public static final int DUPLICATE_TRAIL_VERSION = 31;

    /** The first version with {@code KeepGroup}. */
    public static final int KEEP_GROUP_VERSION = 31;

    /** The first version whose clients keep the sessions of different users in separate XA branches. */
    public static final int BRANCH_PER_USER_VERSION = 31;

    /** The first version in which the response to {@code LocateMessage} says for how long the log is complete. */
    public static final int LOG_SPAN_VERSION = 31;

    /**
     * The first version in which a move's source reports its remaining keys, and the work that would stall consumers.
     */
    public static final int REMAINING_KEYS_VERSION = 28;

    /** The first version in which an imported message can name its subscriptions, and bypass routes. */
    public static final int IMPORT_TARGETS_VERSION = 28;

    /** The first version whose clients tell all shards that one of them serves beyond the seal of its shutdown. */
    public static final int SEAL_TOKEN_VERSION = 28;

    /** The first version that reports the obstacles of a planned move, and the consumers that cannot route. */
    public static final int MOVE_CHECK_VERSION = 28;

    /**
     * The first version in which message moves, duplicate ids, permissions and quotas span the shards of a destination.
     */
    public static final int ACROSS_SHARDS_VERSION = 28;

    /** The first version in which messages can be moved to a durable subscription. */
    public static final int MOVE_TO_SUBSCRIPTION_VERSION = 31;

    /** The most messages that {@code StartFetch} lists as cached. */
    public static final int MAX_CACHED_COUNT = 1024;

    /** The maximum number of connections that share a socket. */
    public static final int MAX_LINKS = 1_000;
    /** Length of the length field in front of each frame. */
    public static final int LENGTH_PREFIX = Integer.BYTES;
    /** Length of the SBE header at the start of each frame. */
    public static final int HEADER_LENGTH = 8;
    /** The maximum frame length before the broker's {@code Welcome}. */
    public static final int MAX_HANDSHAKE_FRAME_LENGTH = 4096;
    /**
     * The maximum length of an encoded message by default, before {@link #MESSAGE_LIMIT_VERSION}, and for compression.
     */
    public static final int MAX_MESSAGE_LENGTH = 16 * 1024 * 1024;
    /** The highest value of a broker's message limit. */
    public static final int HIGHEST_MESSAGE_LIMIT = 128 * 1024 * 1024;
    /** The most that headers and properties may take in a message above {@link #MAX_MESSAGE_LENGTH}. */
    public static final int MAX_HEADERS_LENGTH = 1024 * 1024;

    /**
     * How much longer than the one that was sent a dead letter, or a stamped, replayed or quarantined message can be.
     */
    public static final int MAX_MESSAGE_GROWTH = 32 * 1024;

    /** The maximum frame length after the broker's {@code Welcome}, unless the frame carries a longer message. */
    public static final int MAX_FRAME_LENGTH = MAX_MESSAGE_LENGTH + 64 * 1024;
    /** The maximum length of a destination, subscription or client name, in bytes of UTF-8. */
    public static final int MAX_NAME_LENGTH = 1024;
    /** The capacity of a {@code shortText} field, in bytes of UTF-8. */
    public static final int MAX_TEXT_LENGTH = 65_534;
    /** The maximum length of a selector, in bytes of UTF-8. */
    public static final int MAX_SELECTOR_LENGTH = MAX_TEXT_LENGTH;
    /**
     * The maximum number of entries in a repeating group. Also the in-flight limit of a consumer whose client must list
     * its deliveries in one frame.
     */
    public static final int MAX_GROUP_COUNT = 65_534;
    /** The maximum number of in-flight messages of a consumer: prefetched, or received and unacknowledged. */
    public static final int MAX_IN_FLIGHT = 16_000_000;
    /** Stands for all deliveries in {@code ConsumerOpened.refused}. Clients before version 28 ignore it. */
    public static final long ALL_DELIVERIES = 0;
    /** The maximum length of a user name, in bytes of UTF-8. */
    public static final int MAX_USER_LENGTH = 255;
    /** How long a connection may take from being accepted to its {@code Hello}. */
    public static final long HANDSHAKE_TIMEOUT_MS = 10_000;

    /** The longest time for which a broker delays the rejection of a login. */
    public static final long MAX_LOGIN_DELAY_MS = 3_200;
    /** Every broker remembers a lost producer for at least this long: the default resume timeout, with a margin. */
    public static final long MIN_PRODUCER_RETENTION_MS = 120_000;

    /** The default port of brokers and clients. */
    public static final int DEFAULT_PORT = 7667;

    /** The highest {@code busyPollUs} of a client or a broker. */
    public static final int MAX_BUSY_POLL_US = 60_000_000;

    /** The first version with session permits and short-lived consumers. */
    public static final int EARLY_REQUEST_VERSION = 28;

    /** The credit that a session has at least if it was opened early, and may use before its {@code SessionOpened}. */
    public static final int EARLY_CREDIT_BYTES = 16 * 1024;

    private Protocol() {}

    /** The maximum frame length under a message limit: a message with its fields, or a long list of deliveries. */
    public static int maxFrameLength(int messageLimit) {
        return MAX_FRAME_LENGTH + Math.max(0, messageLimit - MAX_MESSAGE_LENGTH);
    }
}
