/**
 * {@code epona definitions}: exports and applies destinations, durable subscriptions and schedules as JSON.
 *
 * <p>Start with {@code DefinitionsApplyCommand}.
 */
package io.epona.server.definition;
