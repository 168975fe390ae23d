package io.epona.server.alert;

/** The kinds of deployment in which alerts are tested. */
enum Topology {
    SINGLE(1),
    CLUSTER(3),
    SHARDS(2),
    /** A single broker with a single standby. */
    SITES(2),
    /** A single broker whose standby is a cluster, and so has a leader that must not serve. */
    STANDBY_CLUSTER(4);

    final int processCount;

    Topology(int processCount) {
        this.processCount = processCount;
    }
}
