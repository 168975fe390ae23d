/** The TCP protocol between nodes: status reports, clock readings, and the files that a resync copies. */
package io.epona.cluster.peer;
