package io.epona.broker.agent;

/** What the {@link HeapBudget} assumes that things take, in bytes: rounded up from a JVM with compressed references. */
public final class HeapSizes {
    /** A message in one queue or subscription, with the reserve for its delivery. */
    public static final int ENTRY = 48;

    /** A key of a last-value destination. */
    public static final int LAST_VALUE_KEY = 200;

    /** A queue, topic or subscription without messages, with its target, counters and table rows. */
    public static final int DESTINATION = 1024;

    /** With its socket. */
    public static final int CONNECTION = 6 * 1024;

    /** With its empty transaction. */
    public static final int SESSION = 1536;

    /** With its place at the queue. */
    public static final int CONSUMER = 1024;

    /** Of a distributed transaction, without its messages. */
    public static final int BRANCH = 1536;

    /** Without its message. */
    public static final int SCHEDULE = 1024;

    private static final int NAME_CHARACTER = 4;
    private static final int SELECTOR_CHARACTER = 24;

    private HeapSizes() {}

    /** Names are kept in several forms. */
    public static long ofName(String name) {
        return (long) NAME_CHARACTER * name.length();
    }

    /** A parsed selector. */
    public static long ofSelector(String text) {
        return (long) SELECTOR_CHARACTER * text.length();
    }

    public static long ofDestination(String name) {
        return DESTINATION + ofName(name);
    }
}
