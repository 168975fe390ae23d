package io.epona.protocol;

/**
 * The wire conventions of checked transactions, whose outcome the broker requests from the application. Such a
 * transaction is an XA branch with a reserved format id, the transaction's id as global id, and the checker group as
 * qualifier.
 */
public final class TransactionStatusCheckProtocol {
    /** The property of a check request that identifies the branch. */
    public static final String XID = "JMS_Epona_Xid";

    /** The longest delay before the first check, in seconds. */
    public static final int MAX_SECONDS = 0xFFFF;

    private static final int FORMAT = 0x4550_0000;
    private static final String QUEUE_PREFIX = "CHECK.";

    private TransactionStatusCheckProtocol() {}

    /**
     * The format id of a transaction that the broker checks if it is still in doubt this long after it was prepared.
     */
    public static int formatId(int afterSeconds) {
        return FORMAT | afterSeconds & MAX_SECONDS;
    }

    /** Whether a branch with this format id is a checked transaction. */
    public static boolean isChecked(int formatId) {
        return (formatId & ~MAX_SECONDS) == FORMAT;
    }

    /** The delay before the first check. */
    public static int afterSeconds(int formatId) {
        return formatId & MAX_SECONDS;
    }

    /** The queue from which a checker group receives check requests. */
    public static String queueOf(String group) {
        return QUEUE_PREFIX + group;
    }
}
