/**
 * The Jakarta Messaging message types, and their encoding.
 *
 * <p>{@link io.epona.jms.message.JmsMessageEncoder} encodes the messages that an application has filled, and
 * {@link io.epona.jms.message.JmsMessageDecoder} decodes received ones. None of these classes is thread-safe: a message
 * belongs to the thread that uses it, an encoder or decoder to its session.
 */
package io.epona.jms.message;
