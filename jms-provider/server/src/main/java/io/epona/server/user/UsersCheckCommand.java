package io.epona.server.user;

import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.broker.users.AuthorizationDecision;
import io.epona.broker.users.DeadLetterSources;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionRules;
import io.epona.broker.users.PermissionScope;
import io.epona.broker.users.Users;
import io.epona.broker.users.UsersFile;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.text.JsonWriter;
import io.epona.server.text.KeyValueFormat;
import io.epona.server.text.SettingText;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Checks whether a user has a permission. */
@Command(
        name = "check",
        description = {
            "Check whether a user has a permission, and show the deciding line of the permissions file.",
            "Reads the files without contacting a broker, so you can test a change before applying it."
        },
        exitCodeList = {"0:yes", "1:no, or failed with an error on standard error", "2:usage error"})
final class UsersCheckCommand implements Callable<Integer> {
    private static final Path RIGHTS = Path.of("rights.txt");

    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "NAME", description = "User name.")
    private String name;

    @Parameters(
            index = "1",
            paramLabel = "RIGHT",
            description = "Permission to check: send, receive, browse, create, administer or impersonate.")
    private String right;

    @Parameters(index = "2", paramLabel = "DESTINATION", description = "queue://name, topic://name or broker")
    private String destination;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Users file (default: from the configuration, otherwise users.txt).")
    private Path usersFile;

    @Option(
            names = "--rights",
            paramLabel = "FILE",
            description = "Permissions file (default: from the configuration, otherwise rights.txt, if it exists).")
    private Path rightsFile;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Broker configuration file that supplies the defaults of --file and --rights.")
    private Path configFile;

    @Option(names = "--json", description = "Print JSON.")
    private boolean isJson;

    @Override
    public Integer call() throws CommandFailedException, IOException {
        Permission wanted;
        PermissionScope scope;
        try {
            wanted = Permission.named(right);
            scope = PermissionScope.parse(destination);
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(CliExitCode.USAGE, e.getMessage(), e);
        }
        ServerConfiguration configuration = UsersFileOption.configuration(configFile);
        applyDefaults(configuration);
        Users users = users(usersFile);
        if (users.user(name) == null) {
            throw new CommandFailedException(CliExitCode.FAILED, "no such user: user=" + name, null);
        }
        AuthorizationDecision decision =
                users.decide(users.user(name), wanted, scope, DeadLetterSources.of(configuration.destinations()));
        print(decision);
        return decision.isAllowed() ? CliExitCode.OK : CliExitCode.FAILED;
    }

    private void applyDefaults(ServerConfiguration configuration) {
        if (usersFile == null) {
            usersFile = UsersFileOption.usersFile(configuration);
        }
        boolean isConfigured = configuration.file().isPresent() || configuration.has(ConfigKey.USERS);
        if (rightsFile == null && configuration.has(ConfigKey.RIGHTS)) {
            rightsFile = Path.of(configuration.text(ConfigKey.RIGHTS));
        } else if (rightsFile == null && !isConfigured && SettingText.existsAsWritten(RIGHTS.toString())) {
            rightsFile = RIGHTS;
        }
    }

    private Users users(Path file) throws CommandFailedException, IOException {
        try {
            PermissionRules rules = rightsFile == null ? null : PermissionRules.read(rightsFile);
            if (rules != null) {
                PrintWriter err = spec.commandLine().getErr();
                rules.warnings().forEach(warning -> err.println("epona: warning: " + warning + " file=" + rightsFile));
            }
            return Users.of(UsersFile.read(file), false, rules);
        } catch (NoSuchFileException e) {
            throw new CommandFailedException(CliExitCode.FAILED, "no such file: file=" + e.getFile(), e);
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(CliExitCode.FAILED, e.getMessage(), e);
        }
    }

    /**
     * Has the deciding rule, a reason, or both.
     *
     * @param isAllowed null in text output, which starts with yes or no instead
     */
    private record Result(
            @Column(value = "allowed", omit = IF_NULL) Boolean isAllowed,
            String user,
            String right,
            String destination,
            @Inline DecidingRule rule,
            @Column(omit = IF_NULL) String reason)
            implements Row {}

    private record DecidingRule(Path file, int line, String rule) implements Row {}

    private void print(AuthorizationDecision decision) {
        DecidingRule rule =
                decision.line() > 0 ? new DecidingRule(rightsFile, decision.line(), decision.reason()) : null;
        String reason = rule == null ? decision.reason() : decision.hint();
        Result result = new Result(
                isJson ? decision.isAllowed() : null, name, right, destination, rule, reason.isEmpty() ? null : reason);
        PrintWriter out = spec.commandLine().getOut();
        out.println(
                isJson ? JsonWriter.of(result) : (decision.isAllowed() ? "yes " : "no ") + KeyValueFormat.of(result));
        out.flush();
    }
}
