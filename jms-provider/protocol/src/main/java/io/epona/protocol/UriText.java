package io.epona.protocol;

import java.util.Arrays;
import java.util.Optional;

/** The string options of a connection URI. They have no default. */
public enum UriText {
    /** The JMS client id. */
    CLIENT_ID("clientId", "the JMS client id of connections"),
    /** The connection name that administrators see. */
    CONNECTION_NAME("connectionName", "what `epona connections list` calls the connections"),
    /** The classes allowed in received object messages. */
    OBJECT_CLASSES("objectClasses", "classes that received objects may have beside the standard ones"),
    /** Certificate. */
    TLS_CERTIFICATE("tlsCertificate", "file of the certificate that the client shows, see [TLS](tls.md#clients)"),
    /** Name in the broker's certificate. */
    TLS_HOST_NAME("tlsHostName", "name that the broker's certificate must have, instead of the host's in the URI"),
    /** Key. */
    TLS_KEY("tlsKey", "file of the private key, if it is not in `tlsCertificate`"),
    /** Password of keys and stores. */
    TLS_PASSWORD_FILE("tlsPasswordFile", "file whose first line opens encrypted keys and stores"),
    /** Trusted CAs. */
    TLS_TRUST("tlsTrust", "file of the authorities that may vouch for the broker, instead of those that Java knows");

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

    /** What the option does. */
    public String meaning() {
        return meaning;
    }

    boolean isForTls() {
        return key.startsWith("tls");
    }

    static Optional<UriText> named(String key) {
        return Arrays.stream(values()).filter(option -> option.key.equals(key)).findFirst();
    }
}
