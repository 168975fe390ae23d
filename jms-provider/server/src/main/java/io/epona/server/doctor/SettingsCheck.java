package io.epona.server.doctor;

import io.epona.broker.users.Rights;
import io.epona.broker.users.UsersFile;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.TlsException;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.Configuration;
import io.epona.server.config.ConfiguredBroker;
import io.epona.server.shell.ErrorLine;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Checks the files, certificate and ports that the configuration refers to. */
final class SettingsCheck {
    /** Three-month certificates are normally renewed a month before expiry, so by now renewal is overdue. */
    private static final int FEW_DAYS = 14;

    private static final String USERS = "users";

    private final Configuration configuration;
    private final Examination examination;

    SettingsCheck(Configuration configuration, Examination examination) {
        this.configuration = configuration;
        this.examination = examination;
    }

    /** @param isRunning whether a broker is running with this configuration, in which case its ports are in use */
    void run(boolean isRunning, Instant now) {
        checkUsers();
        checkCertificate(now);
        checkPort(ConfigKey.HOST, ConfigKey.PORT, isRunning);
        checkPort(ConfigKey.HOST, ConfigKey.TLS_PORT, isRunning);
        if (!configuration.isDefault(ConfigKey.HTTP_PORT)) {
            checkPort(ConfigKey.HTTP_HOST, ConfigKey.HTTP_PORT, isRunning);
        }
    }

    private void checkUsers() {
        try {
            if (configuration.has(ConfigKey.USERS)) {
                Path file = Path.of(configuration.text(ConfigKey.USERS));
                examination.note(USERS, (long) UsersFile.read(file).size());
                if (UsersFile.isReadableByOthers(file)) {
                    examination.add(
                            USERS,
                            "file is world-readable, which allows offline password guessing: file=" + file,
                            "chmod o-r " + file);
                }
            } else if (!configuration.flag(ConfigKey.ANONYMOUS) && isOpen()) {
                examination.add(
                        USERS,
                        "are not configured, so anyone who can reach the port has full access: host="
                                + configuration.text(ConfigKey.HOST),
                        "run epona users add, or set anonymous=true if this is intended");
            }
            if (configuration.has(ConfigKey.RIGHTS)) {
                Rights.read(Path.of(configuration.text(ConfigKey.RIGHTS)));
            }
        } catch (IOException | IllegalArgumentException e) {
            examination.add(USERS, "or permissions file cannot be read: " + ErrorLine.cause(e), "correct the file");
        }
    }

    /** Whether the broker listens on an address other than loopback. */
    private boolean isOpen() {
        InetSocketAddress address = new InetSocketAddress(configuration.text(ConfigKey.HOST), 0);
        return !address.isUnresolved() && !address.getAddress().isLoopbackAddress();
    }

    private void checkCertificate(Instant now) {
        Optional<ServerTls> tls = ConfiguredBroker.tls(configuration);
        if (tls.isEmpty()) {
            return;
        }
        try {
            tls.get().context();
            long days = Duration.between(now, tls.get().validUntil()).toDays();
            examination.note("certificateDaysLeft", days);
            if (days < FEW_DAYS) {
                examination.add(
                        "certificate",
                        "expires soon: daysLeft=" + days + " file=" + configuration.text(ConfigKey.TLS_CERTIFICATE),
                        "renew it; the broker reloads the file automatically");
            }
        } catch (TlsException e) {
            examination.add("certificate", "cannot be used: " + ErrorLine.cause(e), "correct the file");
        }
    }

    private void checkPort(ConfigKey hostKey, ConfigKey portKey, boolean isRunning) {
        if (!configuration.has(portKey) || configuration.integer(portKey) <= 0 || isRunning) {
            return;
        }
        String host = configuration.text(hostKey);
        int port = configuration.integer(portKey);
        InetSocketAddress address = new InetSocketAddress(host, port);
        // Bind without listening, so that a broker starting at the same time can still use the port.
        try (Socket socket = new Socket()) {
            if (address.isUnresolved()) {
                throw new IOException("unknown host");
            }
            socket.setReuseAddress(true);
            socket.bind(address);
        } catch (IOException e) {
            examination.add(
                    "port",
                    "cannot be bound: " + hostKey.key() + "=" + host + " " + portKey.key() + "=" + port + " cause="
                            + ErrorLine.cause(e),
                    "stop the process that uses it, or change " + portKey.key());
        }
    }
}
