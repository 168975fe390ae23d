package io.epona.protocol;

import java.util.Locale;

/** How a client authenticates. The client alone chooses, so that no peer can make it reveal a password. */
public enum LoginMechanism {
    /** A user of the users file. The password is never sent. */
    SCRAM,
    /** The client sends its password, which the broker passes on to an LDAP server. */
    LDAP,
    /** The client sends a bearer token of an OpenID Connect issuer. */
    OIDC;

    /** The name in a URI, in a frame and in logs. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** @throws IllegalArgumentException if no mechanism has this {@link #label} */
    public static LoginMechanism of(String label) {
        return valueOf(label.toUpperCase(Locale.ROOT));
    }
}
