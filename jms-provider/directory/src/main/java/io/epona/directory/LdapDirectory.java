package io.epona.directory;

import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.SearchRequest;
import com.unboundid.ldap.sdk.SearchResultEntry;
import com.unboundid.ldap.sdk.SearchScope;
import io.epona.broker.users.LoginRefusedException;
import io.epona.broker.users.UserDirectory;
import io.epona.protocol.text.TextLineReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Verifies a password against LDAP: searches for the user's entry, binds as that entry, and searches for its groups. It
 * holds no connection between logins. Thread-safe.
 */
public final class LdapDirectory implements UserDirectory {
    private static final String PRINCIPAL_NAME = "userPrincipalName";

    private final LdapServers servers;
    private final String bindDn;
    private final Path bindPasswordFile;
    private final DN userBase;
    private final String userAttribute;
    private final Filter userFilter;
    private final DomainNames domain;

    /** Null if users have no groups. */
    private final GroupSearch groupSearch;

    /** @param name as the directory spells it */
    private record UserEntry(String dn, String name) {}

    private LdapDirectory(Builder builder) throws LDAPException, IOException {
        servers = new LdapServers(builder.urls, builder.trust, builder.timeout);
        bindDn = builder.bindDn;
        bindPasswordFile = builder.bindPasswordFile;
        userBase = LdapSyntax.dn("userBase", builder.userBase);
        userAttribute = builder.userAttribute;
        userFilter = LdapSyntax.filter("userFilter", builder.userFilter);
        domain = new DomainNames(builder.domainNames);
        groupSearch = builder.groupBase == null
                ? null
                : new GroupSearch(LdapSyntax.dn("groupBase", builder.groupBase), builder.groupFilter);
        // A mistake in these is to prevent the start, and not only the first login.
        GroupSearch.checkFilter(builder.groupFilter);
        builder.trust.sockets();
        if (bindDn != null) {
            bindPassword();
        }
    }

    /**
     * Returns a builder.
     *
     * @param urls comma-separated replicas, each {@code ldaps://host:port} or, for StartTLS, {@code ldap://host:port}
     * @param userBase the DN of the subtree that has the users
     */
    public static Builder builder(String urls, String userBase) {
        return new Builder(urls, userBase);
    }

    @Override
    public Account authenticate(String user, String password) throws LoginRefusedException, IOException {
        return servers.run(connection -> {
            bindForSearch(connection);
            UserEntry entry = find(connection, user);
            String name = entry.name();
            UserBind.run(connection, entry.dn(), password);
            if (groupSearch == null) {
                return new Account(name, Set.of());
            }
            bindForSearch(connection);
            Map<String, String> groups = groupSearch.run(connection, entry.dn(), name);
            return new Account(name, Set.copyOf(groups.values()), groups);
        });
    }

    private void bindForSearch(LDAPConnection connection) throws LDAPException, IOException {
        if (bindDn != null) {
            connection.bind(bindDn, bindPassword());
        }
    }

    /** Reads the file each time, so that a new password needs no restart. */
    private String bindPassword() throws IOException {
        try (TextLineReader lines = TextLineReader.of(bindPasswordFile)) {
            String password = lines.next();
            if (password == null || password.isEmpty()) {
                throw new IOException("no password on its first line");
            }
            return password;
        } catch (IOException e) {
            throw new IOException("LDAP password file cannot be read: file=" + bindPasswordFile + " cause=" + e, e);
        }
    }

    /**
     * A user principal name need not begin with its user's name. As in Active Directory, an entry that has it takes
     * precedence over the user of that name. A login with another domain is an ordinary name, and keeps its domain.
     */
    private UserEntry find(LDAPConnection connection, String login) throws LDAPException, LoginRefusedException {
        Optional<String> implicit = domain.userOfPrincipalName(login);
        SearchResultEntry principal = implicit.isPresent() ? search(connection, PRINCIPAL_NAME, login) : null;
        String user = principal != null
                ? onlyNameOf(principal)
                : implicit.or(() -> domain.userOfLogonName(login)).orElse(login);
        // Even after a principal name was found, since two entries with one name must not share an identity.
        SearchResultEntry entry = search(connection, userAttribute, user);
        if (entry == null) {
            throw new LoginRefusedException("no such LDAP user");
        }
        return new UserEntry(entry.getDN(), nameOf(entry, user));
    }

