/**
 * Translates between AMQP 1.0 messages and Epona's, as the AMQP JMS mapping prescribes. It reads and writes AMQP's
 * encoding itself, so that what is only passed on is never decoded.
 */
package io.epona.amqp.message;
