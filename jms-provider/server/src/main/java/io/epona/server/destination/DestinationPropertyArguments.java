package io.epona.server.destination;

import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses destination properties given on the command line. */
final class DestinationPropertyArguments {
    private DestinationPropertyArguments() {}

    /** @param arguments each of the form key=value, where the value may be empty */
    static Map<String, String> parse(List<String> arguments) throws CommandFailedException {
        Map<String, String> properties = new LinkedHashMap<>();
        for (String argument : arguments) {
            int at = argument.indexOf('=');
            if (at < 1) {
                throw new CommandFailedException(
                        CliExitCode.USAGE, "property must be key=value: property=" + argument, null);
            }
            String key = argument.substring(0, at);
            if (properties.put(key, argument.substring(at + 1)) != null) {
                throw new CommandFailedException(CliExitCode.USAGE, "duplicate property: key=" + key, null);
            }
        }
        return properties;
    }
}
