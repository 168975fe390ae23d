/**
 * The broker's configuration file. Entry type: {@link io.epona.server.config.ServerConfiguration}. Every key is defined
 * once, in {@link io.epona.server.config.ConfigKey} or {@link io.epona.server.config.DestinationConfigKey}, from which
 * the manual's tables are generated.
 */
package io.epona.server.config;
