/**
 * The rules for a destination: its valid names, effective settings, dead-letter route and access. Start at
 * {@link io.epona.broker.destination.policy.DestinationPolicyResolver}. Event loop only.
 */
package io.epona.broker.destination.policy;
