package io.epona.server.user;

import io.epona.broker.users.User;
import io.epona.protocol.row.Row;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.text.JsonWriter;
import io.epona.server.text.KeyValueFormat;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Lists the users. */
@Command(
        name = "list",
        description = "List users and their roles.",
        exitCodeList = {"0:success", "1:failed", "2:usage error"})
final class UsersListCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private UsersFileOption file;

    @Option(names = "--json", description = "Print JSON, one object per line.")
    private boolean isJson;

    private record Entry(String user, List<String> roles, int iterations) implements Row {}

    @Override
    public Integer call() throws CommandFailedException, IOException {
        PrintWriter out = spec.commandLine().getOut();
        for (User user : file.read()) {
            Entry row = new Entry(
                    user.name(), List.copyOf(user.roles()), user.verifier().iterations());
            out.println(isJson ? JsonWriter.of(row) : KeyValueFormat.of(row));
        }
        out.flush();
        return CliExitCode.OK;
    }
}
