/**
 * The AMQP 1.0 gateway. Start with {@code AmqpConnection}, which passes frames to the sessions and links in
 * {@link io.epona.amqp.link}. All of it is confined to the gateway's event loop.
 */
package io.epona.amqp;
