package io.epona.server.cli;

import io.epona.jms.admin.EponaAdmin;
import io.epona.server.shell.AdminOptions;
import io.epona.server.shell.CommandException;
import io.epona.server.shell.ExitCode;
import io.epona.server.shell.Verbose;
import io.epona.server.shell.VersionLine;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Reloads a broker's users and permissions. */
@Command(
        name = "reload",
        sortOptions = false,
        description = {
            "Reload the users and permissions files. The broker also reloads them automatically when they change.",
            "If a file is invalid, the current settings stay in effect."
        },
        versionProvider = VersionLine.class,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:reloaded",
            "1:failed, or a file is invalid; standard error gives the location",
            "2:usage error"
        })
final class ReloadCommand implements Callable<Integer>, Verbose {
    @Mixin
    private AdminOptions options;

    @Override
    public boolean isVerbose() {
        return options.isVerbose();
    }

    @Override
    public Integer call() throws CommandException, JMSException, IOException {
        options.begin();
        try (EponaAdmin admin = options.connect()) {
            admin.reload();
        }
        return ExitCode.OK;
    }
}
