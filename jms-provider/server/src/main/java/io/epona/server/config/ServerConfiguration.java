package io.epona.server.config;

import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.settings.key.DestinationKey;
import io.epona.protocol.Wildcards;
import io.epona.protocol.text.QuantityUnit;
import io.epona.server.TypoCorrection;
import io.epona.server.text.SettingText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A broker's effective configuration. In order of precedence: the command line, the environment, the file and the
 * defaults. Built by one thread and not modified afterwards.
 */
public final class ServerConfiguration {
    private static final String DESTINATIONS = "destinations.";
    private static final String DEFAULT = "default";
    private static final String COMMAND_LINE = "command line";

    private final Map<ConfigKey, Value> values = new EnumMap<>(ConfigKey.class);
    /** Destination settings by pattern, in the order in which they are matched. */
    private final Map<String, Map<DestinationConfigKey, Value>> rules = new LinkedHashMap<>();

    private final List<String> warnings = new ArrayList<>();

    /** The per-destination values that the file and the environment set, by full key. */
    private Map<String, String> writtenTexts = Map.of();
    /** Null if there is none. */
    private Path file;

    private boolean isInImage;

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

    /** Reads a configuration file and this process's environment; see {@link #read(Path, Map)}. */
    public static ServerConfiguration read(Path file) throws ConfigException {
        return read(file, System.getenv());
    }

    /**
     * Reads a configuration file and environment variables; missing keys keep their defaults.
     *
     * @param file null for the file that {@code EPONA_CONFIG} names, if any
     * @throws ConfigException if a file cannot be read, or for an unknown key, a duplicate key or an invalid value
     */
    public static ServerConfiguration read(Path file, Map<String, String> variables) throws ConfigException {
        ServerConfiguration configuration = new ServerConfiguration();
        ConfigEnvironment environment = new ConfigEnvironment(variables);
        configuration.isInImage = environment.isInImage();
        Optional<Path> named = environment.configFile();
        configuration.file = file == null ? named.orElse(null) : file;
        if (configuration.file != null) {
            for (ConfigEntry entry : ConfigFile.read(configuration.file, configuration.warnings::add)) {
                configuration.addEntry(entry, false);
            }
        }
        for (ConfigEntry entry : environment.entries()) {
            configuration.addEntry(entry, true);
        }
        configuration.applyBaseDirectory();
        configuration.applyInheritance();
        configuration.warnings.addAll(environment.checkUnknown());
        return configuration;
    }

    private void applyBaseDirectory() {
        if (has(ConfigKey.BASE_DIRECTORY)) {
            Value written = values.get(ConfigKey.BASE_DIRECTORY);
            Path named = file == null ? Path.of(written.text()) : file.resolveSibling(written.text());
            Path base = named.toAbsolutePath().normalize();
            values.put(ConfigKey.BASE_DIRECTORY, new Value(base.toString(), written.origin()));
            resolvePathsAgainst(base);
        }
    }

    private void addEntry(ConfigEntry entry, boolean isOverride) throws ConfigException {
        Optional<ConfigKey> known = ConfigKey.named(entry.key());
        if (known.isPresent()) {
            ConfigValueRule rule = known.get().rule();
            values.put(
                    known.get(),
                    checked(entry.key(), rule.isPath() ? path(entry) : entry.value(), rule, entry.origin()));
            return;
        }
        int lastDot = entry.key().lastIndexOf('.');
        if (!entry.key().startsWith(DESTINATIONS) || lastDot < DESTINATIONS.length()) {
            throw unknown(entry, Arrays.stream(ConfigKey.values()).map(ConfigKey::key), "");
        }
        String pattern = entry.key().substring(DESTINATIONS.length(), lastDot);
        Optional<DestinationConfigKey> key =
                DestinationConfigKey.named(entry.key().substring(lastDot + 1));
        if (key.isEmpty()) {
            String prefix = DESTINATIONS + pattern + ".";
            List<String> keys = DestinationConfigKey.values().stream()
                    .map(DestinationConfigKey::key)
                    .toList();
            throw unknown(entry, keys.stream().map(prefix::concat), " allowed=" + String.join(",", keys));
        }
        Value value = checked(entry.key(), entry.value(), key.get().rule(), entry.origin());
        if (!rules.containsKey(pattern)) {
            addRule(pattern, isOverride);
            Wildcards.findMistake(pattern).ifPresent(mistake -> warnings.add(mistake + " " + entry.origin()));
        }
        rules.get(pattern).put(key.get(), value);
    }

