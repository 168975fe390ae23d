package io.epona.protocol.report;

import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;

/**
 * A bucket of the latency histogram of a message stage.
 *
 * @param sumNs the sum over all buckets of the stage
 */
public record StageLatencyRow(String stage, @Inline LatencyBucketRow bucket, long sumNs) implements Row {}
