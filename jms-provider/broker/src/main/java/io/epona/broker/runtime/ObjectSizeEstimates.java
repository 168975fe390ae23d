package io.epona.broker.runtime;

import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.protocol.Wildcards;
import java.util.Map;

/** The object sizes that {@link HeapBudget} assumes, in bytes, rounded up from a JVM with compressed references. */
public final class ObjectSizeEstimates {
    /** A message in one queue or subscription, with the reserve for its delivery. */
    public static final int ENTRY = 48;

    /** A key of a last-value destination. */
    public static final int LAST_VALUE_KEY = 200;

    /** A queue, topic or subscription without messages, with its target, counters and table rows. */
    public static final int DESTINATION = 1024;

    /** A connection with its socket. */
    public static final int CONNECTION = 6 * 1024;

    /** A session with its empty transaction. */
    public static final int SESSION = 1536;

    /** A consumer with its dispatch state. */
    public static final int CONSUMER = 1152;

    /** An XA branch without its messages. */
    public static final int BRANCH = 1792;

    /** A schedule without its message. */
    public static final int SCHEDULE = 1024;

    /** A route without its text. */
    public static final int ROUTE = 512;

    private static final int NAME_CHARACTER = 4;
    private static final int PROPERTIES = 384;
    private static final int PROPERTY = 160;
    private static final int PATTERN_WORD = 240;

    /** A remembered duplicate id, with its share of the window's blocks. */
    public static final int DUPLICATE_ID = 85;

    private ObjectSizeEstimates() {}

    /** Returns the size of a name, which is stored in several forms. */
    public static long ofName(String name) {
        return (long) NAME_CHARACTER * name.length();
    }

    /** Returns the size of a destination's properties, with the policies that follow from them. */
    public static long ofProperties(DestinationProperties properties) {
        long bytes = PROPERTIES;
        for (Map.Entry<String, String> each : properties.values().entrySet()) {
            bytes += PROPERTY + ofName(each.getValue());
        }
        return bytes;
    }

    /** Returns the size of a queue, topic or subscription. A wildcard includes its nodes in the tree of patterns. */
    public static long ofDestination(String name) {
        return DESTINATION + ofName(name) + (Wildcards.isPattern(name) ? ofWords(name) : 0);
    }

    /** Returns the size of a name or pattern in a tree of patterns. */
    public static long ofWords(String name) {
        return (long) PATTERN_WORD * Wildcards.words(name).length;
    }
}
