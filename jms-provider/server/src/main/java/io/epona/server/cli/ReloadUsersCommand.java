package io.epona.server.cli;

import io.epona.jms.admin.EponaAdmin;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Reloads a broker's users and permissions. */
@Command(
        name = "reload",
        description = {
            "Reload the users and permissions files. The broker also reloads them automatically when they change.",
            "If a file is invalid, the current settings stay in effect."
        },
        exitCodeList = {
            "0:reloaded",
            "1:failed, or a file is invalid; standard error gives the location",
            "2:usage error"
        })
final class ReloadUsersCommand implements Callable<Integer> {
    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        try (EponaAdmin admin = options.connect()) {
            admin.reload();
        }
        return CliExitCode.OK;
    }
}
