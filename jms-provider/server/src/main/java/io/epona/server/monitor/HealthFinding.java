package io.epona.server.monitor;

import static io.epona.server.monitor.BrokerStatusSnapshot.is;
import static io.epona.server.monitor.BrokerStatusSnapshot.number;
import static io.epona.server.monitor.FindingPhrases.count;
import static io.epona.server.monitor.FindingPhrases.duration;
import static io.epona.server.monitor.FindingPhrases.size;

import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.NamePattern;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A problem that needs an operator's attention.
 *
 * @param subject the affected destination or part of the broker
 * @param problem what is wrong, phrased to follow the subject
 * @param remedy the suggested action
 * @param sentence the problem and the remedy as prose that names the subject, for the console; may be empty
 */
public record HealthFinding(String subject, String problem, String remedy, String sentence) {
    /** A working transaction manager resolves its prepared branches sooner than this. */
    private static final long OLD_BRANCH_MS = Duration.ofMinutes(10).toMillis();

    private static final long STALLED_MS = Duration.ofMinutes(5).toMillis();
    /** The disk counts as nearly full if it has room for fewer segments than this. */
    private static final int MIN_FREE_SEGMENTS = 8;

    private static final double NEAR_BUDGET = 0.8;

    /** The values of {@code atLimit} that block or reject producers. */
    private static final Set<Object> BLOCKING_POLICIES = Set.of("block", "refuse");

    private static final Map<String, String> PAUSED_CLIENTS =
            Map.of("senders", "producers", "receivers", "consumers", "both", "producers and consumers");

    private static final String TOPIC = "topic://";

    /** Caps the number of findings, since a broker may have very many queues. */
    private static final int LIMIT = 100;

    /** A finding for the command line only. */
    public HealthFinding(String subject, String problem, String remedy) {
        this(subject, problem, remedy, "");
    }

    /** Returns the problems that a snapshot shows, most severe first. */
    public static List<HealthFinding> in(BrokerStatusSnapshot brokerStatusSnapshot) {
        List<HealthFinding> findings = new ArrayList<>();
        brokerStatusSnapshot.cluster().map(ClusterHealthFindings::in).ifPresent(findings::addAll);
        // A leader's failed reload is among the findings of its cluster.
        if (brokerStatusSnapshot
                .cluster()
                .filter(cluster -> !cluster.self().reloadError().isEmpty())
                .isEmpty()) {
            addReload(brokerStatusSnapshot.status(), findings);
        }
        addBroker(brokerStatusSnapshot.status(), findings);
        brokerStatusSnapshot.slowConsumers().stream()
                .collect(Collectors.groupingBy(
                        row -> row.get("destination").toString(), TreeMap::new, Collectors.toList()))
                .forEach((destination, slow) -> findings.add(ofSlow(destination, slow)));
        for (Map<String, Object> destination : brokerStatusSnapshot.destinations()) {
            addDestination(destination, findings);
        }
        return findings.size() <= LIMIT ? findings : findings.subList(0, LIMIT);
    }

