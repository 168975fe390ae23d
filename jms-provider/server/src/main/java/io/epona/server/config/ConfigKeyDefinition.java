package io.epona.server.config;

/**
 * What the configuration file and the manual know of a {@link ConfigKey}.
 *
 * @param defaultText empty if there is no default
 * @param meaning in Markdown
 */
record ConfigKeyDefinition(String key, String defaultText, ConfigValueRule rule, String meaning) {
    /** Returns the key's row for the table in the manual. */
    String row() {
        String shown = defaultText.isEmpty() ? "none" : "`" + defaultText + "`";
        return "| `" + key + "` | " + shown + " | " + rule.allowed() + " | " + rule.unit() + " | " + meaning + " |";
    }
}
