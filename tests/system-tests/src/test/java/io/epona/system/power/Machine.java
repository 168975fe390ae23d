package io.epona.system.power;

import io.epona.system.fault.ClusterNodeProcess;

/** A broker's process, and the disk that holds its data directory. */
record Machine(ClusterNodeProcess node, VolatileDisk disk) {
    /** How many lines of its log, over all starts, contain a text. */
    int countLogged(String text) {
        return node.logged(text).size();
    }

    @Override
    public String toString() {
        return node.toString();
    }
}
