package io.epona.server.cli;

import io.epona.logging.FileErrors;
import io.epona.server.LogConfigurator;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import java.io.IOException;
import java.nio.file.Path;

/** Opens the audit log at startup, and again after a rotation. Thread-safe. */
final class AuditLogOpener {
    private final ServerConfiguration configuration;
    private volatile String error = "";

    AuditLogOpener(ServerConfiguration configuration) {
        this.configuration = configuration;
    }

    /** Auditing is enabled if an audit file or a users file is configured. */
    void open() throws CommandFailedException {
        if (configuration.has(ConfigKey.AUDIT)) {
            Path file = Path.of(configuration.text(ConfigKey.AUDIT));
            try {
                LogConfigurator.auditTo(file);
                error = "";
            } catch (IOException e) {
                error = "audit file cannot be written: file=" + file + " cause=" + FileErrors.describe(e);
                throw new CommandFailedException(CliExitCode.START_REFUSED, error, e);
            }
        } else if (configuration.has(ConfigKey.USERS)) {
            LogConfigurator.enableAudit();
        }
    }

    /** Returns the error of the last attempt, or an empty string. */
    String error() {
        return error;
    }
}
