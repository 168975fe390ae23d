/** Wires the lifecycle and the monitors of a node together, for the broker and for the Raft simulation. */
package io.epona.cluster.node;
