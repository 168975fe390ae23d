package io.epona.protocol;

/** The constants of the wire protocol. */
public final class Protocol {
    /** The bytes {@code EPNA} at the start of the first frame's body. */
    public static final int MAGIC = 0x414E5045;
    /** The highest protocol version that this build speaks. */
    public static final int VERSION = 14;

    /** The lowest one: that of the first release. */
    public static final int MIN_VERSION = 7;
    /** Names of temporary destinations begin with it, and no others. */
    public static final String TEMPORARY_PREFIX = "$temp.";
    /**
     * The version from which on a broker says when a client's hold of its messages has ended, and a client may look for
     * messages and give some back.
     */
    public static final int HOLD_VERSION = 8;
    /** The version from which on an administrator can have a broker read users and rights again. */
    public static final int RELOAD_VERSION = 9;
    /** The version from which on a broker tells of itself in reports. */
    public static final int REPORT_VERSION = 9;
    /** The version from which on clients say which messages have groups, and when they wait for more of them. */
    public static final int GROUP_VERSION = 10;
    /** The version from which on a broker can have messages of the past come again. */
    public static final int REPLAY_VERSION = 10;
    /** The version from which on a subscription can begin in the past. */
    public static final int BEGINNING_VERSION = 11;
    /** The version from which on a broker finds an unfinished replay by its name. */
    public static final int REPLAY_NAME_VERSION = 12;
    /** The version from which on an administrator can have the leader of a cluster step down. */
    public static final int STEP_DOWN_VERSION = 14;

    /** No more connections share a socket. */
    public static final int MAX_LINKS = 1_000;
    /** Length of the length field in front of each frame. */
    public static final int LENGTH_PREFIX = Integer.BYTES;
    /** Length of the SBE header at the start of each frame. */
    public static final int HEADER_LENGTH = 8;
    /** No frame before the broker's welcome is longer. */
    public static final int MAX_HANDSHAKE_FRAME_LENGTH = 4096;
    /** No message, encoded, is longer. */
    public static final int MAX_MESSAGE_LENGTH = 16 * 1024 * 1024;
    /** No frame after the broker's welcome is longer: a message and the fields around it, or a long list of deliveries. */
    public static final int MAX_FRAME_LENGTH = MAX_MESSAGE_LENGTH + 64 * 1024;
    /** No name of a destination, a subscription or a client is longer, in bytes of UTF-8. */
    public static final int MAX_NAME_LENGTH = 1024;
    /** The capacity of a {@code shortText} field, in bytes of UTF-8. */
    public static final int MAX_TEXT_LENGTH = 65_534;
    /** No selector is longer, in bytes of UTF-8. */
    public static final int MAX_SELECTOR_LENGTH = MAX_TEXT_LENGTH;
    /** No group in a frame has more entries; nor has a consumer more in flight if its client can name that in one frame only. */
    public static final int MAX_GROUP_COUNT = 65_534;
    /** No consumer has more messages in flight: received and not settled, or sent ahead to it. */
    public static final int MAX_IN_FLIGHT = 16_000_000;
    /** No name of a user is longer, in bytes of UTF-8. */
    public static final int MAX_USER_LENGTH = 255;
    /** How long a connection may take from being accepted to its {@code Hello}. */
    public static final long HANDSHAKE_TIMEOUT_MS = 10_000;
    /** The port that a broker listens on and a client connects to unless told otherwise. */
    public static final int DEFAULT_PORT = 7667;

    private Protocol() {}
}
