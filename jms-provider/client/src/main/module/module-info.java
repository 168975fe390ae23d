/** The Jakarta Messaging client. */
@SuppressWarnings({"module", "requires-automatic", "requires-transitive-automatic"})
module io.epona.client {
    requires transitive io.epona.protocol;
    requires transitive jakarta.messaging;
    requires transitive java.naming;
    requires transitive java.sql;
    requires org.slf4j;

    // For Netty, which is in an automatic module and so cannot require them itself.
    requires java.logging;
    requires jdk.unsupported;

    exports io.epona.jms;
    exports io.epona.jms.admin;
    exports io.epona.jms.check;
    exports io.epona.jms.destination;
    exports io.epona.jms.jndi;

    exports io.epona.jms.xa to io.epona.ra;
    exports io.epona.jms.errors to io.epona.ra;
    exports io.epona.jms.link to io.epona.ra;
    exports io.epona.jms.message to io.epona.ra;
}
