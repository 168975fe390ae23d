/**
 * The resource adapter (Jakarta Connectors 2.1): the classes that a server instantiates and configures. The server
 * creates {@link io.epona.ra.EponaResourceAdapter} first. Outbound, {@link io.epona.ra.EponaManagedConnectionFactory}
 * creates the connections that the server pools; inbound, each message-driven bean has an {@link
 * io.epona.ra.EponaActivationSpec}. Code runs on the server's threads unless a class documents otherwise.
 */
package io.epona.ra;
