/**
 * Rows of reports and of command output. A row is a record that implements {@link io.epona.protocol.row.Row}, and
 * {@link io.epona.protocol.row.RowType} derives its columns, its map and its reader from the components. Everything
 * here is immutable.
 */
package io.epona.protocol.row;
