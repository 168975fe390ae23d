/**
 * Shared support for commands: options, credentials, exit codes and error reporting. Commands run on the main thread,
 * and write results to standard output and everything else to standard error.
 *
 * <p>Start with {@link io.epona.server.shell.DestinationConnectionOptions}.
 */
package io.epona.server.shell;
