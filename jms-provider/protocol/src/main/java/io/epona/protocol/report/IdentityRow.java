package io.epona.protocol.report;

import io.epona.protocol.row.Row;

/**
 * What tells a broker from others, whatever its address.
 *
 * @param brokerId the same on all its nodes and sites; 0 for a broker without a data directory
 */
public record IdentityRow(long brokerId) implements Row {}
