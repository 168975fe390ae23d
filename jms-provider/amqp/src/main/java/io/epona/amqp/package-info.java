/** The amqp gateway. */
package io.epona.amqp;