    /**
     * Returns null if no user has the name. The name is a value of the filter and never text that is parsed, so it
     * cannot change the search.
     */
    private SearchResultEntry search(LDAPConnection connection, String attribute, String name)
            throws LDAPException, LoginRefusedException {
        Filter filter = Filter.createANDFilter(Filter.createEqualityFilter(attribute, name), userFilter);
        SearchRequest request = new SearchRequest(userBase.toString(), SearchScope.SUB, filter, userAttribute);
        request.setSizeLimit(2);
        List<SearchResultEntry> entries = connection.search(request).getSearchEntries();
        if (entries.size() > 1) {
            throw new LoginRefusedException("several LDAP users have this name");
        }
        return entries.isEmpty() ? null : entries.getFirst();
    }

    private String onlyNameOf(SearchResultEntry entry) throws LoginRefusedException {
        String[] names = entry.getAttributeValues(userAttribute);
        if (names == null || names.length != 1) {
            throw new LoginRefusedException("LDAP entry does not show exactly one name: attribute=" + userAttribute);
        }
        return names[0];
    }

    /** Servers also match other spellings, under which one user could pass for several. */
    private String nameOf(SearchResultEntry entry, String user) throws LoginRefusedException {
        String[] names = entry.getAttributeValues(userAttribute);
        for (String name : names == null ? new String[0] : names) {
            if (name.equalsIgnoreCase(user)) {
                return name;
            }
        }
        throw new LoginRefusedException("LDAP entry does not show this name: attribute=" + userAttribute);
    }

    /** Configures an {@link LdapDirectory}. Not thread-safe. */
    public static final class Builder {
        private final String urls;
        private final String userBase;
        private Truststore trust = new Truststore(null);
        private String bindDn;
        private Path bindPasswordFile;
        private String userAttribute = "uid";
        private String userFilter = "(objectClass=*)";
        private List<String> domainNames = List.of();
        private String groupBase;
        private String groupFilter = "(member={dn})";
        private Duration timeout = Duration.ofSeconds(3);

        private Builder(String urls, String userBase) {
            this.urls = urls;
            this.userBase = userBase;
        }

        /** Trusts the CAs in this file; null, the default, for those of the JDK. */
        public Builder trust(Path file) {
            trust = new Truststore(file);
            return this;
        }

        /**
         * Searches as this account. By default, the search for the user is anonymous, and the user searches for groups.
         */
        public Builder bindAs(String dn, Path passwordFile) {
            bindDn = dn;
            bindPasswordFile = passwordFile;
            return this;
        }

        /** Sets the attribute with the user name. The default is {@code uid}. */
        public Builder userAttribute(String attribute) {
            userAttribute = attribute;
            return this;
        }

        /**
         * Sets the names of one Active Directory domain, such as {@code CORP} and {@code corp.example.com}. A user may
         * then also log in as {@code CORP\bob} or by a user principal name, and is still named by the user attribute.
         */
        public Builder domainNames(List<String> names) {
            domainNames = names;
            return this;
        }

        /** Accepts only the users that match this filter. */
        public Builder userFilter(String filter) {
            userFilter = filter;
            return this;
        }

        /** Searches for groups below this DN. Without it, users have none. */
        public Builder groupBase(String dn) {
            groupBase = dn;
            return this;
        }

        /** Sets the filter for a user's groups, with the placeholders <code>{dn}</code> and <code>{user}</code>. */
        public Builder groupFilter(String filter) {
            groupFilter = filter;
            return this;
        }

        /** Sets the timeout for connecting, and for each response. The default is 3 s. */
        public Builder timeout(Duration newTimeout) {
            timeout = newTimeout;
            return this;
        }

        /**
         * Creates the directory, without contacting a server.
         *
         * @throws IllegalArgumentException if a setting or file is invalid
         */
        public LdapDirectory build() {
            try {
                return new LdapDirectory(this);
            } catch (LDAPException | IOException e) {
                throw new IllegalArgumentException("LDAP settings are invalid: " + e.getMessage(), e);
            }
        }
    }
}
