/**
 * The provider that tests the AMQP gateway: Apache Qpid JMS as the client of an embedded Epona broker. Entry type:
 * {@link io.epona.tck.amqp.QpidJmsProvider}, called by test threads.
 */
package io.epona.tck.amqp;
