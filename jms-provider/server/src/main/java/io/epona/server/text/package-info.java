/** Text input and output for commands: message bodies, JSON, tables and key=value lines. */
package io.epona.server.text;
