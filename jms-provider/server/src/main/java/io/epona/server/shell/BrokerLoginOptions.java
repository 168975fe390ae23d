package io.epona.server.shell;

import io.epona.protocol.EponaUri;
import io.epona.server.text.SettingText;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that select a broker and the credentials for it. */
public final class BrokerLoginOptions {
    /** The environment variable for the password. */
    static final String PASSWORD_VARIABLE = "EPONA_PASSWORD";

    private static final String URL_VARIABLE = "EPONA_URL";
    private static final String USER_VARIABLE = "EPONA_USER";

    @Option(
            names = "--url",
            paramLabel = "URL",
            description = "Broker URL (default: the environment variable EPONA_URL, or " + EponaUri.DEFAULT + ").")
    private String url;

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = {
                "User name (default: the environment variable EPONA_USER).",
                "The password is read from --password-file, the environment variable EPONA_PASSWORD",
                "or EPONA_PASSWORD_FILE, or a prompt."
            })
    private String user;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description = "Read the password from the first line of this file.")
    private Path passwordFile;

    private String password;

    /** @throws IllegalArgumentException as {@link #environmentUrl()} does */
    public String url() {
        return url != null ? url : environmentUrl().orElse(EponaUri.DEFAULT);
    }

    /** {@link #url()} with the {@linkplain CommandTimeout timeout of commands}. */
    public String connectionUrl() {
        return CommandTimeout.applyTo(url());
    }

    /**
     * The value of {@code EPONA_URL}, unless it is unset or empty. It has no password, so it may be printed.
     *
     * @throws IllegalArgumentException if it is not a valid connection URI
     */
    public static Optional<String> environmentUrl() {
        Optional<String> value = Optional.of(SettingText.variable(URL_VARIABLE)).filter(text -> !text.isEmpty());
        try {
            value.ifPresent(EponaUri::parse);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(URL_VARIABLE + " is invalid: " + e.getMessage(), e);
        }
        return value;
    }

    /** Returns null for an anonymous connection. */
    public String user() {
        return user(user, passwordFile);
    }

    /**
     * Like {@link #user()}, for a command that declares these options itself. The variable counts only if a password
     * is available: scripts that log in anonymously, by certificate or by token may set it for another program.
     *
     * @param option null if it is absent; an empty name overrides the variable, and connects anonymously
     */
    public static String user(String option, Path passwordFile) {
        String name = option == null ? SettingText.variable(USER_VARIABLE) : option;
        return name.isEmpty() || option == null && !hasPasswordSource(passwordFile) ? null : name;
    }

    private static boolean hasPasswordSource(Path passwordFile) {
        return passwordFile != null
                || System.getenv(PASSWORD_VARIABLE) != null
                || !SettingText.variable(PASSWORD_VARIABLE + "_FILE").isEmpty()
                || Terminals.console().isPresent();
    }

    /** Returns null if no user was given. May prompt for the password, but only once. */
    public String password() throws CommandFailedException, IOException {
        if (password == null) {
            password = password(user(), passwordFile);
        }
        return password;
    }

    /** Like {@link #password()}, for a command that declares these options itself. */
    public static String password(String user, Path passwordFile) throws CommandFailedException, IOException {
        if (user == null) {
            return null;
        }
        String variable = System.getenv(PASSWORD_VARIABLE);
        String variableFile = SettingText.variable(PASSWORD_VARIABLE + "_FILE");
        Console console = Terminals.console().orElse(null);
        if (passwordFile != null) {
            return PasswordReader.ofFile(passwordFile);
        } else if (variable != null) {
            return variable;
        } else if (!variableFile.isEmpty()) {
            return PasswordReader.ofFile(SettingText.path(variableFile));
        } else if (console != null) {
            return PasswordReader.ofConsole(console, "Password for " + user);
        }
        throw new CommandFailedException(
                CliExitCode.USAGE, "password is required: use --password-file or set " + PASSWORD_VARIABLE, null);
    }
}