    private static void addBroker(Map<String, Object> status, List<HealthFinding> findings) {
        long quarantined = number(status, "quarantined");
        if (quarantined > 0) {
            String queue = "queue://" + DestinationSettings.QUARANTINE_QUEUE;
            findings.add(new HealthFinding(
                    queue,
                    "has damaged messages: count=" + quarantined,
                    "check the disk, then browse and purge them: epona messages browse " + queue,
                    queue + " holds " + count(quarantined, "damaged message")
                            + ". Check the disk, then browse and purge the queue."));
        }
        long free = number(status, "diskFreeBytes");
        long segment = number(status, "journalSegmentBytes");
        if (is(status, "diskFull")) {
            findings.add(new HealthFinding(
                    "disk",
                    "is full: messages are rejected, freeBytes=" + free,
                    "free up disk space, or consume messages",
                    "The disk is full, with " + size(free)
                            + " left, so the broker rejects messages. Free up disk space, or consume messages."));
        } else if (free < MIN_FREE_SEGMENTS * segment) {
            findings.add(new HealthFinding(
                    "disk",
                    "is nearly full: freeBytes=" + free,
                    "free up disk space",
                    "The disk is nearly full, with " + size(free) + " left. Free up disk space."));
        }
        long memory = number(status, "memoryBytes");
        if (memory >= number(status, "memoryLimitBytes")) {
            findings.add(new HealthFinding(
                    "memory",
                    "limit for messages is reached: bytes=" + memory,
                    "consume non-persistent messages, or raise limits.memory",
                    "Messages in memory have reached their limit, at " + size(memory)
                            + ". Consume non-persistent messages, or raise limits.memory."));
        }
        addBudgets(status, findings);
        addPermissions(status, findings);
        long branchMs = number(status, "oldestPreparedMs");
        if (branchMs > OLD_BRANCH_MS) {
            findings.add(new HealthFinding(
                    "transactions",
                    "are in doubt: count=" + number(status, "preparedBranches") + " longest=" + time(branchMs),
                    "start their transaction manager, or resolve them manually: epona tx list",
                    "XA transactions are in doubt: " + number(status, "preparedBranches") + " prepared, the oldest "
                            + duration(branchMs) + " ago. Start their transaction manager, or resolve them manually."));
        }
    }

    private static void addReload(Map<String, Object> status, List<HealthFinding> findings) {
        Object reloadError = status.getOrDefault("reloadError", "");
        if (!reloadError.equals("")) {
            findings.add(new HealthFinding(
                    "reload",
                    "has failed, and the previous files stay in force: " + reloadError,
                    "correct the file before the next restart or failover",
                    "The last reload has failed, so the previous files stay in force. Correct the file before the next restart"
                            + " or failover. The error was: " + reloadError));
        }
    }

    private static void addPermissions(Map<String, Object> status, List<HealthFinding> findings) {
        Object denial = status.getOrDefault("suspectDenyRule", "");
        if (!denial.equals("")) {
            findings.add(new HealthFinding(
                    "permissions",
                    "have a deny rule that probably protects nothing: " + denial,
                    "correct the rule",
                    "The permissions have a deny rule that probably protects nothing. Correct it: " + denial));
        }
    }

    private static void addBudgets(Map<String, Object> status, List<HealthFinding> findings) {
        nearBudget(
                        status,
                        "heap",
                        "heapBudgetUsedBytes",
                        "heapBudgetBytes",
                        "consume or purge messages, delete unused destinations, or raise limits.heap or -Xmx")
                .ifPresent(findings::add);
        nearBudget(
                        status,
                        "direct memory",
                        "socketBufferBytes",
                        "socketBufferBudgetBytes",
                        "look for slow clients, or raise -XX:MaxDirectMemorySize")
                .ifPresent(findings::add);
        nearBudget(status, "open files", "sockets", "socketBudget", "close unused connections, or raise ulimit -n")
                .ifPresent(findings::add);
    }

    /** Empty also for an older broker, which reports no budgets. */
    private static Optional<HealthFinding> nearBudget(
            Map<String, Object> status, String subject, String usedKey, String budgetKey, String remedy) {
        long used = number(status, usedKey);
        long budget = number(status, budgetKey);
        return budget == 0 || used < budget * NEAR_BUDGET
                ? Optional.empty()
                : Optional.of(new HealthFinding(
                        subject,
                        "near the budget: " + usedKey + "=" + used + " " + budgetKey + "=" + budget,
                        remedy,
                        "The broker uses " + used * 100 / budget + "% of its budget for " + subject + ". "
                                + FindingPhrases.sentence(remedy)));
    }

    private static HealthFinding ofSlow(String destination, List<Map<String, Object>> slow) {
        Map<String, Object> first = slow.get(0);
        return new HealthFinding(
                destination,
                "has slow consumers: count=" + slow.size() + " address=" + first.get("address") + " connection="
                        + first.getOrDefault("name", "") + " unacknowledged=" + number(first, "unacknowledged"),
                "epona consumers list '" + destination + "'",
                destination + " has " + count(slow.size(), "slow consumer") + ". The one at " + first.get("address")
                        + " holds " + count(number(first, "unacknowledged"), "unacknowledged message")
                        + " and makes no progress. Check its application.");
    }

