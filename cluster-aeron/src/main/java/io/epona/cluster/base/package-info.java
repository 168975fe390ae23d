/** A node's settings, counters and threads, and the members' endpoints. All other subsystems may use them. */
package io.epona.cluster.base;
