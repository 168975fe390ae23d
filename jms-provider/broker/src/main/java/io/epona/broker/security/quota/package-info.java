/**
 * Counts what each user uses, and enforces the quotas. Start at {@link io.epona.broker.security.quota.ClientQuotas},
 * which is one connection's view of its user's account.
 */
package io.epona.broker.security.quota;
