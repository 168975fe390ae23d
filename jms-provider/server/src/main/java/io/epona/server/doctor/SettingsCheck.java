package io.epona.server.doctor;

import io.epona.broker.EponaBroker;
import io.epona.broker.users.PermissionRules;
import io.epona.broker.users.QuotaRules;
import io.epona.broker.users.User;
import io.epona.broker.users.UsersFile;
import io.epona.protocol.text.TextLineReader;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.tls.TlsException;
import io.epona.protocol.transport.LocalAddresses;
import io.epona.server.config.BrokerConfigurer;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.GatewayConfigurer;
import io.epona.server.config.IgnoredConfigFiles;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.config.SiteConfigurer;
import io.epona.server.shell.CommandErrorReporter;
import io.epona.server.text.ShellWord;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Checks the files, certificate and ports that the configuration refers to. */
final class SettingsCheck {
    /** Three-month certificates are normally renewed a month before expiry, so by now renewal is overdue. */
    private static final int EXPIRY_WARNING_DAYS = 14;

    private static final String USERS = "users";

    private final ServerConfiguration configuration;
    private final DoctorReport report;

    SettingsCheck(ServerConfiguration configuration, DoctorReport report) {
        this.configuration = configuration;
        this.report = report;
    }

    static void reportWarnings(ServerConfiguration configuration, DoctorReport report) {
        for (Path file : IgnoredConfigFiles.find(configuration)) {
            report.addWarning(
                    "configuration file",
                    "is ignored: file=" + file,
                    "name it with --config or EPONA_CONFIG, here and for epona run");
        }
        for (String warning : configuration.warnings()) {
            report.addFinding("settings", "are suspect: " + warning, "correct or remove it");
        }
    }

    /** @param isRunning whether a broker is running with this configuration, in which case its ports are in use */
    void run(boolean isRunning, Instant now) {
        List<User> users = checkUsers();
        checkQuotas(users);
        checkDirectories();
        checkGateways();
        checkSite(isRunning);
        checkCertificate(now);
        checkPort(ConfigKey.HOST, ConfigKey.PORT, isRunning);
        checkPort(ConfigKey.HOST, ConfigKey.TLS_PORT, isRunning);
        checkPort(ConfigKey.HOST, ConfigKey.AMQP_PORT, isRunning);
        checkPort(ConfigKey.HOST, ConfigKey.STOMP_PORT, isRunning);
        checkPort(ConfigKey.PROBE_HOST, ConfigKey.PROBE_PORT, isRunning);
        if (!configuration.isDefault(ConfigKey.HTTP_PORT)) {
            checkPort(ConfigKey.HTTP_HOST, ConfigKey.HTTP_PORT, isRunning);
        }
    }

    /** Returns the users; empty if there are none, or their file cannot be read. */
    private List<User> checkUsers() {
        List<User> users = List.of();
        try {
            if (configuration.has(ConfigKey.USERS)) {
                Path file = Path.of(configuration.text(ConfigKey.USERS));
                users = UsersFile.read(file);
                long count = users.size();
                report.addFact(USERS, count);
                if (count == 0 && !configuration.has(ConfigKey.LDAP_URL) && !configuration.has(ConfigKey.OIDC_ISSUER)) {
                    report.addFinding(
                            USERS,
                            "file has no users, so nobody can log in to a broker that starts with it: file=" + file,
                            "restore the file, or run epona users add");
                }
                if (UsersFile.isReadableByOthers(file)) {
                    report.addFinding(
                            USERS,
                            "file is world-readable, which allows offline password guessing: file=" + file,
                            "chmod o-r " + ShellWord.of(file));
                }
            } else if (BrokerConfigurer.isUnintentionallyOpen(configuration)) {
                report.addFinding(
                        USERS,
                        "are not configured, so anyone who can reach the port has full access: host="
                                + configuration.text(ConfigKey.HOST),
                        "run epona users add, or set anonymous=true if this is intended");
            }
            if (configuration.has(ConfigKey.RIGHTS)) {
                checkPermissions(Path.of(configuration.text(ConfigKey.RIGHTS)));
            }
        } catch (IOException | IllegalArgumentException e) {
            report.addFinding(
                    USERS, "or permissions file cannot be read: " + CommandErrorReporter.cause(e), "correct the file");
        }
        return users;
    }

