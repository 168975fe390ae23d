package io.epona.jms.link;

import io.epona.protocol.EponaUri;
import io.epona.protocol.UriText;
import java.util.Arrays;
import java.util.List;

/**
 * The URI and credentials with which to connect, and what earlier connections have found there.
 *
 * @param entryAddress that of the application's URI, which may have led to this shard; null for a broker in this JVM
 */
public record BrokerUriAndCredentials(
        EponaUri uri,
        Credentials credentials,
        DeploymentMemory memory,
        RejectedLogins rejections,
        String entryAddress) {
    public BrokerUriAndCredentials(
            EponaUri uri, Credentials credentials, DeploymentMemory memory, RejectedLogins rejections) {
        this(uri, credentials, memory, rejections, uri.address());
    }

    /** For a connection that has no predecessors. */
    public BrokerUriAndCredentials(EponaUri uri, Credentials credentials) {
        this(uri, credentials, new DeploymentMemory(), new RejectedLogins());
    }

    /**
     * For an API that connects without a factory, and so remembers rejections in the default runtime. A broker in this
     * JVM does not delay them, and its HTTP port must see each one.
     */
    public static BrokerUriAndCredentials withoutFactory(EponaUri uri, Credentials credentials) {
        return uri.vmName() == null
                ? new BrokerUriAndCredentials(
                        uri, credentials, new DeploymentMemory(), SharedClientResources.SHARED.rejections())
                : new BrokerUriAndCredentials(uri, credentials);
    }

    /** The same options and login for another shard. */
    public BrokerUriAndCredentials at(String address) {
        return at(address, rejections);
    }

    /** The same for a broker that need not be a shard yet, and so may have other users. */
    public BrokerUriAndCredentials atAnyBroker(String address) {
        return at(address, new RejectedLogins());
    }

    private BrokerUriAndCredentials at(String address, RejectedLogins known) {
        return new BrokerUriAndCredentials(
                uri.withHostsOf(EponaUri.parse(address)), credentials, new DeploymentMemory(), known, entryAddress);
    }

    /** Whether both are known to log in as the same user. Without a name, a token or a certificate may decide that. */
    public boolean isSameUser(BrokerUriAndCredentials other) {
        return credentials.isSameUser(other.credentials)
                && (!credentials.isAnonymous() || loginSources().equals(other.loginSources()));
    }

    /** The token file, certificate file and {@code SSLContext}, of which any may be null. */
    private List<Object> loginSources() {
        return Arrays.asList(
                uri.text(UriText.TOKEN_FILE),
                uri.text(UriText.TLS_CERTIFICATE),
                uri.tls() == null ? null : uri.tls().context());
    }
}
