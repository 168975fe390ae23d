/**
 * Connection parameters and property values that the other packages of the adapter share. Not public API.
 *
 * <p>Start with {@link io.epona.ra.config.ConnectionParameters}.
 */
package io.epona.ra.config;
