/**
 * The commands {@code epona connections} and {@code epona consumers}.
 *
 * <p>Start with {@link io.epona.server.connection.ReportPrinter}.
 */
package io.epona.server.connection;
