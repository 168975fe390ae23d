package io.epona.jms.placement;

import io.epona.jms.destination.EponaDestination;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.request.AdminSession;
import io.epona.jms.request.BrokerRequests;
import io.epona.jms.request.ScheduleRequests;
import io.epona.jms.request.ShardFanOut;
import io.epona.jms.shard.ShardedConnection;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.ScheduleRow;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardSets;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Gives the shards that were restored alone the map and the definitions of the others, and then lets them serve. Until
 * then such a shard rejects all other changes, so none can succeed in between. Several clients may do this at once. For
 * one thread; methods block.
 */
final class ShardReconciler {
    /** The limit of failed attempts. An attempt may fail merely because another client has overtaken it. */
    private static final int MAX_FAILURES = 3;

    private final ShardedConnection connection;
    private final boolean isForced;
    private final Consumer<String> report;

    private record Member(AdminSession session, ShardState state) {}

    /**
     * The brokers at the addresses of the newest map that any of them has.
     *
     * @param members in ascending order
     * @param problems describes the other shards
     * @param emptyCount how many of those have responded, but without a map
     */
    private record Survey(ShardMap newest, List<Member> members, List<String> problems, int emptyCount) {
        /**
         * Whether the current map may exist only on a shard that has not responded. A restored shard must then wait,
         * because it cannot skip map versions once it serves.
         */
        boolean mayLackCurrentMap() {
            return where(false).isEmpty() && problems.size() > emptyCount;
        }

        List<Member> where(boolean isRestored) {
            return members.stream()
                    .filter(member -> member.state.isRestored() == isRestored)
                    .toList();
        }
    }

    /**
     * @param isForced whether to do without the shards that do not respond, and without definitions that cannot be
     *     copied
     * @param report receives a line for each shard, each deletion, and each definition that is left as it is
     */
    ShardReconciler(ShardedConnection connection, boolean isForced, Consumer<String> report) {
        this.connection = connection;
        this.isForced = isForced;
        this.report = report;
    }

    /**
     * Like {@link #run}, but does nothing if the connection's links show that no shard is restored. After a
     * reconciliation, it waits for those links to connect, since a restored shard has rejected them so far.
     */
    void runForCommand(ShardFanOut shards, ShardMapEditor editor) throws JMSException {
        connection.awaitFirstAttempts();
        if (shards.map() == null
                || shards.map().addresses().keySet().stream().allMatch(shards::isReachable)
                        && !ShardState.read(shards.entry()).isRestored()) {
            return;
        }
        List<Integer> responding = run();
        editor.awaitBriefly(
                "shards are unreachable",
                () -> responding.stream()
                        .filter(shard -> !shards.isReachable(shard))
                        .map(shard -> "shard=" + shard)
                        .toList());
    }

    /** Reconciles every restored shard, if there is any, and returns the numbers of the shards that have responded. */
    List<Integer> run() throws JMSException {
        for (int failures = 0; ; ) {
            try (DirectLinks links = new DirectLinks(connection)) {
                Survey survey = survey(links, connection.map());
                if (survey.where(true).isEmpty()) {
                    return survey.members.stream()
                            .map(member -> member.state.shard())
                            .toList();
                } else if (survey.mayLackCurrentMap()) {
                    throw JmsExceptionFactory.of(
                            ErrorCode.SHARD_UNAVAILABLE,
                            "a restored shard needs the current map of another, even if forced; start the others, or an"
                                    + " empty broker at the address of each that is lost: "
                                    + String.join("; ", survey.problems));
                } else if (!survey.problems.isEmpty() && !isForced) {
                    throw JmsExceptionFactory.of(
                            ErrorCode.SHARD_UNAVAILABLE,
                            "a restored shard needs all others, start them or run epona shards resume --force: "
                                    + String.join("; ", survey.problems));
                }
                try {
                    reconcile(next(survey), survey);
                } catch (JMSException e) {
                    if (++failures == MAX_FAILURES || Thread.currentThread().isInterrupted()) {
                        throw e;
                    }
                }
            }
        }
    }

    /**
     * Selects the next shard to reconcile. Shard 0 goes first, since its reconciliation changes the other shards' map.
     * If all shards were restored, the one with the latest backup goes first, and is the source for the rest.
     */
    private static Member next(Survey survey) {
        return survey.where(false).isEmpty()
                ? survey.members.stream()
                        .min(Comparator.comparingLong(member -> -member.state.restoredFromMs()))
                        .orElseThrow()
                : survey.where(true).get(0);
    }

