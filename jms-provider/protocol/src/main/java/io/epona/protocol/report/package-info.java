/**
 * The reports of a running broker. {@link io.epona.protocol.report.ReportType} lists them, each with the record that
 * defines its columns. Clients and brokers of different releases find a column by its name, so add columns at the end,
 * and never rename or remove one. Everything here is immutable.
 */
package io.epona.protocol.report;
