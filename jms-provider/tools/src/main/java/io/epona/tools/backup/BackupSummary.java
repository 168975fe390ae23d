package io.epona.tools.backup;

import java.time.Instant;
import java.util.List;

/**
 * A backup that has passed its verification.
 *
 * @param origin the broker or cluster that it was taken from
 * @param time the instant whose state it has, by the broker's clock
 * @param messageCount of all queues and durable subscriptions
 * @param length the size of its files
 * @param findings inconsistencies that the broker's own journal had too, and that do not keep a broker from starting
 */
public record BackupSummary(String origin, Instant time, long messageCount, long length, List<String> findings) {}
