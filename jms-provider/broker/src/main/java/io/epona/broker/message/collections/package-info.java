/**
 * Heaps, sets and tables with primitive keys, which need no object per entry, and other plain containers. They are not
 * thread-safe, and depend on no other part of the broker.
 */
package io.epona.broker.message.collections;