    private static void addDestination(Map<String, Object> destination, List<HealthFinding> findings) {
        String name = destination.get("destination").toString();
        long messages = number(destination, "messages");
        long oldestMs = number(destination, "oldestMs");
        String paused = String.valueOf(destination.getOrDefault("paused", ""));
        String reason = String.valueOf(destination.getOrDefault("pauseReason", ""));
        String limit = canBeFull(name, destination) ? reachedLimit(destination, messages, oldestMs) : "";
        if (!paused.isEmpty()) {
            findings.add(new HealthFinding(
                    name,
                    "is paused: who=" + paused + " reason=" + reason,
                    "epona destinations resume '" + name + "'",
                    name + " is paused for " + PAUSED_CLIENTS.get(paused)
                            + (reason.isEmpty() ? "" : " (" + reason + ")") + ". Resume it to let messages flow."));
        } else if (!limit.isEmpty()) {
            findings.add(new HealthFinding(
                    name,
                    "is full and accepts no messages: " + limit + "=" + number(destination, limit),
                    "epona consumers list '" + name + "'",
                    name + " has reached its " + limit
                            + " limit and accepts no messages. Check its consumers, or raise the limit."));
        } else if (is(destination, "deadLetterQueue") && messages > 0) {
            findings.add(new HealthFinding(
                    name,
                    "has dead letters: count=" + messages,
                    "epona messages browse '" + name + "'",
                    name + " holds " + count(messages, "dead letter")
                            + ". Find the cause, then send the messages back or purge them."));
        } else if (oldestMs > STALLED_MS && number(destination, "consumers") > 0) {
            findings.add(new HealthFinding(
                    name,
                    "is stalled although it has consumers: messages=" + messages + " oldest=" + time(oldestMs),
                    "epona consumers list '" + name + "'",
                    name + " is stalled although it has consumers. It holds " + count(messages, "message")
                            + ", and the oldest has waited " + duration(oldestMs)
                            + ". Check the consumers and their selectors."));
        }
    }

    /** Limits of a pattern topic have no effect: those of each message's own topic apply. */
    private static boolean canBeFull(String name, Map<String, Object> destination) {
        boolean isPattern = name.startsWith(TOPIC) && NamePattern.isPattern(name.substring(TOPIC.length()));
        return !isPattern && BLOCKING_POLICIES.contains(destination.get("atLimit"));
    }

    /** Returns the key of the limit that is reached, or an empty string. */
    private static String reachedLimit(Map<String, Object> destination, long messages, long oldestMs) {
        long bytes = number(destination, "bytes");
        for (Map.Entry<String, Long> each : Map.of("maxMessages", messages, "maxBytes", bytes, "maxAgeMs", oldestMs)
                .entrySet()) {
            long limit = number(destination, each.getKey());
            if (limit > 0 && each.getValue() >= limit) {
                return each.getKey();
            }
        }
        return "";
    }

    private static String time(long ms) {
        return Duration.ofSeconds(ms / 1_000).toString().substring(2).toLowerCase(Locale.ROOT);
    }

    /** Returns this finding of one shard as one of its deployment. */
    HealthFinding onShard(int shard) {
        return new HealthFinding(
                subject,
                "on shard " + shard + " " + problem,
                remedy,
                sentence.isEmpty() ? "" : "Shard " + shard + ": " + sentence);
    }

    /** Formats the finding as one line of text. */
    public String line() {
        return "! " + subject + " " + problem + "; " + remedy;
    }

    /** Returns the fields for JSON output. */
    public Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("subject", subject);
        fields.put("problem", problem);
        fields.put("remedy", remedy);
        if (!sentence.isEmpty()) {
            fields.put("sentence", sentence);
        }
        return fields;
    }
}
