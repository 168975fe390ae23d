package io.epona.server.monitor;

import static io.epona.protocol.row.Column.Omit.IF_EMPTY;
import static io.epona.server.monitor.FindingPhrases.count;
import static io.epona.server.monitor.FindingPhrases.duration;
import static io.epona.server.monitor.FindingPhrases.size;

import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.NamePattern;
import io.epona.protocol.report.ConsumerRow;
import io.epona.protocol.report.DestinationRow;
import io.epona.protocol.report.StatusRow;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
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
public record HealthFinding(
        String subject,
        String problem,
        String remedy,
        @Column(omit = IF_EMPTY) String sentence) implements Row {
    /** A working transaction manager resolves its prepared branches sooner than this. */
    private static final long OLD_BRANCH_MS = Duration.ofMinutes(10).toMillis();

    private static final long STALLED_MS = Duration.ofMinutes(5).toMillis();
    /** The disk counts as nearly full if it has room for fewer segments than this. */
    private static final int MIN_FREE_SEGMENTS = 8;

    private static final double NEAR_BUDGET = 0.8;

    /** The values of {@code atLimit} that block or reject producers. */
    private static final Set<String> BLOCKING_POLICIES = Set.of("block", "refuse");

    private static final Map<String, String> PAUSED_CLIENTS =
            Map.of("senders", "producers", "receivers", "consumers", "both", "producers and consumers");

    private static final String TOPIC = "topic://";

    /** Caps the number of findings, since a broker may have very many queues. */
    private static final int LIMIT = 100;

    private static final int WARNING_LIMIT = 10;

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
        // So are its failing jobs.
        String failingJobs = brokerStatusSnapshot.status().failingJobs();
        if (!failingJobs.isEmpty()
                && brokerStatusSnapshot
                        .cluster()
                        .filter(cluster ->
                                !cluster.diskOf(cluster.self()).failingJobs().isEmpty())
                        .isEmpty()) {
            findings.add(ofFailingJobs("broker", "The broker", failingJobs));
        }
        addBroker(brokerStatusSnapshot.status(), findings);
        brokerStatusSnapshot.site().map(SiteHealthFindings::in).ifPresent(findings::addAll);
        brokerStatusSnapshot.slowConsumers().stream()
                .collect(Collectors.groupingBy(ConsumerRow::destination, TreeMap::new, Collectors.toList()))
                .forEach((destination, slow) -> findings.add(ofSlow(destination, slow)));
        for (DestinationRow destination : brokerStatusSnapshot.destinations()) {
            addDestination(destination, findings);
        }
        return findings.size() <= LIMIT ? findings : findings.subList(0, LIMIT);
    }

    /**
     * Returns the queues whose messages have long had no consumer, the longest wait first. That is normal for some
     * queues, so they are warnings and not problems.
     */
    public static List<HealthFinding> queuesWithoutConsumers(BrokerStatusSnapshot snapshot) {
        return snapshot.destinations().stream()
                .filter(row -> row.oldestMs() > STALLED_MS && row.consumers() == 0)
                .filter(row -> !row.destination().startsWith(TOPIC)
                        && !row.isDeadLetterQueue()
                        && row.paused().isEmpty())
                .sorted(Comparator.comparingLong(DestinationRow::oldestMs).reversed())
                .limit(WARNING_LIMIT)
                .map(row -> new HealthFinding(
                        row.destination(),
                        "has no consumer: messages=" + row.messages() + " oldest=" + time(row.oldestMs()),
                        "check its application, unless it runs only occasionally",
                        row.destination() + " has no consumer. It holds " + count(row.messages(), "message")
                                + ", and the oldest has waited " + duration(row.oldestMs())
                                + ". Check its application, unless it runs only occasionally."))
                .toList();
    }

    private static void addBroker(StatusRow status, List<HealthFinding> findings) {
        long quarantined = status.integrity().quarantined();
        if (quarantined > 0) {
            String queue = "queue://" + DestinationSettings.QUARANTINE_QUEUE;
            findings.add(new HealthFinding(
                    queue,
                    "has damaged messages: count=" + quarantined,
                    "check the disk, then browse and purge them: epona messages browse " + queue,
                    queue + " holds " + count(quarantined, "damaged message")
                            + ". Check the disk, then browse and purge the queue."));
        }
        long free = status.storage().diskFreeBytes();
        long segment = status.storage().journalSegmentBytes();
        if (status.storage().isDiskFull()) {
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
        long memory = status.memoryBytes();
        if (memory >= status.memoryLimitBytes()) {
            findings.add(new HealthFinding(
                    "memory",
                    "limit for messages is reached: bytes=" + memory,
                    "consume non-persistent messages, or raise limits.memory",
                    "Messages in memory have reached their limit, at " + size(memory)
                            + ". Consume non-persistent messages, or raise limits.memory."));
        }
        addBudgets(status.budgets(), findings);
        addPermissions(status, findings);
        long branchMs = status.oldestPreparedMs();
        if (branchMs > OLD_BRANCH_MS) {
            findings.add(new HealthFinding(
                    "transactions",
                    "are in doubt: count=" + status.preparedBranches() + " longest=" + time(branchMs),
                    "start their transaction manager, or resolve them manually: epona tx list",
                    "XA transactions are in doubt: " + status.preparedBranches() + " prepared, the oldest "
                            + duration(branchMs) + " ago. Start their transaction manager, or resolve them manually."));
        }
    }

    /** @param name the subject as it begins a sentence */
    static HealthFinding ofFailingJobs(String subject, String name, String failingJobs) {
        String state = "has a background job that keeps failing";
        String remedy = "check its disk and its log";
        return new HealthFinding(
                subject,
                state + ": " + failingJobs,
                remedy,
                name + " " + state + ": " + failingJobs + ". " + FindingPhrases.sentence(remedy));
    }

    private static void addReload(StatusRow status, List<HealthFinding> findings) {
        String reloadError = status.reloadError();
        if (!reloadError.isEmpty()) {
            findings.add(new HealthFinding(
                    "reload",
                    "has failed, and the previous files stay in force: " + reloadError,
                    "correct the file before the next restart or failover",
                    "The last reload has failed, so the previous files stay in force. Correct the file before the next restart"
                            + " or failover. The error was: " + reloadError));
        }
    }

    private static void addPermissions(StatusRow status, List<HealthFinding> findings) {
        String denial = status.suspectDenyRule();
        if (!denial.isEmpty()) {
            findings.add(new HealthFinding(
                    "permissions",
                    "have a deny rule that probably protects nothing: " + denial,
                    "correct the rule",
                    "The permissions have a deny rule that probably protects nothing. Correct it: " + denial));
        }
    }

    private static void addBudgets(StatusRow.Budgets budgets, List<HealthFinding> findings) {
        nearBudget(
                        "heap",
                        new Figure("heapBudgetUsedBytes", budgets.heapBudgetUsedBytes()),
                        new Figure("heapBudgetBytes", budgets.heapBudgetBytes()),
                        "consume or purge messages, delete unused destinations, or raise limits.heap or -Xmx")
                .ifPresent(findings::add);
        nearBudget(
                        "direct memory",
                        new Figure("socketBufferBytes", budgets.socketBufferBytes()),
                        new Figure("socketBufferBudgetBytes", budgets.socketBufferBudgetBytes()),
                        "look for slow clients, or raise -XX:MaxDirectMemorySize")
                .ifPresent(findings::add);
        nearBudget(
                        "open files",
                        new Figure("sockets", budgets.sockets()),
                        new Figure("socketBudget", budgets.socketBudget()),
                        "close unused connections, or raise ulimit -n")
                .ifPresent(findings::add);
    }

    /** A number with the name under which a finding quotes it. */
    private record Figure(String name, long value) {
        @Override
        public String toString() {
            return name + "=" + value;
        }
    }

    private static Optional<HealthFinding> nearBudget(String subject, Figure used, Figure budget, String remedy) {
        return budget.value() == 0 || used.value() < budget.value() * NEAR_BUDGET
                ? Optional.empty()
                : Optional.of(new HealthFinding(
                        subject,
                        "near the budget: " + used + " " + budget,
                        remedy,
                        "The broker uses " + used.value() * 100 / budget.value() + "% of its budget for " + subject
                                + ". " + FindingPhrases.sentence(remedy)));
    }

    private static HealthFinding ofSlow(String destination, List<ConsumerRow> slow) {
        ConsumerRow first = slow.getFirst();
        return new HealthFinding(
                destination,
                "has slow consumers: count=" + slow.size() + " address=" + first.address() + " connection="
                        + first.name() + " unacknowledged=" + first.unacknowledged(),
                "epona consumers list '" + destination + "'",
                destination + " has " + count(slow.size(), "slow consumer") + ". The one at " + first.address()
                        + " holds " + count(first.unacknowledged(), "unacknowledged message")
                        + " and makes no progress. Check its application.");
    }

    private static void addDestination(DestinationRow destination, List<HealthFinding> findings) {
        String name = destination.destination();
        long messages = destination.messages();
        long oldestMs = destination.oldestMs();
        String paused = destination.paused();
        String reason = destination.pauseReason();
        Figure limit = canBeFull(name, destination) ? reachedLimit(destination) : null;
        if (!paused.isEmpty()) {
            findings.add(new HealthFinding(
                    name,
                    "is paused: who=" + paused + " reason=" + reason,
                    "epona destinations resume '" + name + "'",
                    name + " is paused for " + PAUSED_CLIENTS.get(paused)
                            + (reason.isEmpty() ? "" : " (" + reason + ")") + ". Resume it to let messages flow."));
        } else if (limit != null) {
            findings.add(new HealthFinding(
                    name,
                    "is full and accepts no messages: " + limit,
                    "epona consumers list '" + name + "'",
                    name + " has reached its " + limit.name()
                            + " limit and accepts no messages. Check its consumers, or raise the limit."));
        } else if (destination.isDeadLetterQueue() && messages > 0) {
            findings.add(new HealthFinding(
                    name,
                    "has dead letters: count=" + messages,
                    "epona messages browse '" + name + "'",
                    name + " holds " + count(messages, "dead letter")
                            + ". Find the cause, then send the messages back or purge them."));
        } else if (oldestMs > STALLED_MS && destination.consumers() > 0) {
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
    private static boolean canBeFull(String name, DestinationRow destination) {
        boolean isPattern = name.startsWith(TOPIC) && NamePattern.isPattern(name.substring(TOPIC.length()));
        return !isPattern && BLOCKING_POLICIES.contains(destination.atLimit());
    }

    /** Returns a limit that is reached, or null. */
    private static Figure reachedLimit(DestinationRow row) {
        if (row.maxMessages() > 0 && row.messages() >= row.maxMessages()) {
            return new Figure("maxMessages", row.maxMessages());
        } else if (row.maxBytes() > 0 && row.bytes() >= row.maxBytes()) {
            return new Figure("maxBytes", row.maxBytes());
        }
        return row.maxAgeMs() > 0 && row.oldestMs() >= row.maxAgeMs() ? new Figure("maxAgeMs", row.maxAgeMs()) : null;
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
}
