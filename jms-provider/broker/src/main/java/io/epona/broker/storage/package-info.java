/**
 * Subsystem: everything that the broker writes to the journal or keeps beside it. It owns the record formats, and makes
 * no decision about a message. Start at {@link io.epona.broker.storage.effect.JournalEffectWriter}.
 *
 * <ul>
 *   <li>{@code effect} and {@code batch} encode and decode the records.
 *   <li>{@code producer} holds the sequence numbers that detect a resent message.
 *   <li>{@code memory} holds non-persistent messages, the reference counts and the heap budget.
 *   <li>{@code index} and {@code archive} locate stored and retained messages.
 *   <li>{@code handover} holds the progress of messages that change shards.
 * </ul>
 */
package io.epona.broker.storage;
