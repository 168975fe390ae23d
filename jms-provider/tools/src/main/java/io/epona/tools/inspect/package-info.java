/**
 * Read-only decoding of a journal for tools. {@link io.epona.tools.inspect.JournalEffectDescriber} decodes a record
 * into rows, {@link io.epona.tools.inspect.JournalContentSummary} computes what a restart would recover, and
 * {@link io.epona.tools.inspect.MessageExportDecoder} decodes a stored message for export. Each object is confined to
 * one thread.
 */
package io.epona.tools.inspect;
