/**
 * A shard's journaled state of the messages that it hands to other shards
 * ({@link io.epona.broker.storage.handover.OutgoingHandover}), and receives from them
 * ({@link io.epona.broker.storage.handover.IncomingHandover}).
 */
package io.epona.broker.storage.handover;
