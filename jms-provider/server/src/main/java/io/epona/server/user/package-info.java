/** {@code epona users}: manages users and checks their permissions. */
package io.epona.server.user;
