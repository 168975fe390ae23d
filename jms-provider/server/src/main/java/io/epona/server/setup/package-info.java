/**
 * {@code epona init}, which writes the files of a secured broker or cluster. Start with
 * {@link io.epona.server.setup.InitCommand}.
 */
package io.epona.server.setup;
