/** AMQP's protocol headers and frames, and its error conditions. The performatives are coded by Qpid protonj2. */
package io.epona.amqp.frame;
