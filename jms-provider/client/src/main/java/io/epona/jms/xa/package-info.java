/**
 * The client side of XA: associates sessions with branches, replays unprepared work, and completes branches. Not public
 * API.
 */
package io.epona.jms.xa;
