package io.epona.directory;

import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPException;
import java.util.regex.Pattern;

/** Parses the DNs and filters of settings. An error is an {@link IllegalArgumentException} that names the setting. */
final class LdapSyntax {
    /**
     * A value such as {@code CORP\admins}, whose only escape is a byte that UTF-8 never has alone. It would match
     * nothing.
     */
    private static final Pattern DOMAIN_NAME =
            Pattern.compile("=[^\\\\()]*\\w\\\\[a-fA-F]\\p{XDigit}[^\\\\()]*(?:\\)|$)");

    private static final String FILTER_ESCAPES =
            "in a value, write \\5c for a backslash, \\28 and \\29 for parentheses";

    private LdapSyntax() {}

    static DN dn(String setting, String text) {
        try {
            return new DN(text);
        } catch (LDAPException e) {
            throw new IllegalArgumentException(
                    "LDAP DN is invalid: setting=" + setting + " cause=" + e.getMessage(), e);
        }
    }

    static Filter filter(String setting, String text) {
        String error = "LDAP filter is invalid; " + FILTER_ESCAPES + ": setting=" + setting;
        if (DOMAIN_NAME.matcher(text).find()) {
            throw new IllegalArgumentException(error + " filter=" + text);
        }
        try {
            return Filter.create(text);
        } catch (LDAPException e) {
            throw new IllegalArgumentException(error + " cause=" + e.getMessage(), e);
        }
    }
}
