/**
 * Tracks the demand and the prefetched deliveries of consumers, for the recall and for finding a message that crashes
 * them.
 */
package io.epona.broker.message.recall;
