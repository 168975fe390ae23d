package io.epona.cluster;

import io.epona.cluster.files.NodeDataDirectories;

/** The parts of a node that outlive its resyncs and its restarts of Aeron. All are thread-safe. */
record ClusterNodeContext(
        ClusterSettings settings,
        NodeDataDirectories directory,
        ClusterSocketFactory network,
        PeerStatusPoller peers,
        AeronErrorLogger errors,
        ClusterNodeCounters counters) {}
