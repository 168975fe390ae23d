/** Reads retained messages from the journal for replays, seeks and catch-up subscriptions. Event loop only. */
package io.epona.broker.catchup;
