/**
 * The client's public API. Entry type: {@link io.epona.jms.EponaConnectionFactory}. Destinations are value objects:
 * {@link io.epona.jms.destination.EponaDestination#parse} creates one from text.
 */
package io.epona.jms;
