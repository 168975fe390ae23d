/** Queues, topics, subscriptions and their policies: routing, limits and last-value keys. */
package io.epona.broker.destination;
