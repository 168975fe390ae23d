package io.epona.server.certificate;

import io.epona.server.shell.CliVersionProvider;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code epona certificate}: generates test certificates for TLS. */
@Command(
        name = "certificate",
        sortOptions = false,
        description = "Generate test certificates for TLS.",
        synopsisSubcommandLabel = "COMMAND",
        versionProvider = CliVersionProvider.class,
        subcommands = CertificateCreateCommand.class)
public final class CertificateCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "missing command, expected one of: create");
    }
}
