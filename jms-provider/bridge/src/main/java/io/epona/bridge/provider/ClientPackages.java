package io.epona.bridge.provider;

/** The prefixes of the known clients' class names. */
final class ClientPackages {
    static final String ARTEMIS = "org.apache.activemq.artemis.";
    static final String CLASSIC = "org.apache.activemq.";

    private ClientPackages() {}
}
