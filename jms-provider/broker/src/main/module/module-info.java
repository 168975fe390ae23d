/** The embedded broker. */
@SuppressWarnings({"module", "requires-automatic", "requires-transitive-automatic"})
module io.epona.broker {
    requires transitive io.epona.journal;
    requires transitive io.epona.protocol;
    requires java.transaction.xa;
    requires jdk.jfr;
    requires jdk.management;
    requires org.slf4j;

    // For Netty and the protocol, which are automatic modules and so cannot require them themselves.
    requires java.logging;
    requires java.naming;
    requires jdk.unsupported;

    exports io.epona.broker;
    exports io.epona.broker.replica; // Internal, apart from the name Agreement.
    exports io.epona.broker.settings;
    exports io.epona.broker.users;

    exports io.epona.broker.storage.effect to io.epona.cluster;

    uses io.epona.protocol.gateway.GatewayProvider;
}
