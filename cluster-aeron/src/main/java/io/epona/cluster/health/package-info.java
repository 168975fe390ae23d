/**
 * Compares a node with its peers, and reacts to a full disk, divergence, a stall or a new effects version.
 * {@code PeerHealthMonitor} is the entry point.
 */
package io.epona.cluster.health;
