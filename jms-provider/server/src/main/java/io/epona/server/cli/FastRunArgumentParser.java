package io.epona.server.cli;

import io.epona.server.config.ConfigException;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Parses the common forms of {@code epona run}, such as {@code run --data DIR --port N}, without picocli, whose loading
 * takes a fifth of the startup time. Any other command line, including an invalid one, is left to
 * {@link RunBrokerCommand}.
 */
final class FastRunArgumentParser {
    private static final Map<String, ConfigKey> SETTINGS = Map.of(
            "--data",
            ConfigKey.DATA,
            "--host",
            ConfigKey.HOST,
            "--port",
            ConfigKey.PORT,
            "--durability",
            ConfigKey.DURABILITY,
            "--users",
            ConfigKey.USERS,
            "--rights",
            ConfigKey.RIGHTS,
            "--quotas",
            ConfigKey.QUOTAS);

    private static final String UNTIL_STDIN_ENDS = "--until-stdin-ends";

    private FastRunArgumentParser() {}

    /** Returns empty if {@link RunBrokerCommand} must parse the command line, or report an invalid setting. */
    static Optional<BrokerProcessRunner> parse(Map<String, String> environment, String... arguments) {
        if (arguments.length == 0 || !arguments[0].equals("run")) {
            return Optional.empty();
        }
        try {
            return parseOptions(ServerConfiguration.read(null, environment), arguments);
        } catch (ConfigException _) {
            return Optional.empty();
        }
    }

    private static Optional<BrokerProcessRunner> parseOptions(ServerConfiguration configuration, String[] arguments)
            throws ConfigException {
        Map<String, ConfigKey> left = new HashMap<>(SETTINGS);
        boolean isUntilStdinEnds = false;
        for (int i = 1; i < arguments.length; i++) {
            if (arguments[i].equals(UNTIL_STDIN_ENDS) && !isUntilStdinEnds) {
                isUntilStdinEnds = true;
                continue;
            }
            ConfigKey key = left.remove(arguments[i++]);
            if (key == null || i == arguments.length || arguments[i].startsWith("-")) {
                return Optional.empty();
            }
            configuration.override(key, arguments[i]);
            if (key == ConfigKey.DATA) {
                configuration.override(ConfigKey.MEMORY, false);
            }
        }
        return Optional.of(new BrokerProcessRunner(configuration, isUntilStdinEnds, false));
    }
}
