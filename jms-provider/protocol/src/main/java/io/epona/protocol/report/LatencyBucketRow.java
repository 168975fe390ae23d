package io.epona.protocol.report;

import io.epona.protocol.row.Row;

/**
 * A bucket of a histogram: the count between the previous row's bound and its own.
 *
 * @param upToNs {@link Long#MAX_VALUE} in the last bucket
 */
public record LatencyBucketRow(long upToNs, long count) implements Row {}
