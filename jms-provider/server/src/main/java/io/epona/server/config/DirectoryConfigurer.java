package io.epona.server.config;

import io.epona.broker.users.DirectorySettings;
import io.epona.broker.users.UserDirectory;
import io.epona.directory.LdapDirectory;
import io.epona.directory.OidcDirectory;
import io.epona.logging.AsyncLogger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.naming.ldap.LdapName;

/** Translates the keys of directory logins. Only a broker that sets one of them loads the libraries. */
record DirectoryConfigurer(ServerConfiguration configuration) {
    private static final AsyncLogger LOGGER = AsyncLogger.of(DirectoryConfigurer.class);

    /** @throws IllegalArgumentException if the keys are incomplete or invalid */
    DirectorySettings settings() {
        if (!isUsed("ldap.") && !isUsed("oidc.")) {
            throw new IllegalArgumentException("a directory.* key is set, but neither ldap.url nor oidc.issuer");
        }
        return new DirectorySettings(
                isUsed("ldap.") ? ldap() : null,
                isUsed("oidc.") ? oidc() : null,
                rolesByGroup(),
                Duration.ofMillis(configuration.number(ConfigKey.DIRECTORY_CACHE_MS)));
    }

    private boolean isUsed(String prefix) {
        return Arrays.stream(ConfigKey.values())
                .anyMatch(key ->
                        key.key().startsWith(prefix) && !configuration.text(key).equals(key.defaultText()));
    }

    private UserDirectory ldap() {
        LdapDirectory.Builder builder = LdapDirectory.builder(
                        required(ConfigKey.LDAP_URL), required(ConfigKey.LDAP_USER_BASE))
                .trust(BrokerConfigurer.path(configuration, ConfigKey.LDAP_TRUST))
                .userAttribute(configuration.text(ConfigKey.LDAP_USER_ATTRIBUTE))
                .userFilter(configuration.text(ConfigKey.LDAP_USER_FILTER))
                .groupFilter(configuration.text(ConfigKey.LDAP_GROUP_FILTER))
                .timeout(timeout());
        if (configuration.has(ConfigKey.LDAP_BIND_DN) || configuration.has(ConfigKey.LDAP_BIND_PASSWORD_FILE)) {
            builder.bindAs(required(ConfigKey.LDAP_BIND_DN), Path.of(required(ConfigKey.LDAP_BIND_PASSWORD_FILE)));
        }
        if (configuration.has(ConfigKey.LDAP_DOMAIN_NAMES)) {
            builder.domainNames(
                    List.of(configuration.text(ConfigKey.LDAP_DOMAIN_NAMES).split("\\s*,\\s*", -1)));
        }
        if (configuration.has(ConfigKey.LDAP_GROUP_BASE)) {
            builder.groupBase(configuration.text(ConfigKey.LDAP_GROUP_BASE));
        }
        return builder.build();
    }

    private UserDirectory oidc() {
        return OidcDirectory.builder(required(ConfigKey.OIDC_ISSUER), required(ConfigKey.OIDC_AUDIENCE))
                .trust(BrokerConfigurer.path(configuration, ConfigKey.OIDC_TRUST))
                .userClaim(configuration.text(ConfigKey.OIDC_USER_CLAIM))
                .groupsClaim(configuration.text(ConfigKey.OIDC_GROUPS_CLAIM))
                .acceptIdTokens(configuration.flag(ConfigKey.OIDC_ACCEPT_ID_TOKENS))
                .timeout(timeout())
                .build();
    }

    private Duration timeout() {
        return Duration.ofMillis(configuration.number(ConfigKey.DIRECTORY_TIMEOUT_MS));
    }

    private String required(ConfigKey key) {
        if (!configuration.has(key)) {
            throw new IllegalArgumentException("directory logins need another key: missing=" + key.key());
        }
        return configuration.text(key);
    }

    private Map<String, Set<String>> rolesByGroup() {
        Map<String, Set<String>> roles =
                GroupRoles.parse(configuration.text(ConfigKey.DIRECTORY_ROLES), text -> LOGGER.warn("{}", text));
        if (!isUsed("oidc.")) {
            roles.keySet().stream()
                    .filter(group -> !isSearched(group))
                    .forEach(group -> LOGGER.warn(
                            "directory.roles has a group that is not below ldap.groupBase, and grants nothing: group={}",
                            group));
        }
        return roles;
    }

    private boolean isSearched(String group) {
        Optional<LdapName> base = DirectorySettings.dnOf(configuration.text(ConfigKey.LDAP_GROUP_BASE));
        Optional<LdapName> dn = DirectorySettings.dnOf(group);
        return configuration.has(ConfigKey.LDAP_GROUP_BASE)
                && (base.isEmpty() || dn.isEmpty() || dn.get().startsWith(base.get()));
    }
}
