/** The files of the Raft log, read and repaired without Aeron running: its catalog, recordings, terms and vote. */
package io.epona.cluster.log;
