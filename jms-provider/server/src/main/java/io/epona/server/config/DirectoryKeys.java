package io.epona.server.config;

/** Defines the keys of directory logins, which {@link DirectoryConfigurer} translates. */
final class DirectoryKeys {
    static final ConfigKeyDefinition LDAP_URL = new ConfigKeyDefinition(
            "ldap.url",
            "",
            ConfigValueRule.text(),
            "comma-separated `ldaps://` or, for StartTLS, `ldap://` URLs, which enable [LDAP logins](../operations/authentication.md#ldap)");
    static final ConfigKeyDefinition LDAP_TRUST = new ConfigKeyDefinition(
            "ldap.trust",
            "",
            ConfigValueRule.path(),
            "truststore: the CAs that may issue the LDAP servers' certificates, instead of the JDK's");
    static final ConfigKeyDefinition LDAP_BIND_DN = new ConfigKeyDefinition(
            "ldap.bindDn",
            "",
            ConfigValueRule.text(),
            "the account that searches for users and groups; if unset, the search for the user is anonymous");
    static final ConfigKeyDefinition LDAP_BIND_PASSWORD_FILE = new ConfigKeyDefinition(
            "ldap.bindPasswordFile",
            "",
            ConfigValueRule.path(),
            "file whose first line is the password of `ldap.bindDn`");
    static final ConfigKeyDefinition LDAP_USER_BASE = new ConfigKeyDefinition(
            "ldap.userBase", "", ConfigValueRule.text(), "DN of the subtree that has the users");
    static final ConfigKeyDefinition LDAP_USER_ATTRIBUTE = new ConfigKeyDefinition(
            "ldap.userAttribute", "uid", ConfigValueRule.text(), "attribute with the user name");
    static final ConfigKeyDefinition LDAP_DOMAIN_NAMES = new ConfigKeyDefinition(
            "ldap.domainNames",
            "",
            ConfigValueRule.text(),
            "comma-separated names of an [Active Directory domain](../operations/authentication.md#active-directory), with which users may qualify their names");
    static final ConfigKeyDefinition LDAP_USER_FILTER = new ConfigKeyDefinition(
            "ldap.userFilter", "(objectClass=*)", ConfigValueRule.text(), "filter that a user must also match");
    static final ConfigKeyDefinition LDAP_GROUP_BASE = new ConfigKeyDefinition(
            "ldap.groupBase",
            "",
            ConfigValueRule.text(),
            "DN of the subtree that has the groups; if unset, users have no roles");
    static final ConfigKeyDefinition LDAP_GROUP_FILTER = new ConfigKeyDefinition(
            "ldap.groupFilter",
            "(member={dn})",
            ConfigValueRule.text(),
            "filter for a user's groups, in which `{dn}` and `{user}` stand for the user's DN and name");
    static final ConfigKeyDefinition OIDC_ISSUER = new ConfigKeyDefinition(
            "oidc.issuer",
            "",
            ConfigValueRule.text(),
            "the issuer's `https://` URL, which enables [token logins](../operations/authentication.md#openid-connect)");
    static final ConfigKeyDefinition OIDC_AUDIENCE = new ConfigKeyDefinition(
            "oidc.audience", "", ConfigValueRule.text(), "value that a token's claim `aud` must contain");
    static final ConfigKeyDefinition OIDC_TRUST = new ConfigKeyDefinition(
            "oidc.trust",
            "",
            ConfigValueRule.path(),
            "truststore: the CAs that may issue the issuer's certificate, instead of the JDK's");
    static final ConfigKeyDefinition OIDC_USER_CLAIM =
            new ConfigKeyDefinition("oidc.userClaim", "sub", ConfigValueRule.text(), "claim with the user name");
    static final ConfigKeyDefinition OIDC_GROUPS_CLAIM = new ConfigKeyDefinition(
            "oidc.groupsClaim", "groups", ConfigValueRule.text(), "claim with the groups; dots select a nested one");
    static final ConfigKeyDefinition OIDC_ACCEPT_ID_TOKENS = new ConfigKeyDefinition(
            "oidc.acceptIdTokens",
            "false",
            ConfigValueRule.flag(),
            "also accept [ID tokens](../operations/authentication.md#openid-connect), for an issuer that has no others");
    static final ConfigKeyDefinition DIRECTORY_ROLES = new ConfigKeyDefinition(
            "directory.roles",
            "",
            ConfigValueRule.text(),
            "[roles of groups](../operations/authentication.md#groups-and-roles), as `role=group;role=group`; a group is a name or a DN");
    static final ConfigKeyDefinition DIRECTORY_CACHE_MS = new ConfigKeyDefinition(
            "directory.cacheMs",
            "60000",
            ConfigValueRule.number(0, 3_600_000, "ms"),
            "how long a verified LDAP password is accepted without asking again");
    static final ConfigKeyDefinition DIRECTORY_TIMEOUT_MS = new ConfigKeyDefinition(
            "directory.timeoutMs",
            "3000",
            ConfigValueRule.number(100, 60_000, "ms"),
            "timeout for connecting to an LDAP server or the issuer, and for each response");

    private DirectoryKeys() {}
}
