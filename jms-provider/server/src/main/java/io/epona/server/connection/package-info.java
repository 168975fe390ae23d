/** The commands {@code epona connections} and {@code epona consumers}. */
package io.epona.server.connection;
