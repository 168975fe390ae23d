package io.epona.protocol.report;

import io.epona.protocol.row.Row;

/**
 * The last forced promotion of a site, against which an import checks a loss report.
 *
 * @param forcedMark 0 if there was none
 */
public record PromotionRow(long deploymentId, long epoch, long forcedMark) implements Row {}
