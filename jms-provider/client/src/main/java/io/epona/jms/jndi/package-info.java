/**
 * JNDI lookup of connection factories, queues and topics from properties, without a naming server. Public API; entry
 * type: {@link io.epona.jms.jndi.EponaInitialContextFactory}, to be named in {@code java.naming.factory.initial}.
 * Nothing here connects to a broker. Contexts are thread-safe.
 */
package io.epona.jms.jndi;