    /** Earlier builds took paths literally. Reading one differently now would leave the broker's messages behind. */
    private String path(ConfigEntry entry) {
        String meant = SettingText.expandHome(entry.value());
        if (meant.equals(entry.literal())
                || entry.literal().isEmpty()
                || !SettingText.existsAsWritten(entry.literal())) {
            return meant;
        }
        warnings.add("path exists as it is written, and is used instead of the one that was probably meant: used="
                + entry.literal() + " meant=" + meant + " " + entry.origin());
        return entry.literal();
    }

    /** Adds a rule at the end or, if it is an override, before the first broader rule. */
    private void addRule(String pattern, boolean isOverride) {
        Map<String, Map<DestinationConfigKey, Value>> later = new LinkedHashMap<>();
        if (isOverride) {
            rules.keySet().stream()
                    .dropWhile(other -> !NamePattern.of(other).covers(pattern))
                    .toList()
                    .forEach(other -> later.put(other, rules.remove(other)));
        }
        rules.put(pattern, new TreeMap<>());
        rules.putAll(later);
    }

    private void applyInheritance() {
        writtenTexts = destinationTexts();
        RuleInheritance<Value> inheritance = new RuleInheritance<>(new LinkedHashMap<>(rules));
        rules.clear();
        rules.putAll(inheritance.completedRules());
    }

    /** @param choices what the error says if no candidate is near */
    private static ConfigException unknown(ConfigEntry entry, Stream<String> candidates, String choices) {
        String hint = Arrays.stream(ConfigKey.values())
                .filter(key -> ConfigEnvironment.variable(key).equals(entry.key()))
                .map(ConfigKey::key)
                .findFirst()
                .or(() -> TypoCorrection.to(entry.key(), candidates.toList()))
                .map(nearest -> " nearest=" + nearest)
                .orElse(choices);
        return new ConfigException("unknown key: key=" + entry.key() + hint + " " + entry.origin());
    }

    private static Value checked(String key, String text, ConfigValueRule rule, String origin) throws ConfigException {
        String value = rule.normalizer().apply(text);
        if (!rule.accepts().test(value)) {
            String units = QuantityUnit.labelled(rule.unit()).hint(text);
            String hint = units.isEmpty() && !rule.unit().isEmpty() ? " unit=" + rule.unit() : units;
            throw new ConfigException("value not allowed: key=" + key + " value=" + text + " allowed=" + rule.allowed()
                    + hint + " " + origin);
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
            String text = key.rule().isPath() ? SettingText.expandHome(value.toString()) : value.toString();
            Value checked = checked(key.key(), text, key.rule(), "from=commandLine");
            values.put(key, new Value(checked.text(), COMMAND_LINE));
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

    /** Returns the configuration file that was read. */
    public Optional<Path> file() {
        return Optional.ofNullable(file);
    }

    /** Whether the process runs in Epona's container image. */
    boolean isInImage() {
        return isInImage;
    }

    /** Returns the probable mistakes that do not prevent a start. */
    public List<String> warnings() {
        return List.copyOf(warnings);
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

    /** Whether nothing sets a key. */
    public boolean isDefault(ConfigKey key) {
        return values.get(key).origin().equals(DEFAULT);
    }

    boolean isFromCommandLine(ConfigKey key) {
        return values.get(key).origin().equals(COMMAND_LINE);
    }

    /** Whether a key has a value. */
    public boolean has(ConfigKey key) {
        return !text(key).isEmpty();
    }

    /** Returns the settings of queues and topics. */
    public DestinationSettings destinations() {
        DestinationSettings settings = DestinationSettings.DEFAULT.autoCreated(flag(ConfigKey.AUTO_CREATE));
        for (String pattern : rules.keySet()) {
            settings = DestinationConfigKey.withRule(settings, pattern, key -> ruleText(pattern, key));
        }
        return settings;
    }

    /** Returns the configured value for the queue or topic of this name, which its own property would override. */
    public String destinationText(String name, DestinationKey key) {
        return destinations()
                .patternOf(name)
                .map(pattern -> ruleText(pattern, key))
                .orElse(key.defaultText());
    }

    private String ruleText(String pattern, DestinationKey key) {
        Value value = rules.get(pattern).get(new DestinationConfigKey(key));
        return value == null ? key.defaultText() : value.text();
    }

    /** Like {@link #destinationTexts}, without the inherited values. */
    Map<String, String> writtenDestinationTexts() {
        return writtenTexts;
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
