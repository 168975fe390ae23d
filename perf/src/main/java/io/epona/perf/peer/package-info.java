/**
 * The main class for the processes of third-party brokers. It uses reflection, so there is no dependency on them.
 *
 * <p>Start with {@link io.epona.perf.peer.ThirdPartyBrokerMain}.
 */
package io.epona.perf.peer;
