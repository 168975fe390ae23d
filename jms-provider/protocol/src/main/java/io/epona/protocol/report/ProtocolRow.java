package io.epona.protocol.report;

import io.epona.protocol.row.Metric;
import io.epona.protocol.row.Row;

/** The clients of one protocol. */
public record ProtocolRow(
        String protocol,

        @Metric(name = "connections", help = "Client connections that use the `protocol`")
        long connections,

        @Metric(name = "consumers", help = "Consumers that use the `protocol`")
        long consumers)
        implements Row {}
