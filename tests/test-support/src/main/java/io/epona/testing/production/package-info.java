/**
 * The conditions of a deployment, for the fixtures of all modules: logins with narrow permissions, TLS, a small heap
 * and a small disk.
 *
 * <p>Start with {@link io.epona.testing.production.ProductionConditions}.
 */
package io.epona.testing.production;
