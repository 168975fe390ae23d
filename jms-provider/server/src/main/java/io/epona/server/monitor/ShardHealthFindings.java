package io.epona.server.monitor;

import io.epona.jms.admin.ShardStatus;
import io.epona.jms.admin.Shards.DefinitionDifference;
import io.epona.protocol.report.ShardRow;
import io.epona.protocol.shard.SupervisorState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds the problems between the shards of a deployment. The alert rules have the same limits.
 *
 * @param reports those of the reachable shards, by number
 */
record ShardHealthFindings(
        ShardStatus status, SortedMap<Integer, ShardRow> reports, List<DefinitionDifference> differences) {
    static final long STUCK_MOVE_MS = Duration.ofMinutes(10).toMillis();

    /**
     * The age at which an unsettled cross-shard commit is reported. The shards normally settle one after 10 s if its
     * client is gone.
     */
    static final long UNSETTLED_MS = Duration.ofMinutes(1).toMillis();

    private static final int MAX_DIFFERENCES = 10;

    /** The problems that make a command fail. */
    List<HealthFinding> findings() {
        List<HealthFinding> findings = new ArrayList<>();
        status.shards().forEach(shard -> addShard(shard, findings));
        addAccess(findings);
        addDifferences(true, findings);
        return findings;
    }

    private void addDifferences(boolean missesMessages, List<HealthFinding> findings) {
        String remedy = "repeat the interrupted change with a client that routes, or delete the definition";
        differences.stream()
                .filter(difference -> difference.missesMessages() == missesMessages)
                .limit(MAX_DIFFERENCES)
                .map(DefinitionDifference::description)
                .forEach(text -> findings.add(new HealthFinding(
                        "shards",
                        "differ in a definition: " + text + " differences=" + differences.size(),
                        remedy,
                        "The shards differ in a definition: " + text + ". " + FindingPhrases.sentence(remedy))));
    }

    private void addShard(ShardStatus.Shard shard, List<HealthFinding> findings) {
        long newest = status.shards().stream()
                .mapToLong(ShardStatus.Shard::version)
                .max()
                .orElse(0);
        ShardRow report = reports.get(shard.number());
        if (!shard.isReachable()) {
            findings.add(finding(
                    shard.number(),
                    "is unreachable",
                    "address=" + shard.address(),
                    "start it, or check the network; if it was restored alone, run epona shards resume"));
        } else if (report != null && report.health().restoredFromMs() != 0) {
            findings.add(finding(
                    shard.number(),
                    "was restored alone, and serves no client until it is reconciled",
                    "backup=" + Instant.ofEpochMilli(report.health().restoredFromMs()),
                    "run epona shards resume"));
        } else if (shard.version() < newest) {
            findings.add(finding(
                    shard.number(),
                    "has an old shard map",
                    "version=" + shard.version() + " newest=" + newest,
                    "run epona shards resume"));
        }
    }

    private static void addUnsettled(int shard, ShardRow report, List<HealthFinding> findings) {
        if (report.health().oldestUnsettledMs() >= UNSETTLED_MS) {
            findings.add(finding(
                    shard,
                    "has an unsettled commit, whose messages are locked",
                    "inDoubt=" + report.inDoubt() + " oldestMs="
                            + report.health().oldestUnsettledMs(),
                    "check that all shards are up and connected to each other, and see epona tx list"));
        }
    }

    private void addAccess(List<HealthFinding> findings) {
        SortedMap<Integer, Long> hashes = new TreeMap<>();
        reports.forEach((shard, report) -> hashes.put(shard, report.accessHash()));
        hashes.forEach((shard, hash) -> {
            if (!hash.equals(hashes.get(hashes.firstKey()))) {
                findings.add(finding(
                        shard,
                        "has other users, roles or permissions",
                        "comparedWith=" + hashes.firstKey(),
                        "give all shards the same files"));
            }
        });
    }

    /**
     * Reports a move that has stayed in one phase too long. It takes the longest time that any shard reports, because a
     * restart resets a shard's timer.
     */
    private void addMove(List<HealthFinding> findings) {
        long phaseMs = reports.values().stream()
                .mapToLong(report -> report.health().movePhaseMs())
                .max()
                .orElse(0);
        for (ShardStatus.Rule rule : status.rules()) {
            if (!rule.move().isEmpty() && phaseMs >= STUCK_MOVE_MS) {
                String remedy = "remove what it waits for, or run epona shards resume";
                findings.add(new HealthFinding(
                        "shards",
                        "have a stuck move: destinations=" + rule.destinations() + " phase=" + rule.move() + " phaseMs="
                                + phaseMs,
                        remedy,
                        "The move of " + rule.destinations() + " has been stuck for " + FindingPhrases.duration(phaseMs)
                                + ". " + FindingPhrases.sentence(remedy)));
            }
        }
    }

    /** The problems that lose no messages, and that a healthy deployment may have. */
    List<HealthFinding> warnings() {
        List<HealthFinding> warnings = new ArrayList<>();
        reports.forEach((shard, report) -> {
            SupervisorState state = SupervisorState.parse(report.supervisor());
            if (!state.isConnected() && status.shards().size() > 1) {
                warnings.add(finding(
                        shard,
                        "has no working connection to all other shards (" + state + ")",
                        "commits may need a client to settle, and moves a command to end",
                        state.kind() == SupervisorState.Kind.ABSENT
                                ? "start it with epona run of this release"
                                : "check its supervisor's settings, and the network"));
            }
            addUnsettled(shard, report, warnings);
        });
        addMove(warnings);
        addDifferences(false, warnings);
        return warnings;
    }

    private static HealthFinding finding(int shard, String problem, String values, String remedy) {
        return new HealthFinding(
                "shard " + shard,
                problem + ": " + values,
                remedy,
                "Shard " + shard + " " + problem + ". " + FindingPhrases.sentence(remedy));
    }
}
