package io.epona.broker.users;

import io.epona.logging.AsyncLogger;
import java.util.regex.Pattern;
import org.slf4j.event.Level;

/**
 * The audit log: one line per security-relevant action, written to the logger {@code epona.audit}. Lines contain no
 * secrets. Any thread.
 */
public final class SecurityAuditLog {
    /** The name of the logger. Lines have level INFO. */
    public static final String LOGGER_NAME = "epona.audit";

    private static final AsyncLogger LOGGER = AsyncLogger.ofAudit(LOGGER_NAME);
    /** Matches the address of an in-process client that acts for a remote one, and captures the remote address. */
    private static final Pattern ON_BEHALF = Pattern.compile("vm://[^/]*/(.+)");

    private static final Pattern NEEDS_NO_QUOTES = Pattern.compile("[\\p{Alnum}._:/@+*#$,-]+");

    private SecurityAuditLog() {}

    /**
     * Writes a line, such as {@code deleted: user=ops from=127.0.0.1:40112 destination=queue://orders messages=5}.
     *
     * @param event the event name
     * @param user null for an anonymous client
     * @param address the origin of the request
     * @param details alternating keys and values
     */
    public static void log(String event, String user, String address, Object... details) {
        if (!LOGGER.isEnabled(Level.INFO)) {
            return;
        }
        StringBuilder line = new StringBuilder(event).append(':');
        append(line, "user", user == null ? "nobody" : user);
        append(
                line,
                "from",
                ON_BEHALF
                        .matcher(address.startsWith("/") ? address.substring(1) : address)
                        .replaceFirst("$1"));
        for (int i = 0; i < details.length; i += 2) {
            append(line, details[i], details[i + 1]);
        }
        LOGGER.info("{}", line);
    }

    /** Quotes values where needed: a name with spaces could otherwise pass for several pairs. */
    private static void append(StringBuilder line, Object key, Object value) {
        String text = String.valueOf(value);
        boolean isPlain = NEEDS_NO_QUOTES.matcher(text).matches();
        line.append(' ').append(key).append('=');
        line.append(isPlain ? text : '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"');
    }
}
