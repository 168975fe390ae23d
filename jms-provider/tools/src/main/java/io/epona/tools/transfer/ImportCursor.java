package io.epona.tools.transfer;

import io.epona.broker.settings.DuplicateDetection;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The progress of a file that is imported with {@code --once}. It is the only message in the file's progress queue, and
 * is replaced atomically with the imported messages. Online and offline imports share it.
 *
 * @param line the last line that is imported
 * @param isUnfinishedOffline whether an offline import has written it, and has not finished. Only another offline
 *     import can continue that, since it may have stored a publication for some of its subscriptions only.
 */
public record ImportCursor(long line, boolean isUnfinishedOffline) {
    /** Nothing is imported. */
    public static final ImportCursor START = new ImportCursor(0, false);

    /** An offline import has finished. */
    public static final ImportCursor END = new ImportCursor(Long.MAX_VALUE, false);

    /** The duplicate id of the {@link #START} that an online import sends, and only a new queue accepts. */
    public static final String START_ID = "first";

    /** The string property of the message that has the cursor. */
    public static final String PROPERTY = "importedLine";

    /** These override the patterns of the broker's configuration, which could drop, delay or repeat the cursor. */
    public static final Map<String, String> QUEUE_PROPERTIES = Map.of(
            "maxDeliveries", "0",
            "redeliveryDelayMs", "0",
            "ackTimeoutMs", "0",
            "maxMessages", "0",
            "maxBytes", "0",
            "maxAgeMs", "0",
            "duplicateWindow", "100",
            "duplicateIdKey", DuplicateDetection.DEFAULT.idKey());

    private static final String END_TEXT = "all";
    private static final String UNFINISHED = " unfinished";
    private static final Pattern FORMAT = Pattern.compile("([0-9]{1,18})(" + UNFINISHED + ")?");

    /** The progress queue of a file. */
    public static DestinationUri queueOf(String fileDigest) {
        return DestinationUri.queue("epona.import." + fileDigest);
    }

    /** Empty if the text is null or is no cursor. */
    public static Optional<ImportCursor> parse(String text) {
        if (END_TEXT.equals(text)) {
            return Optional.of(END);
        }
        return Optional.ofNullable(text)
                .map(FORMAT::matcher)
                .filter(Matcher::matches)
                .map(parts -> new ImportCursor(Long.parseLong(parts.group(1)), parts.group(2) != null));
    }

    private String format() {
        return equals(END) ? END_TEXT : line + (isUnfinishedOffline ? UNFINISHED : "");
    }

    /**
     * The message's string properties. On a partitioned queue, the group keeps all cursors on the shard that has the
     * duplicate id.
     */
    public Map<String, String> properties(DestinationUri queue) {
        return Map.of(PROPERTY, format(), "JMSXGroupID", queue.name());
    }

    /** Whether an offline import has written it. */
    public boolean isOffline() {
        return isUnfinishedOffline || equals(END);
    }

    /**
     * Whether the message of a line is imported.
     *
     * @param publicationLine the first line of the same publication. An online import publishes that to the
     *     subscriptions of all its lines.
     */
    public boolean covers(long messageLine, long publicationLine) {
        return (isUnfinishedOffline ? messageLine : publicationLine) <= line;
    }
}
