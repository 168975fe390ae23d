package io.epona.server.config;

import io.epona.jms.link.Credentials;
import io.epona.jms.placement.ShardSupervisor;
import io.epona.jms.request.ShardFanOut;
import io.epona.protocol.EponaUri;
import io.epona.protocol.UriText;
import io.epona.protocol.shard.SupervisedShard;
import io.epona.protocol.text.TextLineReader;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/**
 * Creates a shard's supervisor from a configuration. The files are read for each new connection, so they can be
 * renewed.
 */
public final class SupervisorConfigurer {
    private static final Map<ConfigKey, UriText> TLS_OPTIONS = Map.of(
            ConfigKey.SHARDS_TLS_TRUST, UriText.TLS_TRUST,
            ConfigKey.SHARDS_TLS_CERTIFICATE, UriText.TLS_CERTIFICATE,
            ConfigKey.SHARDS_TLS_KEY, UriText.TLS_KEY,
            ConfigKey.SHARDS_TLS_PASSWORD_FILE, UriText.TLS_PASSWORD_FILE);

    private final ServerConfiguration configuration;

    private SupervisorConfigurer(ServerConfiguration configuration) {
        this.configuration = configuration;
    }

    /** @throws IllegalArgumentException if the settings are incomplete */
    static void check(ServerConfiguration configuration) {
        requireWith(configuration, ConfigKey.SHARDS_USER, ConfigKey.SHARDS_PASSWORD_FILE);
        requireWith(configuration, ConfigKey.SHARDS_TLS_KEY, ConfigKey.SHARDS_TLS_CERTIFICATE);
    }

    static void requireWith(ServerConfiguration configuration, ConfigKey given, ConfigKey needed) {
        if (configuration.has(given) && !configuration.has(needed)) {
            throw new IllegalArgumentException(
                    "setting needs another: key=" + given.key() + " missing=" + needed.key());
        }
    }

    /** Creates the supervisor, which connects in its first step as a shard. */
    public static ShardSupervisor create(ServerConfiguration configuration, SupervisedShard local) {
        SupervisorConfigurer configurer = new SupervisorConfigurer(configuration);
        boolean hasSettings = configuration.has(ConfigKey.SHARDS_USER)
                || TLS_OPTIONS.keySet().stream().anyMatch(configuration::has);
        return new ShardSupervisor(local, hasSettings && !configurer.lacksLogin(), configurer::connect);
    }

    private boolean lacksLogin() {
        return configuration.has(ConfigKey.USERS)
                && !configuration.flag(ConfigKey.ANONYMOUS)
                && !configuration.has(ConfigKey.SHARDS_USER)
                && !configuration.has(ConfigKey.SHARDS_TLS_CERTIFICATE);
    }

    private ShardFanOut connect(String uri) throws JMSException {
        if (lacksLogin()) {
            // An attempt would only add a refused login to the audit log.
            throw new JMSException("broker has users, set shards.user and shards.passwordFile");
        }
        try {
            String complete = EponaUri.parse(uri).tls() == null ? uri : uri + tlsOptions(TLS_OPTIONS.keySet());
            Credentials credentials = configuration.has(ConfigKey.SHARDS_USER)
                    ? Credentials.of(configuration.text(ConfigKey.SHARDS_USER), password())
                    : Credentials.ANONYMOUS;
            return ShardFanOut.connect(complete, credentials);
        } catch (IllegalArgumentException | IOException e) {
            throw new JMSException(e.getMessage(), null, e);
        }
    }

    /** The URI options with which a client verifies the shards, without the supervisor's identity. */
    public static String trustOptions(ServerConfiguration configuration) {
        return new SupervisorConfigurer(configuration)
                .tlsOptions(Set.of(ConfigKey.SHARDS_TLS_TRUST, ConfigKey.SHARDS_TLS_PASSWORD_FILE));
    }

    private String tlsOptions(Set<ConfigKey> keys) {
        StringBuilder options = new StringBuilder();
        TLS_OPTIONS.forEach((key, option) -> {
            if (keys.contains(key) && configuration.has(key)) {
                options.append('&').append(option.key()).append('=');
                options.append(URLEncoder.encode(configuration.text(key), StandardCharsets.UTF_8));
            }
        });
        return options.toString();
    }

    private String password() throws IOException {
        return readPassword(Path.of(configuration.text(ConfigKey.SHARDS_PASSWORD_FILE)));
    }

    static String readPassword(Path file) throws IOException {
        String password;
        try (TextLineReader lines = TextLineReader.of(file)) {
            password = lines.next();
        } catch (IOException e) {
            throw new IOException("password file cannot be read: file=" + file + " cause=" + e, e);
        }
        if (password == null || password.isEmpty()) {
            throw new IOException("password file is empty: file=" + file);
        }
        return password;
    }
}
