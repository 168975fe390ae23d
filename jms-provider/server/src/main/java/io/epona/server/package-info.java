/**
 * The broker process: its version and logging setup. The commands are in {@link io.epona.server.cli}.
 *
 * <p>Start with {@link io.epona.server.LogProvider}.
 */
package io.epona.server;
