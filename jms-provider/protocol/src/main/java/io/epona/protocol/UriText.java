package io.epona.protocol;

import java.util.Arrays;
import java.util.Optional;

/** The string options of a connection URI. They have no default. */
public enum UriText {
    /** The login mechanism for a user and password. */
    AUTHENTICATION(
            "authentication",
            "`scram` (if unset) never sends the password; `ldap` and `oidc` send it over TLS, for a [directory login](../operations/authentication.md#directory-clients)"),
    /** The JMS client id. */
    CLIENT_ID("clientId", "JMS client id of the factory's connections"),
    /** The compression of the bodies of sent messages. */
    COMPRESSION("compression", "`lz4` [compresses](#compression) the bodies of sent messages, `none` does not"),
    /** The connection name that administrators see. */
    CONNECTION_NAME("connectionName", "name shown by `epona connections list`"),
    /** The handling of other brokers' destination syntax and special properties. */
    FOREIGN_SYNTAX(
            "foreignSyntax",
            "`reject` (if unset), `warn` or `allow` [other brokers' destination syntax and special properties](foreign-syntax.md)"),
    /** The classes allowed in received object messages. */
    OBJECT_CLASSES("objectClasses", "additional classes that an `ObjectMessage` may deserialize"),
    /** Certificate. */
    TLS_CERTIFICATE("tlsCertificate", "client certificate file, see [TLS](../operations/tls.md#clients)"),
    /** Name in the broker's certificate. */
    TLS_HOST_NAME("tlsHostName", "name to verify in the broker's certificate, instead of the URI's host"),
    /** Key. */
    TLS_KEY("tlsKey", "private key file, if the key is not in `tlsCertificate`"),
    /** Password of keys and stores. */
    TLS_PASSWORD_FILE("tlsPasswordFile", "file whose first line is the password of encrypted keys and keystores"),
    /** Trusted CAs. */
    TLS_TRUST("tlsTrust", "truststore: the CAs that may issue the broker's certificate, instead of the JDK's"),
    /** The file with a bearer token. */
    TOKEN_FILE(
            "tokenFile",
            "file whose first line is an [OIDC token](../operations/authentication.md#directory-clients), read at each login without a user");

    private final String key;
    private final String meaning;

    UriText(String key, String meaning) {
        this.key = key;
        this.meaning = meaning;
    }

    /** The name in the URI. */
    public String key() {
        return key;
    }

    /** The description of the option. */
    public String meaning() {
        return meaning;
    }

    /** Returns a URI in which this option has the value, unless the given one sets it. */
    public String defaultIn(String uri, String value) {
        boolean isSet = uri.contains("?" + key + "=") || uri.contains("&" + key + "=");
        return isSet ? uri : uri + (uri.contains("?") ? "&" : "?") + key + "=" + value;
    }

    boolean isForTls() {
        return key.startsWith("tls");
    }

    static Optional<UriText> named(String key) {
        return Arrays.stream(values()).filter(option -> option.key.equals(key)).findFirst();
    }
}
