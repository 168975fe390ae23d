package io.epona.journal.read;

import io.epona.journal.timing.DurationHistogram;

/**
 * The background reads since the journal was opened.
 *
 * @param times how long each read took, without its wait for a reader thread
 * @param missCount how many of the reads somebody had to wait for
 * @param readBytes the total size of the reads
 */
public record ReadStatistics(DurationHistogram times, long missCount, long readBytes) {}
