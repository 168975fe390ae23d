/**
 * The journaled sequence numbers and outcomes of producers, by which a resent message is stored only once. Start at
 * {@link io.epona.broker.storage.producer.DuplicateSendDetector}. Event loop only.
 */
package io.epona.broker.storage.producer;
