/** Raft consensus between a broker's nodes, on Aeron Cluster. This is the only part of Epona that needs JVM flags. */
package io.epona.cluster;
