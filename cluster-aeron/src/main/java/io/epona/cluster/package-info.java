/**
 * Raft consensus between a broker's nodes, on Aeron Cluster. This is the only part of Epona that needs JVM flags.
 *
 * <p>This package is the entry point: {@link io.epona.cluster.AeronAgreement} with its settings, and what the command
 * line needs. The subpackages are internal.
 */
package io.epona.cluster;
