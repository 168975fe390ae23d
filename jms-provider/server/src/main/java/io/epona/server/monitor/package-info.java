/**
 * Broker monitoring: status, Prometheus metrics and health findings. Entry type: {@link
 * io.epona.server.monitor.BrokerView}.
 */
package io.epona.server.monitor;
