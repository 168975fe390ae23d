/**
 * Broker and destination settings. All types are immutable and thread-safe, and validate their values on construction.
 */
package io.epona.broker.settings;
