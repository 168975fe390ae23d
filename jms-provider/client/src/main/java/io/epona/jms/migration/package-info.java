/**
 * Detects the destination syntax and special properties of other brokers, which have no meaning in Epona.
 *
 * <p>Start with {@link io.epona.jms.migration.ForeignSyntaxCheck}.
 */
package io.epona.jms.migration;
