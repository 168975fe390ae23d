/**
 * Broker monitoring: status, Prometheus metrics and health findings. Entry type: {@link
 * io.epona.server.monitor.BrokerStatusSnapshot}.
 */
package io.epona.server.monitor;
