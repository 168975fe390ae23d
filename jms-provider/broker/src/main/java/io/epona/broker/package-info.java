/**
 * The embeddable broker's API. Start at {@link io.epona.broker.EponaBroker}.
 *
 * <p>The broker's subsystems are the packages directly below this one. {@code docs/internals/architecture.md} draws
 * their dependencies.
 */
package io.epona.broker;
