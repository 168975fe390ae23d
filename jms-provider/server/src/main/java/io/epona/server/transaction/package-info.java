/** {@code epona tx}: lists XA branches, and resolves in-doubt ones. */
package io.epona.server.transaction;
