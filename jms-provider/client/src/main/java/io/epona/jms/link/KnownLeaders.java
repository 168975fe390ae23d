package io.epona.jms.link;

import io.epona.protocol.EponaUri.Host;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The leader that a client runtime has last found among the hosts of each URI. Thread-safe. */
final class KnownLeaders {
    private static final int MAX_HOST_LISTS = 1_024;

    /** In the order in which they were found. */
    private final Map<List<Host>, Leader> byHosts = new LinkedHashMap<>();

    synchronized void put(List<Host> hosts, Leader leader) {
        byHosts.remove(hosts);
        byHosts.put(hosts, leader);
        if (byHosts.size() > MAX_HOST_LISTS) {
            byHosts.remove(byHosts.keySet().iterator().next());
        }
    }

    synchronized Optional<Leader> get(List<Host> hosts) {
        return Optional.ofNullable(byHosts.get(hosts));
    }
}
