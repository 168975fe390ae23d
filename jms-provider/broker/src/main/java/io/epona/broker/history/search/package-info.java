/**
 * Reads and searches the messages in the log and its archived runs, a bounded step at a time. Start at
 * {@link io.epona.broker.history.search.MessageHistoryReader}. Event loop only.
 */
package io.epona.broker.history.search;
