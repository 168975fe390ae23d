/**
 * Text input and output for commands: message bodies, JSON, tables and key=value lines.
 *
 * <p>Start with {@link io.epona.server.text.JsonWriter} and {@link io.epona.server.text.CliTextTable}.
 */
package io.epona.server.text;
