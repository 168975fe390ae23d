package io.epona.jms.link;

import io.epona.protocol.EponaUri;

/**
 * The URI and credentials with which to connect, and what earlier connections have found there.
 *
 * @param entryAddress that of the application's URI, which may have led to this shard; null for a broker in this JVM
 */
public record BrokerUriAndCredentials(
        EponaUri uri, Credentials credentials, DeploymentMemory memory, String entryAddress) {
    public BrokerUriAndCredentials(EponaUri uri, Credentials credentials, DeploymentMemory memory) {
        this(uri, credentials, memory, uri.address());
    }

    /** For a connection that has no predecessors. */
    public BrokerUriAndCredentials(EponaUri uri, Credentials credentials) {
        this(uri, credentials, new DeploymentMemory());
    }

    /** The same options and login for another broker, which need not be a shard yet. */
    public BrokerUriAndCredentials at(String address) {
        return new BrokerUriAndCredentials(
                uri.withHostsOf(EponaUri.parse(address)), credentials, new DeploymentMemory(), entryAddress);
    }
}
