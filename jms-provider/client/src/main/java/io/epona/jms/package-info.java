/**
 * The client's public API. Entry type: {@link io.epona.jms.EponaConnectionFactory}. Destinations are value objects:
 * {@link io.epona.jms.destination.EponaDestination#parse} creates one from text. The other classes implement the
 * Jakarta Messaging interfaces on top of {@link io.epona.jms.link}; their state is guarded by their session's monitor.
 *
 * <p>To read the implementation, start with {@code EponaConnection} and {@code JmsSessionState}.
 */
package io.epona.jms;
