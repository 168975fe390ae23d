/**
 * Subsystem: messages that are retained after their consumption. Their records and indexes belong to {@code storage}.
 * Event loop only.
 *
 * <ul>
 *   <li>{@code retention} decides what is retained; start at
 *       {@link io.epona.broker.history.retention.DestinationRetention}.
 *   <li>{@code search} reads and searches it; start at {@link io.epona.broker.history.search.MessageHistoryReader}.
 *   <li>{@code catchup} feeds it to subscriptions that start in the past; start at
 *       {@link io.epona.broker.history.catchup.SubscriptionCatchUpCoordinator}.
 * </ul>
 */
package io.epona.broker.history;
