/** The broker process: its version and logging setup. The commands are in {@link io.epona.server.cli}. */
package io.epona.server;
