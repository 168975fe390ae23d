/**
 * The {@code epona} command-line tool. {@link io.epona.server.cli.EponaCli} registers the commands. Those that run a
 * broker are in this package; each other command group has its own.
 */
package io.epona.server.cli;
