package io.epona.directory;

import java.util.List;
import java.util.Optional;

/** The names of one Active Directory domain, with which its users may qualify their own. Case does not matter. */
record DomainNames(List<String> names) {
    /** @throws IllegalArgumentException if a name is empty, or has a separator or a space */
    DomainNames {
        names = List.copyOf(names);
        for (String name : names) {
            if (!name.matches("[^\\\\@\\s]+")) {
                throw new IllegalArgumentException(
                        "LDAP domain name must not be empty, nor contain \\, @ or spaces: domainName=" + name);
            }
        }
    }

    /** Returns the user of {@code CORP\bob}; empty for any other form or domain. */
    Optional<String> userOfLogonName(String login) {
        int separator = login.indexOf('\\');
        return separator < 0 ? Optional.empty() : ifOwn(login.substring(0, separator), login.substring(separator + 1));
    }

    /** Returns the user of {@code bob@corp.example.com}; empty for any other form or domain. */
    Optional<String> userOfPrincipalName(String login) {
        int separator = login.lastIndexOf('@');
        return separator < 0 ? Optional.empty() : ifOwn(login.substring(separator + 1), login.substring(0, separator));
    }

    private Optional<String> ifOwn(String domain, String user) {
        return !user.isEmpty() && names.stream().anyMatch(domain::equalsIgnoreCase)
                ? Optional.of(user)
                : Optional.empty();
    }
}
