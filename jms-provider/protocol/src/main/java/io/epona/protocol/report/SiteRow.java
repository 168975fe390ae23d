package io.epona.protocol.report;

import io.epona.protocol.row.Metric;
import io.epona.protocol.row.Row;

/**
 * A site's view of its replication. Only the primary measures the lag; a standby repeats what it has last heard.
 *
 * @param problem the kind of the current problem; empty if there is none
 * @param problemMessage its description
 */
public record SiteRow(
        String role,

        @Metric(name = "epoch", help = "Current epoch, which each switchover and forced promotion raises")
        long epoch,

        @Metric(name = "lag_seconds", help = "Age of the oldest part of the log that the standby has not acknowledged")
        long lagMs,

        @Metric(name = "lag_bytes", help = "Size of the log that the standby has not acknowledged")
        long lagBytes,

        @Metric(name = "silence_seconds", help = "Time since the other site last responded, or since this one started")
        long silentMs,

        String problem,
        String problemMessage)
        implements Row {}
