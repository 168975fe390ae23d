/**
 * Broker and destination settings. Start at {@link io.epona.broker.settings.DestinationSettings}. The subpackage
 * {@code key} has the table of destination settings, and {@code pattern} matches names. The types of this package are
 * immutable and thread-safe, and validate their values on construction.
 */
package io.epona.broker.settings;