    private Survey survey(DirectLinks links, ShardMap known) throws JMSException {
        List<Member> members = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        int emptyCount = 0;
        for (Map.Entry<Integer, String> each : known.addresses().entrySet()) {
            String name = known.describe(ShardSets.of(each.getKey()));
            Member member;
            try {
                AdminSession session = links.at(each.getValue());
                member = new Member(session, ShardState.read(session));
            } catch (JMSException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                problems.add(name + " (" + e.getMessage() + ")");
                continue;
            }
            if (member.state.map() == null) {
                problems.add(name + " (broker has no shard map)");
                emptyCount++;
            } else if (!member.state.isOf(known) || member.state.shard() != each.getKey()) {
                problems.add(name + " (broker is not that shard)");
            } else if (member.state.map().version() > known.version()) {
                return survey(links, member.state.map());
            } else {
                members.add(member);
            }
        }
        return new Survey(known, members, problems, emptyCount);
    }

    private void reconcile(Member restored, Survey survey) throws JMSException {
        int shard = restored.state.shard();
        List<Member> sources = survey.where(false);
        ShardMap map = survey.newest;
        restored.session.call(BrokerRequests.reconcileShard(shard, map, false));
        try {
            reconcileDefinitions(restored, sources, map);
        } catch (JMSException e) {
            if (!isForced || Thread.currentThread().isInterrupted()) {
                throw e;
            }
            report.accept("shard " + shard + ": definitions are incomplete: " + e.getMessage());
        }
        if (shard == 0 && !sources.isEmpty() && survey.problems.isEmpty()) {
            // The lost shard 0 may have announced a version that no other shard has got. Clients that know it would
            // ignore
            // another map with that version.
            map = map.withVersion(map.version() + 2);
            restored.session.call(BrokerRequests.reconcileShard(shard, map, false));
            for (Member source : sources) {
                advance(source, map);
            }
        }
        restored.session.call(BrokerRequests.reconcileShard(shard, map, true));
        report.accept("shard " + shard + " is reconciled: version=" + map.version());
    }

    private void reconcileDefinitions(Member restored, List<Member> sources, ShardMap map) throws JMSException {
        Map<Integer, ShardDefinitions> definitions = new TreeMap<>();
        for (Member source : sources) {
            definitions.put(source.state.shard(), ShardDefinitions.read(source.session));
        }
        Consumer<String> lines = line -> report.accept("shard " + restored.state.shard() + ": " + line);
        new DefinitionReconciler(restored.session, restored.state.restoredFromMs(), map, definitions, lines).run();
        deleteStaleSchedules(restored.session, sources, map, lines);
    }

    /**
     * Deletes a restored shard's schedules that have since moved to another shard, or were created there again. Only a
     * copy on a shard of its destination counts. Any other copy may be on its way to the restored shard, and is deleted
     * when that confirms it.
     */
    private static void deleteStaleSchedules(
            AdminSession restored, List<Member> sources, ShardMap map, Consumer<String> lines) throws JMSException {
        Map<List<String>, Integer> owners = new HashMap<>();
        for (Member source : sources) {
            for (ScheduleRow schedule : source.session.rows(ReportType.SCHEDULES, "")) {
                EponaDestination destination = EponaDestination.parse(schedule.destination());
                int placed =
                        map.ruleFor(destination.name(), destination.isQueue()).finalShards();
                if (ShardSets.contains(placed, source.state.shard())) {
                    owners.put(List.of(schedule.name(), schedule.destination()), source.state.shard());
                }
            }
        }
        for (ScheduleRow schedule : restored.rows(ReportType.SCHEDULES, "")) {
            Integer owner = owners.get(List.of(schedule.name(), schedule.destination()));
            if (owner != null && delete(restored, schedule)) {
                lines.accept("deleted schedule=" + schedule.name() + ", which shard " + owner + " has");
            }
        }
    }

    /**
     * Deletes a schedule. Returns false if it is already gone, or is locked in a transfer that the handover will
     * settle.
     */
    private static boolean delete(AdminSession restored, ScheduleRow schedule) throws JMSException {
        try {
            restored.call(ScheduleRequests.delete(schedule.name()));
            return true;
        } catch (JMSException e) {
            if (!ErrorCode.ILLEGAL_STATE.label().equals(e.getErrorCode())) {
                throw e;
            }
            return false;
        }
    }

    /** Brings a shard to a map one version at a time, since it accepts only the next version. */
    private static void advance(Member member, ShardMap target) throws JMSException {
        for (long version = member.state.map().version() + 1; version <= target.version(); version++) {
            member.session.call(BrokerRequests.setShardMap(member.state.shard(), target.withVersion(version)));
        }
    }
}
