/**
 * Read-only decoding of a journal for tools. {@link io.epona.broker.inspect.JournalEffectDescriber} decodes a record into names
 * and values, {@link io.epona.broker.inspect.JournalContentSummary} computes what a restart would recover, and {@link
 * io.epona.broker.inspect.MessageExportDecoder} decodes a stored message for export. Each object is confined to one thread.
 */
package io.epona.broker.inspect;
