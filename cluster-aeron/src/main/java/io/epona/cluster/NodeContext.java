package io.epona.cluster;

import io.epona.cluster.files.NodeDirectory;

/** The parts of a node that outlive its resyncs and its restarts of Aeron. All are thread-safe. */
record NodeContext(
        ClusterSettings settings,
        NodeDirectory directory,
        NodeNetwork network,
        PeerPoller peers,
        AeronErrorLogger errors,
        NodeCounters counters) {}
