/** Detects the destination syntax and special properties of other brokers, which have no meaning in Epona. */
package io.epona.jms.migration;
