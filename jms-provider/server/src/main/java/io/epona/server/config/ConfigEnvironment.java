package io.epona.server.config;

import io.epona.protocol.text.TextLineReader;
import io.epona.protocol.text.ValueText;
import io.epona.server.TypoCorrection;
import io.epona.server.text.SettingText;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The settings in a process's environment. An empty variable counts as unset. The value of an unknown variable may be a
 * secret, and is never reported.
 */
final class ConfigEnvironment {
    private static final String PREFIX = "EPONA_";
    private static final String FILE = "_FILE";
    private static final String CONFIG = "EPONA_CONFIG";
    private static final String IN_IMAGE = "EPONA_IN_IMAGE";
    private static final String DESTINATIONS = "EPONA_DESTINATIONS";

    /** Read by the launcher, the commands and client applications, or customary in scripts and images. */
    private static final Set<String> NOT_SETTINGS = Set.of(
            "EPONA_JAVA_OPTS",
            "EPONA_CLI_JAVA_OPTS",
            "EPONA_LOG_LEVEL",
            "EPONA_INIT_ALL_ADDRESSES",
            "EPONA_URL",
            "EPONA_USER",
            "EPONA_PASSWORD",
            "EPONA_PASSWORD_FILE",
            "EPONA_HOME",
            "EPONA_VERSION");

    /**
     * The variables that Kubernetes injects, as {@code name=value}, for services such as {@code epona} and
     * {@code epona-http}.
     */
    private static final String SERVICE_LINK = "\\w+_PORT=(tcp|udp|sctp)://.*"
            + "|\\w+_SERVICE_(HOST|PORT(_\\w+)?)=.*"
            + "|\\w+_PORT_\\d+_(TCP|UDP|SCTP)(_\\w+)?=.*";

    /**
     * Ignoring a variant of these, such as {@code EPONA_USERS_PATH}, would leave the broker open or its data elsewhere.
     */
    private static final List<String> CRITICAL = List.of("EPONA_USERS", "EPONA_RIGHTS", "EPONA_DATA");

    /** Among shorter names, two edits also connect unrelated words, such as ROOT and HOST. */
    private static final int MIN_LENGTH_FOR_TWO_EDITS = PREFIX.length() + 8;

    /** The variables that have not been consumed yet. */
    private final SortedMap<String, String> unread = new TreeMap<>();

    private final List<String> knownNames = new ArrayList<>();

    ConfigEnvironment(Map<String, String> variables) {
        variables.forEach((written, value) -> {
            // Some readers of env files leave a byte order mark, "export" or the blank before "=" in the name.
            String name = written.contains(PREFIX) ? ValueText.strip(written).replaceFirst("^export\\s+", "") : written;
            if (name.startsWith(PREFIX)
                    && (name.equals(written) || !variables.containsKey(name))
                    && !ValueText.value(value).isBlank()
                    && !NOT_SETTINGS.contains(name)
                    && !Pattern.matches(SERVICE_LINK, name + "=" + value)) {
                unread.put(name, value.strip());
            }
        });
    }

    /** Returns the variable of a key: {@code cluster.logLength} has {@code EPONA_CLUSTER_LOG_LENGTH}. */
    static String variable(ConfigKey key) {
        StringBuilder name = new StringBuilder(PREFIX);
        for (char letter : key.key().toCharArray()) {
            name.append(Character.isUpperCase(letter) ? "_" : "").append(letter == '.' ? '_' : letter);
        }
        return name.toString().toUpperCase(Locale.ROOT);
    }

    /** Consumes the variable that the container image sets. */
    boolean isInImage() {
        return unread.remove(IN_IMAGE) != null;
    }

    /** Consumes the variable that names the configuration file. */
    Optional<Path> configFile() throws ConfigException {
        return take(CONFIG, CONFIG, true).map(entry -> SettingText.path(entry.value()));
    }

    /** Consumes the variables of all settings, and returns them under the keys that they would have in the file. */
    List<ConfigEntry> entries() throws ConfigException {
        List<ConfigEntry> entries = new ArrayList<>();
        if (unread.isEmpty()) {
            return entries;
        }
        for (ConfigKey key : ConfigKey.values()) {
            take(key.key(), variable(key), key.rule().isPath() && key != ConfigKey.DATA)
                    .ifPresent(entries::add);
        }
        Optional<ConfigEntry> list = take("destinations.", DESTINATIONS, false);
        for (String item : list.map(ConfigEntry::value).orElse("").split("[;\n]")) {
            int at = item.indexOf('=');
            if (at > 0) {
                String key = list.get().key() + item.substring(0, at).strip();
                entries.add(
                        ConfigEntry.of(key, item.substring(at + 1), list.get().origin()));
            } else if (!item.isBlank()) {
                throw new ConfigException("per-destination setting must be pattern.key=value: setting=" + item.strip()
                        + " " + list.get().origin());
            }
        }
        return entries;
    }

    /**
     * Consumes a variable, or its {@code _FILE} form.
     *
     * @param namesFile whether the value is itself the path of a file, such as a private key. Both forms then give that
     *     path: taking the file's content for a path would print the secret in the resulting error
     */
    private Optional<ConfigEntry> take(String key, String name, boolean namesFile) throws ConfigException {
        knownNames.addAll(List.of(name, name + FILE));
        String value = unread.remove(name);
        String file = unread.remove(name + FILE);
        if (file == null) {
            return Optional.ofNullable(value).map(text -> ConfigEntry.of(key, text, "variable=" + name));
        } else if (value != null) {
            throw new ConfigException("both variables are set, unset one: variables=" + name + "," + name + FILE);
        }
        String origin = "variable=" + name + FILE;
        try {
            String text =
                    namesFile ? file : String.join("\n", TextLineReader.all(SettingText.path(ValueText.value(file))));
            return Optional.of(ConfigEntry.of(key, text, origin));
        } catch (IOException | InvalidPathException e) {
            throw new ConfigException("file cannot be read: " + origin + " file=" + file + " cause=" + e, e);
        }
    }

    /**
     * Returns a warning for each variable that {@link #entries} has left. Other programs may use the prefix, too.
     *
     * @throws ConfigException if one is a misspelt setting, or extends the name of a critical one
     */
    List<String> checkUnknown() throws ConfigException {
        Map<String, String> bySpelling = new HashMap<>();
        knownNames.forEach(name -> bySpelling.put(spelling(name), name));
        List<String> warnings = new ArrayList<>();
        for (String name : unread.keySet()) {
            int maxEdits = name.length() < MIN_LENGTH_FOR_TWO_EDITS ? 1 : 2;
            Optional<String> completed = knownNames.stream()
                    .filter(known -> known.startsWith(name))
                    .min(Comparator.comparingInt(String::length));
            Optional<String> meant = CRITICAL.stream()
                    .filter(critical -> name.startsWith(critical + "_"))
                    .findFirst()
                    .or(() -> TypoCorrection.to(spelling(name), bySpelling.keySet(), maxEdits)
                            .map(similar -> completed.orElse(bySpelling.get(similar))));
            if (meant.isPresent()) {
                throw new ConfigException("unknown environment variable: variable=" + name + " nearest=" + meant.get());
            }
            String hint = completed
                    .or(() -> knownNames.stream().filter(name::startsWith).max(Comparator.comparingInt(String::length)))
                    .map(known -> " nearest=" + known)
                    .orElse("");
            warnings.add("unknown environment variable is ignored: variable=" + name + hint);
        }
        return warnings;
    }

    private static String spelling(String name) {
        return name.replace("_", "").toUpperCase(Locale.ROOT);
    }
}
