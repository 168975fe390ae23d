/**
 * {@code epona users}: manages users and checks their permissions.
 *
 * <p>Start with {@link io.epona.server.user.UsersCommand}.
 */
package io.epona.server.user;
