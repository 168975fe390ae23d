/** Scripted tests of moves, drains and definitions on simulated shards. */
package io.epona.system.simulation.shard;
