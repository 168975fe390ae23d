package io.epona.protocol;

/**
 * The wire conventions of checked transactions, whose outcome the broker requests from the application. Such a
 * transaction is an XA branch with a {@linkplain XidFormat#isChecked reserved format id}, the transaction's id as
 * global id, and the checker group as qualifier.
 */
public final class TransactionStatusCheckProtocol {
    /** The property of a check request that identifies the branch. */
    public static final String XID = "JMS_Epona_Xid";

    /** The longest delay before the first check, in seconds. */
    public static final int MAX_SECONDS = 0xFFFF;

    private static final String QUEUE_PREFIX = "CHECK.";

    private TransactionStatusCheckProtocol() {}

    /**
     * The format id of a transaction that the broker checks if it is still in doubt this long after it was prepared.
     */
    public static int formatId(int afterSeconds) {
        return XidFormat.CHECKED.id() | afterSeconds & MAX_SECONDS;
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
