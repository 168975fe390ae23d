/**
 * Pooled connections, and the JMS objects that applications use on them. Not public API.
 *
 * <p>The server pools {@link io.epona.ra.outbound.EponaManagedConnection}s and enlists them in transactions. An
 * application's session holds a {@link io.epona.ra.outbound.Lease} on one, and takes a new lease when it is used in
 * another transaction.
 *
 * <p>Start with {@code PooledSessionBinding} and {@code PhysicalConnection}.
 */
package io.epona.ra.outbound;
