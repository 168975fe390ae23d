/**
 * The client side of XA: associates sessions with branches, replays unprepared work, and completes branches. Not public
 * API.
 *
 * <p>Start with {@link io.epona.jms.xa.SessionXaBranches}.
 */
package io.epona.jms.xa;
