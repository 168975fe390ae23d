/**
 * Subscriptions that read retained messages before they go live, after a start position or a seek. Start at
 * {@link io.epona.broker.history.catchup.SubscriptionCatchUpCoordinator}. Event loop only.
 */
package io.epona.broker.history.catchup;
