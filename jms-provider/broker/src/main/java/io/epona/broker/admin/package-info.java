/**
 * Subsystem: administration. Event loop only.
 *
 * <p>This package executes administrative requests; start at {@link io.epona.broker.admin.DestinationAdminHandler}.
 * {@code report} answers monitoring queries, {@code metrics} samples the console's charts, {@code backup} serves
 * snapshots of the log, and {@code handover} moves stored messages between shards.
 */
package io.epona.broker.admin;
