/**
 * One incarnation of Aeron Cluster on the Raft thread: its agents, proposals, committed entries and the log's archive.
 * {@code AeronNodeLifecycle} is the entry point.
 */
package io.epona.cluster.raft;
