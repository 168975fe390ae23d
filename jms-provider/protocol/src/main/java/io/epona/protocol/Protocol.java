package io.epona.protocol;

/** The constants of the wire protocol. */
public final class Protocol {
    /** The bytes {@code EPNA} at the start of the first frame's body. */
    public static final int MAGIC = 0x414E5045;
    /** The highest protocol version that this build speaks. */
    public static final int VERSION = 31;

    /** The lowest one that it speaks. Stored messages may have the encoding of any earlier version. */
    public static final int MIN_VERSION = 30;
    /** The prefix reserved for the names of temporary destinations. */
    public static final String TEMPORARY_PREFIX = "$temp.";
    /** The first version whose messages have the flag {@code grouped}. */
    public static final int GROUP_VERSION = 10;

    /** A longer frame is large. */
    public static final int LARGE_FRAME_LENGTH = 256 * 1024;

    /** The first version whose broker checks {@code _AMQ_DUPL_ID}, and exempts a duplicate trail from its limit. */
    public static final int DUPLICATE_TRAIL_VERSION = 31;

    /** The first version with {@code KeepGroup}. */
    public static final int KEEP_GROUP_VERSION = 31;

    /** The first version whose clients keep the sessions of different users in separate XA branches. */
    public static final int BRANCH_PER_USER_VERSION = 31;

    /** The first version in which the response to {@code LocateMessage} says for how long the log is complete. */
    public static final int LOG_SPAN_VERSION = 31;

    /** The first version in which messages can be moved to a durable subscription. */
    public static final int MOVE_TO_SUBSCRIPTION_VERSION = 31;

    /** The first version in which a purge of at most 0 messages counts them. */
    public static final int COUNT_VERSION = 31;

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
    /** The maximum length of an encoded message by default, and for compression. */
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
    /** The maximum number of entries in a repeating group. */
    public static final int MAX_GROUP_COUNT = 65_534;
    /** The maximum number of in-flight messages of a consumer: prefetched, or received and unacknowledged. */
    public static final int MAX_IN_FLIGHT = 16_000_000;
    /** Stands for all deliveries in {@code ConsumerOpened.refused}. */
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

    /** The credit that a session has at least if it was opened early, and may use before its {@code SessionOpened}. */
    public static final int EARLY_CREDIT_BYTES = 16 * 1024;

    private Protocol() {}

    /** The maximum frame length under a message limit: a message with its fields, or a long list of deliveries. */
    public static int maxFrameLength(int messageLimit) {
        return MAX_FRAME_LENGTH + Math.max(0, messageLimit - MAX_MESSAGE_LENGTH);
    }
}