    private void checkPermissions(Path file) throws IOException {
        PermissionRules rules = PermissionRules.read(file);
        List<String> foreignPatterns = rules.suspectPatterns();
        for (String warning : rules.warnings()) {
            String problem = "are suspect: " + warning + " file=" + file;
            if (foreignPatterns.contains(warning)) {
                report.addFinding("permissions", problem, "correct the rule");
            } else {
                report.addWarning("permissions", problem, "correct the rule");
            }
        }
    }

    private void checkQuotas(List<User> users) {
        try {
            if (configuration.has(ConfigKey.QUOTAS)) {
                Path file = Path.of(configuration.text(ConfigKey.QUOTAS));
                List<String> lines = TextLineReader.all(file);
                for (String warning : QuotaRules.parse(lines, file.toString()).hiddenRules(users)) {
                    report.addWarning("quotas", "are suspect: " + warning + " file=" + file, "correct the rule");
                }
                if (lines.stream().allMatch(String::isBlank)) {
                    report.addFinding(
                            "quotas",
                            "file is empty, so a start limits nobody, and a broker that has quotas rejects a reload: file="
                                    + file,
                            "restore the file, or put a # comment line into it if this is intended");
                }
            }
        } catch (IOException | IllegalArgumentException e) {
            report.addFinding("quotas", "cannot be read: " + CommandErrorReporter.cause(e), "correct the file");
        }
    }

    private void checkDirectories() {
        try {
            BrokerConfigurer.directories(configuration);
        } catch (IllegalArgumentException e) {
            report.addFinding("settings", "are invalid: " + e.getMessage(), "correct them");
        }
    }

    private void checkSite(boolean isRunning) {
        try {
            SiteConfigurer.apply(configuration, EponaBroker.builder());
        } catch (IllegalArgumentException e) {
            report.addFinding("settings", "are invalid: " + e.getMessage(), "correct them");
        }
        if (configuration.has(ConfigKey.SITE_PARTNER)) {
            checkPort(ConfigKey.HOST, ConfigKey.SITE_PORT, isRunning);
        }
    }

    private void checkGateways() {
        try {
            GatewayConfigurer.apply(configuration, EponaBroker.builder());
        } catch (IllegalArgumentException e) {
            report.addFinding("settings", "are invalid: " + e.getMessage(), "correct them");
        }
    }

    private void checkCertificate(Instant now) {
        try {
            Optional<ServerTls> tls = BrokerConfigurer.tls(configuration);
            if (tls.isEmpty()) {
                return;
            }
            tls.get().context();
            BrokerConfigurer.httpTls(configuration).orElseThrow().context();
            ConfigKey key = configuration.has(ConfigKey.TLS_KEY) ? ConfigKey.TLS_KEY : ConfigKey.TLS_CERTIFICATE;
            FileModeCheck.checkPrivateKey(Path.of(configuration.text(key)), report);
            long days = Duration.between(now, tls.get().validUntil()).toDays();
            report.addFact("certificateDaysLeft", days);
            if (days < EXPIRY_WARNING_DAYS) {
                report.addFinding(
                        "certificate",
                        "expires soon: daysLeft=" + days + " file=" + configuration.text(ConfigKey.TLS_CERTIFICATE),
                        "renew it; the broker reloads the file automatically");
            }
        } catch (TlsException e) {
            report.addFinding("certificate", "cannot be used: " + CommandErrorReporter.cause(e), "correct the file");
        } catch (IllegalArgumentException e) {
            report.addFinding("settings", "are invalid: " + e.getMessage(), "correct them");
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
            boolean hasAddress = !address.isUnresolved() && LocalAddresses.canBind(address.getAddress());
            report.addFinding(
                    "port",
                    "cannot be bound: " + hostKey.key() + "=" + host + " " + portKey.key() + "=" + port + " cause="
                            + CommandErrorReporter.cause(e),
                    hasAddress
                            ? "stop the process that uses it, or change " + portKey.key()
                            : "set " + hostKey.key() + " to a name or address of this machine");
        }
    }
}
