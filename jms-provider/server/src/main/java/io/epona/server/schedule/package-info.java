/**
 * {@code epona schedules}.
 *
 * <p>Start with {@link io.epona.server.schedule.SchedulesCommand}.
 */
package io.epona.server.schedule;
