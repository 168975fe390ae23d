/**
 * The table of destination settings, {@link io.epona.broker.settings.key.DestinationKey}. It drives the validation of
 * properties, the configuration file, the manual and the console. Not part of the public API.
 */
package io.epona.broker.settings.key;
