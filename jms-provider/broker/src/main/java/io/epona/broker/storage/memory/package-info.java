/**
 * Non-persistent messages, the reference counts of messages and segments, and the heap budget. Start at
 * {@link io.epona.broker.storage.memory.InMemoryMessageStore}. Event loop only.
 */
package io.epona.broker.storage.memory;
