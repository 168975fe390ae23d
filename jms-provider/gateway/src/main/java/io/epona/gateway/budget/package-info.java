/**
 * Keeps a gateway within its sockets and memory by backpressure. Start with {@link
 * io.epona.gateway.budget.SocketBudget}.
 *
 * <p>Input, short deliveries, long deliveries and unsettled deliveries have separate limits, so none waits for memory
 * that only another can free. Everything here is confined to the gateway's event loop, and touches no socket.
 */
package io.epona.gateway.budget;
