package io.epona.perf.cli;

import io.epona.perf.provider.ConnectionFactorySpec;
import io.epona.perf.provider.Login;
import io.epona.protocol.text.TextLineReader;
import io.epona.protocol.text.ValueText;
import java.io.Console;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Objects;
import picocli.CommandLine.Option;

/** The options for logging in to a running broker. They follow those of Epona's other commands. */
final class LoginOptions {
    private static final String PASSWORD_VARIABLE = "EPONA_PASSWORD";

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "User name for a running broker (default for Epona: the environment variable EPONA_USER)."
                    + " The password is read from --password-file, the environment variable EPONA_PASSWORD or"
                    + " EPONA_PASSWORD_FILE, or a prompt.")
    private String user;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description = "Read the password from the first line of this file.")
    private Path passwordFile;

    boolean isGiven() {
        return user != null || passwordFile != null;
    }

    /** Returns the specification with the login, if there is one. */
    ConnectionFactorySpec addTo(ConnectionFactorySpec spec) throws PerfCommandException, IOException {
        // Epona's credentials must not go to another provider unasked, nor replace those of --property.
        boolean usesVariable =
                user == null && spec.isEpona() && !spec.properties().containsKey("userName");
        String name = usesVariable ? variable("EPONA_USER") : Objects.requireNonNullElse(user, "");
        if (name.isEmpty() && passwordFile != null) {
            throw new PerfCommandException(PerfExitCode.USAGE, "--password-file needs --user", null);
        }
        String password = name.isEmpty() ? null : password(name);
        if (password == null && !usesVariable && !name.isEmpty()) {
            throw new PerfCommandException(
                    PerfExitCode.USAGE, "password is required: use --password-file or set " + PASSWORD_VARIABLE, null);
        }
        return password == null ? spec : spec.withLogin(new Login(name, password));
    }

    /** Null if there is no source. Prompts only for {@code --user}. */
    private String password(String name) throws IOException {
        String fileVariable = variable(PASSWORD_VARIABLE + "_FILE");
        if (passwordFile != null) {
            return firstLine(passwordFile);
        } else if (System.getenv(PASSWORD_VARIABLE) != null) {
            return System.getenv(PASSWORD_VARIABLE);
        } else if (!fileVariable.isEmpty()) {
            return firstLine(Path.of(fileVariable));
        }
        Console console = user == null ? null : System.console();
        char[] typed = console == null ? null : console.readPassword("Password for %s: ", name);
        return typed == null ? null : new String(typed);
    }

    private static String firstLine(Path file) throws IOException {
        try (TextLineReader lines = TextLineReader.of(file)) {
            String line = lines.next();
            if (line == null || line.isEmpty()) {
                throw new IOException("password file is empty: file=" + file);
            }
            return line;
        } catch (FileSystemException e) {
            throw new IOException("cannot read the password file: file=" + file + " problem=" + e, e);
        }
    }

    /** The value of an environment variable; empty if it is unset. */
    static String variable(String name) {
        return ValueText.value(System.getenv().getOrDefault(name, ""));
    }
}
