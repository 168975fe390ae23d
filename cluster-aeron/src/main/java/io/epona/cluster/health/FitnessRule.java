package io.epona.cluster.health;

import io.epona.broker.replica.ClusterView;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.peer.ClusterNodeHealth;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.peer.PeerStatusPoller;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Judges by the settings that members advertise whether they could serve the leader's clients. */
public final class FitnessRule {
    /** A report has no field for a port, so it is the key of a setting. With a hash of 0, it is no difference. */
    private static final Pattern PORT = Pattern.compile("clientPort (\\d+):(.*)");

    private static final Pattern ACCESS = Pattern.compile("users|rights|anonymous|(ldap|oidc)\\..*");
    private static final Set<String> FILES = Set.of("users", "rights");

    private FitnessRule() {}

    /** Adds the client ports, each with the reason why it cannot be bound, to the hashes of the settings. */
    public static Map<String, Integer> advertise(Map<String, Integer> settings, Map<Integer, String> ports) {
        Map<String, Integer> all = new LinkedHashMap<>(settings);
        ports.forEach((port, error) -> all.put("clientPort " + port + ":" + error, 0));
        return all;
    }

    /** Compares each member that has reported with the leader; empty without one. */
    public static Map<Integer, ClusterView.Fitness> of(List<NodeStatusReport> reports, List<MemberEndpoints> members) {
        List<NodeStatusReport> known = reports.stream()
                .filter(report -> report.node() < members.size())
                .toList();
        Map<Integer, ClusterView.Fitness> fitness = new HashMap<>();
        PeerStatusPoller.leader(known).ifPresent(leader -> {
            String host = members.get(leader.node()).host();
            for (NodeStatusReport report : known) {
                boolean sharesHost = members.get(report.node()).host().equals(host);
                fitness.put(report.node(), compare(leader.health(), report.health(), sharesHost));
            }
        });
        return fitness;
    }

    /** @param sharesHost if so, the two may use the same port in turn */
    static ClusterView.Fitness compare(ClusterNodeHealth leader, ClusterNodeHealth member, boolean sharesHost) {
        Map<String, String> errors = ports(member);
        errors.values().removeIf(String::isEmpty);
        if (sharesHost) {
            errors.keySet().removeAll(ports(leader).keySet());
        }
        List<String> access = new ArrayList<>();
        List<String> inexact = new ArrayList<>();
        boolean hasOtherFiles = false;
        for (String key : leader.differencesFrom(member)) {
            boolean isFileOfBoth = FILES.contains(key)
                    && leader.settings().containsKey(key)
                    && member.settings().containsKey(key);
            if (isFileOfBoth && !hasOtherMeaning(key, leader, member)) {
                inexact.add(key);
            } else if (ACCESS.matcher(key).matches()) {
                access.add(key);
                hasOtherFiles |= isFileOfBoth;
            }
        }
        return new ClusterView.Fitness(
                String.join(", ", errors.values()), String.join(",", access), hasOtherFiles, String.join(",", inexact));
    }

    /** Equal passwords may have other salts, so a file's text proves nothing by itself. */
    private static boolean hasOtherMeaning(String file, ClusterNodeHealth leader, ClusterNodeHealth member) {
        Set<String> meanings = new HashSet<>(leader.settings().keySet());
        meanings.addAll(member.settings().keySet());
        meanings.removeIf(key -> !key.startsWith(ClusterView.Fitness.meaningPrefix(file)));
        return meanings.size() > 1;
    }

    private static Map<String, String> ports(ClusterNodeHealth health) {
        Map<String, String> errors = new TreeMap<>();
        health.settings().keySet().stream()
                .map(PORT::matcher)
                .filter(Matcher::matches)
                .forEach(port -> errors.put(port.group(1), port.group(2)));
        return errors;
    }
}
