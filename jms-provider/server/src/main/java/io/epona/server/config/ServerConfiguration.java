package io.epona.server.config;

import io.epona.broker.settings.DestinationSettings;
import io.epona.server.TypoCorrection;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * A broker's effective configuration. The command line takes precedence over the file, and the file over the defaults.
 * Built by one thread and not modified afterwards.
 */
public final class ServerConfiguration {
    private static final String DESTINATIONS = "destinations.";
    private static final String DEFAULT = "default";

    private final Map<ConfigKey, Value> values = new EnumMap<>(ConfigKey.class);
    /** Destination settings by pattern, in order of first appearance in the file. */
    private final Map<String, Map<DestinationConfigKey, Value>> rules = new LinkedHashMap<>();

    private record Value(String text, String origin) {}

    private ServerConfiguration() {
        for (ConfigKey key : ConfigKey.values()) {
            values.put(key, new Value(key.defaultText(), DEFAULT));
        }
    }

    /** Returns a configuration with all defaults. */
    public static ServerConfiguration defaults() {
        return new ServerConfiguration();
    }

    /**
     * Reads a configuration file; missing keys keep their defaults.
     *
     * @throws ConfigException if the file cannot be read, or has an unknown key, a duplicate key or an invalid value
     */
    public static ServerConfiguration read(Path file) throws ConfigException {
        ServerConfiguration configuration = new ServerConfiguration();
        Map<String, Integer> lines = new LinkedHashMap<>();
        for (ConfigFile.Entry entry : ConfigFile.read(file)) {
            Integer former = lines.put(entry.key(), entry.line());
            if (former != null) {
                throw new ConfigException(
                        "duplicate key: key=" + entry.key() + " " + entry.where() + " formerLine=" + former);
            }
            configuration.addEntry(entry);
        }
        return configuration;
    }

    private void addEntry(ConfigFile.Entry entry) throws ConfigException {
        Optional<ConfigKey> known = ConfigKey.named(entry.key());
        if (known.isPresent()) {
            values.put(
                    known.get(), checked(entry.key(), entry.value(), known.get().rule(), entry.where()));
            return;
        }
        int lastDot = entry.key().lastIndexOf('.');
        if (!entry.key().startsWith(DESTINATIONS) || lastDot < DESTINATIONS.length()) {
            throw unknown(entry, Arrays.stream(ConfigKey.values()).map(ConfigKey::key));
        }
        String pattern = entry.key().substring(DESTINATIONS.length(), lastDot);
        Optional<DestinationConfigKey> key =
                DestinationConfigKey.named(entry.key().substring(lastDot + 1));
        if (key.isEmpty()) {
            String prefix = DESTINATIONS + pattern + ".";
            throw unknown(entry, Arrays.stream(DestinationConfigKey.values()).map(each -> prefix + each.key()));
        }
        Value value = checked(entry.key(), entry.value(), key.get().rule(), entry.where());
        rules.computeIfAbsent(pattern, each -> new EnumMap<>(DestinationConfigKey.class))
                .put(key.get(), value);
    }

    private static ConfigException unknown(ConfigFile.Entry entry, Stream<String> candidates) {
        String hint = TypoCorrection.to(entry.key(), candidates.toList())
                .map(nearest -> " nearest=" + nearest)
                .orElse("");
        return new ConfigException("unknown key: key=" + entry.key() + hint + " " + entry.where());
    }

    private static Value checked(String key, String text, ConfigValueRule rule, String origin) throws ConfigException {
        String value = rule.normalizer().apply(text);
        if (!rule.accepts().test(value)) {
            throw new ConfigException(
                    "value not allowed: key=" + key + " value=" + text + " allowed=" + rule.allowed() + " " + origin);
        }
        return new Value(value, origin);
    }

    /**
     * Overrides a setting with a command-line value.
     *
     * @param value null if the option was not given
     */
    public ServerConfiguration override(ConfigKey key, Object value) throws ConfigException {
        if (value != null) {
            Value checked = checked(key.key(), value.toString(), key.rule(), "from=commandLine");
            values.put(key, new Value(checked.text(), "command line"));
        }
        return this;
    }

    /** Resolves all relative paths against a directory. */
    public ServerConfiguration resolvePathsAgainst(Path directory) {
        values.replaceAll((key, value) -> key.rule().isPath() && !value.text().isEmpty()
                ? new Value(directory.resolve(value.text()).toString(), value.origin())
                : value);
        return this;
    }

    /** Returns the value, or an empty string if there is none. */
    public String text(ConfigKey key) {
        return values.get(key).text();
    }

    /** Returns a numeric value. */
    public long number(ConfigKey key) {
        return Long.parseLong(text(key));
    }

    /** Returns a numeric value that fits in an int. */
    public int integer(ConfigKey key) {
        return Math.toIntExact(number(key));
    }

    /** Returns a boolean value. */
    public boolean flag(ConfigKey key) {
        return Boolean.parseBoolean(text(key));
    }

    /** Whether neither the file nor the command line sets a key. */
    public boolean isDefault(ConfigKey key) {
        return values.get(key).origin().equals(DEFAULT);
    }

    /** Whether a key has a value. */
    public boolean has(ConfigKey key) {
        return !text(key).isEmpty();
    }

    /** Returns the settings of queues and topics. */
    public DestinationSettings destinations() {
        DestinationSettings settings = DestinationSettings.DEFAULT.autoCreated(flag(ConfigKey.AUTO_CREATE));
        for (Map.Entry<String, Map<DestinationConfigKey, Value>> rule : rules.entrySet()) {
            BiFunction<DestinationConfigKey, String, String> values = (key, defaultText) -> {
                Value value = rule.getValue().get(key);
                return value == null ? defaultText : value.text();
            };
            settings = settings.with(
                    rule.getKey(),
                    DestinationConfigKey.policy(values),
                    DestinationConfigKey.limits(values),
                    DestinationConfigKey.retention(values),
                    DestinationConfigKey.tracking(values));
        }
        return settings;
    }

    /** Returns the per-destination values by full key. */
    Map<String, String> destinationTexts() {
        Map<String, String> texts = new LinkedHashMap<>();
        rules.forEach((pattern, rule) ->
                rule.forEach((key, value) -> texts.put(DESTINATIONS + pattern + "." + key.key(), value.text())));
        return texts;
    }

    /** Returns all values in configuration file format, each preceded by a comment with its origin. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        values.forEach((key, value) -> add(lines, key.key(), value));
        rules.forEach((pattern, rule) ->
                rule.forEach((key, value) -> add(lines, DESTINATIONS + pattern + "." + key.key(), value)));
        return lines;
    }

    private static void add(List<String> lines, String key, Value value) {
        lines.add("# " + value.origin());
        lines.add((value.text().isEmpty() ? "#" : "") + key + "=" + ConfigFile.escape(value.text()));
    }
}
