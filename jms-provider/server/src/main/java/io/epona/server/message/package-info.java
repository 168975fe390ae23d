/**
 * The message commands: {@code epona send}, {@code receive} and {@code messages}.
 *
 * <p>Start with {@link io.epona.server.message.MessagesCommand}.
 */
package io.epona.server.message;
