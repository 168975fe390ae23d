/** What the log's message records do not say about history: where it is complete, and what was cancelled or deleted since. */
package io.epona.broker.history;
