package io.epona.server.cluster;

import io.epona.protocol.EponaUri;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Compares the addresses that a command was given with a cluster's members. Their ports differ, so only the machines
 * count.
 */
final class MemberHosts {
    private MemberHosts() {}

    /**
     * Whether each address is on the machine of a different member. Blocks while it resolves names that differ.
     *
     * @param members entries of {@code cluster.members}
     */
    static boolean cover(Collection<String> members, List<EponaUri.Host> addresses) {
        List<String> spare = members.stream()
                .map(member -> member.substring(0, member.lastIndexOf(':')))
                .collect(Collectors.toCollection(ArrayList::new));
        List<String> unmatched = new ArrayList<>();
        for (EponaUri.Host address : Set.copyOf(addresses)) {
            if (!spare.remove(address.name())) {
                unmatched.add(address.name());
            }
        }
        if (unmatched.isEmpty() || unmatched.size() > spare.size()) {
            return unmatched.isEmpty();
        }
        spare.replaceAll(MemberHosts::machine);
        return unmatched.stream().map(MemberHosts::machine).allMatch(spare::remove);
    }

    private static String machine(String host) {
        try {
            InetAddress address = InetAddress.getByName(host);
            return address.isLoopbackAddress() ? "localhost" : address.getHostAddress();
        } catch (UnknownHostException _) {
            return host;
        }
    }
}
