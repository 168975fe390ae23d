/**
 * The web console: its static files, and the HTTP API under {@code /api} through which the console and other tools
 * administer the broker. Entry type: {@link io.epona.server.console.ConsoleRoutes}.
 */
package io.epona.server.console;
