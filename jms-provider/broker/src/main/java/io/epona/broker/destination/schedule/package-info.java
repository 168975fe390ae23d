/** Cron schedules that send messages. Event loop only, except for the immutable types. */
package io.epona.broker.destination.schedule;
