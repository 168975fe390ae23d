package io.epona.jms.link;

import io.epona.protocol.EponaUri;

/** The URI and credentials with which to connect, and what earlier connections have found there. */
public record BrokerUriAndCredentials(EponaUri uri, Credentials credentials, DeploymentMemory memory) {
    /** For a connection that has no predecessors. */
    public BrokerUriAndCredentials(EponaUri uri, Credentials credentials) {
        this(uri, credentials, new DeploymentMemory());
    }
}
