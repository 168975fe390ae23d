package io.epona.distribution;

import io.epona.server.config.ConfigKey;
import io.epona.server.config.DestinationConfigKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Generates the commented default configuration file from the rows of the manual's tables. */
final class DefaultConfigWriter {
    private static final int WIDTH = 100;

    private static final String HEAD = """
            # Broker configuration. It applies ONLY if it is named: epona run --config FILE, or EPONA_CONFIG.
            # Commented-out settings show their defaults. For a secured set-up, see epona init.
            # An unknown key or an invalid value fails startup.
            # See docs/reference/configuration.md.
            """;

    private static final String DESTINATIONS = """

            # Per-destination settings: destinations.PATTERN.KEY. The pattern # below matches every queue and topic.
            # In a pattern, * matches one word and # zero or more. A pattern inherits from broader ones.
            """;

    private DefaultConfigWriter() {}

    /**
     * Writes the file.
     *
     * @param arguments the path of the file, whose directory is created if missing
     */
    public static void main(String[] arguments) throws IOException {
        StringBuilder text = new StringBuilder(HEAD);
        for (ConfigKey key : ConfigKey.values()) {
            append(text, "", key.row());
        }
        text.append(DESTINATIONS);
        for (DestinationConfigKey key : DestinationConfigKey.values()) {
            append(text, "destinations.#.", key.row());
        }
        Path file = Path.of(arguments[0]);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    /** Converts a row, {@code | key | default | allowed | unit | meaning |}, to a comment and a setting. */
    private static void append(StringBuilder text, String prefix, String row) {
        String[] cells = row.replaceAll("^\\| | \\|$|`", "").split(" \\| ");
        String defaultText = cells[1].equals("none") ? "" : cells[1];
        String meaning =
                cells[4].replaceAll("\\[([^]]*)]\\(([^)#]*)[^)]*\\)", "$1 ($2)").replace("(../", "(docs/");
        String allowed = (cells[2] + " " + cells[3]).strip();
        String comment = (meaning + " (" + allowed + ")").replaceAll("(.{1," + WIDTH + "})( |$)", "# $1\n");
        text.append('\n').append(comment).append('#').append(prefix).append(cells[0]);
        text.append('=').append(defaultText).append('\n');
    }
}
