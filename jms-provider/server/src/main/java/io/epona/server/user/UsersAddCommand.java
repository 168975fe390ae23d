package io.epona.server.user;

import io.epona.broker.users.User;
import io.epona.broker.users.UsersFile;
import io.epona.files.FileStatus;
import io.epona.protocol.scram.ScramVerifier;
import io.epona.protocol.text.TextLineReader;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.PasswordReader;
import io.epona.server.shell.StandardStreams;
import io.epona.server.shell.Terminals;
import java.io.Console;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Adds a user. */
@Command(
        name = "add",
        description = {
            "Add a user, or change the password of an existing one. Creates the users file if it is missing.",
            "Without --password-file, prompts for the password, or reads standard input if there is no terminal.",
            "A running broker reloads the file automatically."
        },
        exitCodeList = {"0:user added", "1:failed", "2:usage error"})
final class UsersAddCommand implements Callable<Integer> {
    private static final int RANDOM_BITS = 256;

    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "NAME", description = "User name, without spaces.")
    private String name;

    @Mixin
    private UsersFileOption file;

    @Option(
            names = "--roles",
            paramLabel = "ROLE",
            split = ",",
            description = {
                "Comma-separated roles of the user, or - for none (default: an existing user keeps its roles).",
                "The role admin may administer the broker."
            })
    private Set<String> roles;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description = "Read the password from the first line of this file.")
    private Path passwordFile;

    @Option(
            names = "--certificate-only",
            description =
                    "Add a user without a password, who authenticates with a TLS client certificate of this name.")
    private boolean isCertificateOnly;

    @Option(
            names = "--iterations",
            paramLabel = "N",
            defaultValue = "" + ScramVerifier.DEFAULT_ITERATIONS,
            description =
                    "PBKDF2 iterations; more slow down both logins and password guessing (default: ${DEFAULT-VALUE}).")
    private int iterations;

    @Override
    public Integer call() throws CommandFailedException, IOException {
        try {
            User.checkName(name);
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(CliExitCode.USAGE, e.getMessage(), e);
        }
        String password = password();
        boolean wasEmpty = isEmpty(file.path());
        file.translatingErrors(() -> {
            ScramVerifier verifier = ScramVerifier.of(password.toCharArray(), iterations);
            if (roles == null) {
                UsersFile.setVerifier(file.path(), name, verifier);
            } else {
                UsersFile.add(file.path(), new User(name, verifier, roles.equals(Set.of("-")) ? Set.of() : roles));
            }
            return null;
        });
        if (wasEmpty) {
            spec.commandLine()
                    .getErr()
                    .println("warning: the users file was empty, and now has only this user; if it was emptied by"
                            + " accident, restore it now, because a running broker locks all other users out: file="
                            + file.path());
        }
        if (file.isUnconfigured()) {
            spec.commandLine()
                    .getErr()
                    .println("warning: a broker uses this file only if its setting users names it; to change"
                            + " the users of a configured broker, add --config: file="
                            + file.path().toAbsolutePath());
        }
        return CliExitCode.OK;
    }

    /** Whether the file exists and is blank, so that a running broker may have users that the file has lost. */
    private static boolean isEmpty(Path path) {
        try {
            return FileStatus.isRegularFile(path)
                    && TextLineReader.all(path).stream().allMatch(String::isBlank);
        } catch (IOException | IllegalArgumentException _) {
            // The edit reports it.
            return false;
        }
    }

    private String password() throws CommandFailedException, IOException {
        Console console = Terminals.console().orElse(null);
        if (isCertificateOnly) {
            // A random password that is never disclosed.
            return new BigInteger(RANDOM_BITS, new SecureRandom()).toString(Character.MAX_RADIX);
        } else if (passwordFile != null) {
            return PasswordReader.ofFile(passwordFile);
        } else if (console == null) {
            return PasswordReader.ofInput(StandardStreams.of(spec).in());
        }
        String password = PasswordReader.ofConsole(console, "Password for " + name);
        if (!password.equals(PasswordReader.ofConsole(console, "Repeat password"))) {
            throw new CommandFailedException(CliExitCode.FAILED, "passwords do not match", null);
        }
        return password;
    }
}
