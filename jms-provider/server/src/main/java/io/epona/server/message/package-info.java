/** The message commands: {@code epona send}, {@code receive} and {@code messages}. */
package io.epona.server.message;
