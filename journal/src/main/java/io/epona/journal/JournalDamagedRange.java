package io.epona.journal;

/**
 * A range of the log that was durable but holds no valid record.
 *
 * @param reason constant text, optionally followed by key=value pairs
 * @param file the file name within the journal's directory
 * @param offset the start of the range in the file
 * @param position the start of the range in the log
 * @param endPosition the position at which valid records resume
 */
public record JournalDamagedRange(String reason, String file, long offset, long position, long endPosition) {}
