package io.epona.server.monitor;

import static io.epona.server.monitor.BrokerStatusSnapshot.is;
import static io.epona.server.monitor.BrokerStatusSnapshot.number;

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
 */
public record HealthFinding(String subject, String problem, String remedy) {
    /** A working transaction manager resolves its prepared branches sooner than this. */
    private static final long OLD_BRANCH_MS = Duration.ofMinutes(10).toMillis();

    private static final long STALLED_MS = Duration.ofMinutes(5).toMillis();
    /** The disk counts as nearly full if it has room for fewer segments than this. */
    private static final int MIN_FREE_SEGMENTS = 8;

    private static final double NEAR_BUDGET = 0.8;

    /** The values of {@code atLimit} that block or reject producers. */
    private static final Set<Object> BLOCKING_POLICIES = Set.of("block", "refuse");

    private static final String TOPIC = "topic://";

    /** Caps the number of findings, since a broker may have very many queues. */
    private static final int LIMIT = 100;

    /** Returns the problems that a snapshot shows, most severe first. */
    public static List<HealthFinding> in(BrokerStatusSnapshot view) {
        List<HealthFinding> findings = new ArrayList<>();
        view.cluster().map(ClusterHealthFindings::in).ifPresent(findings::addAll);
        addBroker(view.status(), findings);
        view.slowConsumers().stream()
                .collect(Collectors.groupingBy(
                        row -> row.get("destination").toString(), TreeMap::new, Collectors.toList()))
                .forEach((destination, slow) -> findings.add(ofSlow(destination, slow)));
        for (Map<String, Object> destination : view.destinations()) {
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
                    "check the disk, then browse and purge them: epona messages browse " + queue));
        }
        long free = number(status, "diskFreeBytes");
        long segment = number(status, "journalSegmentBytes");
        if (is(status, "diskFull")) {
            findings.add(new HealthFinding(
                    "disk",
                    "is full: messages are rejected, freeBytes=" + free,
                    "free up disk space, or consume messages"));
        } else if (free < MIN_FREE_SEGMENTS * segment) {
            findings.add(new HealthFinding("disk", "is nearly full: freeBytes=" + free, "free up disk space"));
        }
        long memory = number(status, "memoryBytes");
        if (memory >= number(status, "memoryLimitBytes")) {
            findings.add(new HealthFinding(
                    "memory",
                    "limit for messages is reached: bytes=" + memory,
                    "consume non-persistent messages, or raise limits.memory"));
        }
        addBudgets(status, findings);
        long branchMs = number(status, "oldestPreparedMs");
        if (branchMs > OLD_BRANCH_MS) {
            findings.add(new HealthFinding(
                    "transactions",
                    "are in doubt: count=" + number(status, "preparedBranches") + " longest=" + time(branchMs),
                    "start their transaction manager, or resolve them manually: epona tx list"));
        }
    }

    private static void addBudgets(Map<String, Object> status, List<HealthFinding> findings) {
        nearBudget(status, "heapBudgetUsedBytes", "heapBudgetBytes")
                .ifPresent(text -> findings.add(new HealthFinding(
                        "heap",
                        text,
                        "consume or purge messages, delete unused destinations, or raise limits.heap or -Xmx")));
        nearBudget(status, "socketBufferBytes", "socketBufferBudgetBytes")
                .ifPresent(text -> findings.add(new HealthFinding(
                        "direct memory", text, "look for slow clients, or raise -XX:MaxDirectMemorySize")));
        nearBudget(status, "sockets", "socketBudget")
                .ifPresent(text -> findings.add(
                        new HealthFinding("open files", text, "close unused connections, or raise ulimit -n")));
    }

    /** Empty also for an older broker, which reports no budgets. */
    private static Optional<String> nearBudget(Map<String, Object> status, String usedKey, String budgetKey) {
        long used = number(status, usedKey);
        long budget = number(status, budgetKey);
        return budget == 0 || used < budget * NEAR_BUDGET
                ? Optional.empty()
                : Optional.of("near the budget: " + usedKey + "=" + used + " " + budgetKey + "=" + budget);
    }

    private static HealthFinding ofSlow(String destination, List<Map<String, Object>> slow) {
        Map<String, Object> first = slow.get(0);
        return new HealthFinding(
                destination,
                "has slow consumers: count=" + slow.size() + " address=" + first.get("address") + " connection="
                        + first.getOrDefault("name", "") + " unacknowledged=" + number(first, "unacknowledged"),
                "epona consumers list '" + destination + "'");
    }

    private static void addDestination(Map<String, Object> destination, List<HealthFinding> findings) {
        String name = destination.get("destination").toString();
        long messages = number(destination, "messages");
        long oldestMs = number(destination, "oldestMs");
        String paused = String.valueOf(destination.getOrDefault("paused", ""));
        String limit = canBeFull(name, destination) ? reachedLimit(destination, messages, oldestMs) : "";
        if (!paused.isEmpty()) {
            findings.add(new HealthFinding(
                    name,
                    "is paused: who=" + paused + " reason=" + destination.get("pauseReason"),
                    "epona destinations resume '" + name + "'"));
        } else if (!limit.isEmpty()) {
            findings.add(new HealthFinding(
                    name, "is full and accepts no messages: " + limit, "epona consumers list '" + name + "'"));
        } else if (is(destination, "deadLetterQueue") && messages > 0) {
            findings.add(new HealthFinding(
                    name, "has dead letters: count=" + messages, "epona messages browse '" + name + "'"));
        } else if (oldestMs > STALLED_MS && number(destination, "consumers") > 0) {
            findings.add(new HealthFinding(
                    name,
                    "is stalled although it has consumers: messages=" + messages + " oldest=" + time(oldestMs),
                    "epona consumers list '" + name + "'"));
        }
    }

    /** Limits of a pattern topic have no effect: those of each message's own topic apply. */
    private static boolean canBeFull(String name, Map<String, Object> destination) {
        boolean isPattern = name.startsWith(TOPIC) && NamePattern.isPattern(name.substring(TOPIC.length()));
        return !isPattern && BLOCKING_POLICIES.contains(destination.get("atLimit"));
    }

    /** Returns the limit that is reached as key=value, or an empty string. */
    private static String reachedLimit(Map<String, Object> destination, long messages, long oldestMs) {
        long bytes = number(destination, "bytes");
        for (Map.Entry<String, Long> each : Map.of("maxMessages", messages, "maxBytes", bytes, "maxAgeMs", oldestMs)
                .entrySet()) {
            long limit = number(destination, each.getKey());
            if (limit > 0 && each.getValue() >= limit) {
                return each.getKey() + "=" + limit;
            }
        }
        return "";
    }

    private static String time(long ms) {
        return Duration.ofSeconds(ms / 1_000).toString().substring(2).toLowerCase(Locale.ROOT);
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
        return fields;
    }
}
