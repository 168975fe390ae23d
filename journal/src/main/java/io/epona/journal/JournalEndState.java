package io.epona.journal;

/**
 * The end of a log and what follows it. A torn tail is not damage: it was left by a crash, or an open journal was still
 * writing it.
 *
 * @param file the name of the last segment that is part of the log
 * @param position where recovery would resume appending
 * @param isClosed whether the journal was closed cleanly and nothing has been written since
 * @param tornLength the bytes written after the end in the same segment; in a recycled file, as far as they can be
 *     recognized
 * @param unusedSegments the later segments that recovery would set aside
 */
public record JournalEndState(String file, long position, boolean isClosed, long tornLength, int unusedSegments) {}
