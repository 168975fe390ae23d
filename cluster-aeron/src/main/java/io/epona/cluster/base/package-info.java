/** What all subsystems of a node share: its settings, the members' endpoints, its counters and its threads. */
package io.epona.cluster.base;
