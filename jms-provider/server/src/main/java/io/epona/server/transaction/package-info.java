/**
 * {@code epona tx}: lists XA branches, and resolves in-doubt ones.
 *
 * <p>Start with {@link io.epona.server.transaction.TxCommand}.
 */
package io.epona.server.transaction;
