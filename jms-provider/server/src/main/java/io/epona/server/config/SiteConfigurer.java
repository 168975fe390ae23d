package io.epona.server.config;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.SiteEndpoint;
import io.epona.broker.settings.SiteSettings;
import io.epona.protocol.tls.ClientTls;
import io.epona.protocol.tls.TlsException;
import io.epona.protocol.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Applies the settings for a second site. Their files are read for each new connection, so they can be renewed. */
public final class SiteConfigurer {
    private SiteConfigurer() {}

    /** @throws IllegalArgumentException if the settings are incomplete, or one of their files is unusable */
    public static void apply(ServerConfiguration configuration, BrokerBuilder builder) {
        if (!configuration.has(ConfigKey.SITE_PARTNER)) {
            // A forgotten partner must not turn a standby into an empty broker that serves.
            Stream.of(ConfigKey.values())
                    .filter(key -> key.isForSite() && !configuration.text(key).equals(key.defaultText()))
                    .forEach(key -> SupervisorConfigurer.requireWith(configuration, key, ConfigKey.SITE_PARTNER));
            return;
        } else if (configuration.flag(ConfigKey.MEMORY)) {
            throw new IllegalArgumentException("a site needs a data directory: site.partner is set, and memory=true");
        }
        builder.site(new SiteSettings(
                configuration.flag(ConfigKey.SITE_STANDBY),
                configuration.number(ConfigKey.SITE_MAX_LAG),
                configuration.number(ConfigKey.SITE_HISTORY_MS)));
        builder.siteSettingHashes(ClusterSettingHashes.ofSite(configuration));
        try {
            builder.siteLink(configuration.integer(ConfigKey.SITE_PORT), partner(configuration));
        } catch (IOException | TlsException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static SiteEndpoint partner(ServerConfiguration configuration) throws IOException, TlsException {
        SupervisorConfigurer.requireWith(configuration, ConfigKey.SITE_USER, ConfigKey.SITE_PASSWORD_FILE);
        SupervisorConfigurer.requireWith(configuration, ConfigKey.SITE_PASSWORD_FILE, ConfigKey.SITE_USER);
        SupervisorConfigurer.requireWith(configuration, ConfigKey.SITE_TLS_KEY, ConfigKey.SITE_TLS_CERTIFICATE);
        SiteEndpoint partner =
                SiteEndpoint.of(configuration.text(ConfigKey.SITE_PARTNER)).withTls(tls(configuration));
        if (configuration.has(ConfigKey.SITE_USER)) {
            Path file = BrokerConfigurer.path(configuration, ConfigKey.SITE_PASSWORD_FILE);
            SupervisorConfigurer.readPassword(file);
            return partner.withLogin(
                    configuration.text(ConfigKey.SITE_USER), () -> SupervisorConfigurer.readPassword(file));
        } else if (configuration.has(ConfigKey.USERS) && !configuration.has(ConfigKey.SITE_TLS_CERTIFICATE)) {
            throw new IllegalArgumentException(
                    "broker has users, so the sites must log in to each other: set site.user and site.passwordFile, or site.tls.certificate");
        }
        return partner;
    }

    /** The TLS settings for connections to the other site; null without TLS. */
    private static ClientTls tls(ServerConfiguration configuration) throws TlsException {
        if (Stream.of(ConfigKey.TLS_CERTIFICATE, ConfigKey.SITE_TLS_TRUST, ConfigKey.SITE_TLS_CERTIFICATE)
                .noneMatch(configuration::has)) {
            return null;
        }
        TlsFiles files = new TlsFiles(
                BrokerConfigurer.path(configuration, ConfigKey.SITE_TLS_CERTIFICATE),
                BrokerConfigurer.path(configuration, ConfigKey.SITE_TLS_KEY),
                BrokerConfigurer.path(configuration, ConfigKey.SITE_TLS_PASSWORD_FILE),
                BrokerConfigurer.path(configuration, ConfigKey.SITE_TLS_TRUST));
        ClientTls tls = new ClientTls(files, null);
        tls.readFiles();
        return tls;
    }
}
