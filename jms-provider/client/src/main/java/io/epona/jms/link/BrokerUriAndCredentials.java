package io.epona.jms.link;

import io.epona.protocol.EponaUri;

/** The URI and credentials with which to connect. */
public record BrokerUriAndCredentials(EponaUri uri, Credentials credentials) {}
