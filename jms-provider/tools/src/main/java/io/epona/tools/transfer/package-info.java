/**
 * The export format: what a broker stores, as the fields of JSON objects. {@link
 * io.epona.tools.transfer.JournalExportSource} reads them from a journal, {@link
 * io.epona.tools.transfer.ExportedBrokerState} and {@link io.epona.tools.transfer.MessageImportEncoder} validate them
 * for an import, and {@link io.epona.tools.transfer.DefinitionsPlan} compares definitions with those of a broker. Each
 * object is confined to one thread.
 */
package io.epona.tools.transfer;
