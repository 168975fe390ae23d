package io.epona.broker.site;

/**
 * A position in the log of one incarnation of the primary. After a restart or failover, a standby resumes at a mark
 * instead.
 */
public record LogOffset(long incarnation, long position) {
    public static final LogOffset NONE = new LogOffset(0, 0);
}
