/**
 * {@code epona subscriptions}.
 *
 * <p>Start with {@link io.epona.server.subscription.SubscriptionsCommand}.
 */
package io.epona.server.subscription;
