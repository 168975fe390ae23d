package io.epona.server.config;

import io.epona.protocol.text.TextLineReader;
import io.epona.protocol.text.ValueText;
import java.io.IOException;
import java.io.StringReader;
import java.io.UTFDataFormatException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a file in {@link Properties} format, and records the line of each key. Unlike {@code Properties}, it reads
 * values as {@link ValueText} does, ignores a leading {@code export}, and keeps the backslashes of a Windows path
 * and of a {@link ValueSyntax}.
 */
final class ConfigFile {
    private static final Pattern PREFIX = Pattern.compile("^[\\s\\p{Z}\\uFEFF]*(?:export\\s+(?=[^\\s=:]))?");
    private static final Pattern SETTING = Pattern.compile("([\\w.]+)\\s*[=:\\s](.*)");
    private static final Pattern DRIVE = Pattern.compile("[A-Za-z]:\\\\(?!\\\\)");
    /** The escapes that make sense in a path, and the continuation of a line. */
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:[\\\\ :=#!\"']|u\\p{XDigit}{4}|$)");

    private ConfigFile() {}

    /** Returns all entries in file order, and rejects a duplicate key. */
    static List<ConfigEntry> read(Path file, Consumer<String> onWarning) throws ConfigException {
        List<String> lines;
        try {
            lines = TextLineReader.all(file);
        } catch (UTFDataFormatException e) {
            throw new ConfigException(e.getMessage(), e);
        } catch (IOException e) {
            throw new ConfigException("configuration file cannot be read: file=" + file + " cause=" + e, e);
        }
        List<ConfigEntry> entries = new ArrayList<>();
        Map<String, Integer> linesByKey = new HashMap<>();
        for (int i = 0; i < lines.size(); i++) {
            int start = i;
            String first = PREFIX.matcher(lines.get(i)).replaceFirst("");
            if (isBlankOrComment(first)) {
                continue;
            }
            String origin = "file=" + file + " line=" + (start + 1);
            Optional<ConfigEntry> path = windowsPath(first, origin);
            StringBuilder whole = new StringBuilder(first);
            while (path.isEmpty() && isContinued(lines.get(i)) && i + 1 < lines.size()) {
                whole.append('\n').append(lines.get(++i));
            }
            ConfigEntry entry = path.isPresent() ? path.get() : parseText(whole.toString(), origin, onWarning);
            Integer former = linesByKey.put(entry.key(), start + 1);
            if (former != null) {
                throw new ConfigException(
                        "duplicate key: key=" + entry.key() + " " + entry.origin() + " formerLine=" + former);
            }
            entries.add(entry);
        }
        return entries;
    }

    static boolean isBlankOrComment(String line) {
        String text = line.stripLeading();
        return text.isEmpty() || text.startsWith("#") || text.startsWith("!");
    }

    private static boolean isContinued(String line) {
        int backslashes = 0;
        while (backslashes < line.length() && line.charAt(line.length() - 1 - backslashes) == '\\') {
            backslashes++;
        }
        return backslashes % 2 == 1;
    }

    /** Returns the entry of a path with single backslashes, which {@link Properties} would take for escapes. */
    private static Optional<ConfigEntry> windowsPath(String line, String origin) {
        Matcher setting = SETTING.matcher(line);
        if (!setting.matches()
                || ConfigKey.named(setting.group(1))
                        .filter(key -> key.rule().isPath())
                        .isEmpty()) {
            return Optional.empty();
        }
        String path = ValueText.value(setting.group(2));
        if (!DRIVE.matcher(path).lookingAt()
                && !ESCAPE.matcher(path).replaceAll("").contains("\\")) {
            return Optional.empty();
        }
        String literal;
        try {
            literal = parse(line, origin).literal();
        } catch (ConfigException _) {
            literal = path;
        }
        return Optional.of(new ConfigEntry(setting.group(1), path, literal, origin));
    }

    private static ConfigEntry parseText(String text, String origin, Consumer<String> onWarning)
            throws ConfigException {
        ValueSyntax syntax = ConfigKey.named(text.split("[^\\w.]", 2)[0])
                .map(ValueSyntax::of)
                .orElse(ValueSyntax.PLAIN);
        ConfigEntry entry = parse(syntax.protect(text), origin);
        String where = "key=" + entry.key() + " " + origin;
        String written = ValueText.value(text);
        if (syntax.isMixed(written)) {
            throw new ConfigException("value has both single and doubled backslashes, double all of them: " + where);
        } else if (syntax == ValueSyntax.FILTER && syntax.losesBackslash(written)) {
            throw new ConfigException("backslash in an LDAP filter needs two hexadecimal digits, such as \\5c for a"
                    + " backslash, \\28 and \\29 for parentheses: " + where);
        } else if (syntax.losesBackslash(written)) {
            onWarning.accept(ValueSyntax.LOST_BACKSLASH + ": " + where);
        }
        return entry;
    }

    private static ConfigEntry parse(String text, String origin) throws ConfigException {
        Properties one = new Properties();
        try {
            one.load(new StringReader(text));
        } catch (IOException | IllegalArgumentException e) {
            throw new ConfigException(ValueSyntax.MALFORMED_UNICODE + ": " + origin, e);
        }
        String key = one.stringPropertyNames().iterator().next();
        String value = one.getProperty(key).strip();
        String literal = value.matches("(?s)([\"']).*\\1") ? value.substring(1, value.length() - 1) : value;
        return new ConfigEntry(ValueText.strip(key), ValueText.value(value), literal, origin);
    }

    /** Quotes and escapes a value for a configuration file. */
    static String escape(String value) {
        return ValueText.quote(value).replace("\\", "\\\\").replace("\n", "\\u000a");
    }
}
