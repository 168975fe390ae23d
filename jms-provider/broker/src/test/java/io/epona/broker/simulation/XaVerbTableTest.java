package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.journal.JournalConfig;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.wire.BranchEnd;
import io.epona.protocol.wire.BranchResponseDecoder;
import io.epona.protocol.wire.BranchVerb;
import io.epona.protocol.wire.BranchesListedDecoder;
import io.epona.protocol.wire.CompleteBranchEncoder;
import io.epona.protocol.wire.ListBranchesEncoder;
import io.epona.protocol.wire.SetShardMapEncoder;
import io.epona.testing.Extended;
import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelMessageProperties;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ObservedDelivery;
import io.epona.testing.driver.RestartKind;
import io.epona.testing.driver.SeededTestMessageBody;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.agrona.concurrent.EpochClock;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Sends every verb to a branch in every role and state, on shard 1 of three. The branch has consumed one message and
 * sent one. A cell has the XA code of the response and, after a colon, the new {@link Situation} if it changes.
 */
@Extended
class XaVerbTableTest {
    private static final String OPEN = """
        verb                ACTIVE         ABORTED   PREPARED       COMMITTING         COORDINATOR    PARTICIPANT
        PREPARE             OK:PREPARED    RB:UNDONE OK             OK                 OK             OK
        COMMIT_ONE_PHASE    OK:DONE        RB:UNDONE PROTO          PROTO              PROTO          PROTO
        COMMIT              PROTO          RB:UNDONE OK:DONE        OK:DONE            RMFAIL         RMFAIL
        COMMIT/sends        PROTO          PROTO     OK:COMMITTING  OK                 PROTO          PROTO
        ROLLBACK            OK:UNDONE      OK:UNDONE OK:UNDONE      HEURMIX:MIXED      OK:UNDONE      RMFAIL
        FORGET              PROTO          PROTO     PROTO          PROTO              PROTO          PROTO
        DEAD_LETTER         PROTO          PROTO     PROTO          PROTO              PROTO          PROTO
        DEAD_LETTER/noInput PROTO          PROTO     OK:UNDONE      PROTO              PROTO          PROTO
        OPERATOR_COMMIT     PROTO          PROTO     OK:HEUR_DONE   OK:HEUR_DONE       OK:HEUR_DONE   OK:HEUR_DONE
        OPERATOR_ROLLBACK   OK:ABORTED     OK        OK:HEUR_UNDONE HEURMIX:HEUR_MIXED OK:HEUR_UNDONE OK:HEUR_UNDONE
        PREPARE/shards      OK:COORDINATOR RB:UNDONE OK             OK                 OK             OK
        COMMIT/shards       PROTO          RB:UNDONE OK:DONE        OK:DONE            OK:PINNED      OK:DONE
        ROLLBACK/shards     OK:UNDONE      OK:UNDONE OK:UNDONE      HEURMIX:MIXED      OK:UNDONE      OK:UNDONE
        COMMIT/moreShards   PROTO          RB:UNDONE OK:DONE        OK:DONE            RMFAIL         RMFAIL
        ROLLBACK/moreShards OK:UNDONE      OK:UNDONE OK:UNDONE      HEURMIX:MIXED      OK:UNDONE      RMFAIL
        COMMIT/otherShards  PROTO          PROTO     PROTO          PROTO              PROTO          PROTO
        """;

    private static final String COMPLETED = """
        verb              FORGOTTEN DONE         PINNED UNDONE     HEUR_DONE    HEUR_UNDONE
        PREPARE           NOTA      PROTO        PROTO  RB         HEURCOM      HEURRB
        COMMIT_ONE_PHASE  HEURHAZ   OK           OK     RB         HEURCOM      HEURRB
        COMMIT            NOTA      OK           OK     RB         HEURCOM      HEURRB
        COMMIT/sends      NOTA      OK           OK     RB         HEURCOM      HEURRB
        ROLLBACK          NOTA      NOTA         NOTA   OK         HEURCOM      HEURRB
        FORGET            NOTA      OK:FORGOTTEN OK     OK:DROPPED OK:FORGOTTEN OK:DROPPED
        DEAD_LETTER       NOTA      NOTA         NOTA   OK         HEURCOM      HEURRB
        OPERATOR_COMMIT   NOTA      OK           OK     PROTO      OK           PROTO
        OPERATOR_ROLLBACK NOTA      PROTO        PROTO  OK         PROTO        OK
        PREPARE/shards    NOTA      PROTO        PROTO  RB         HEURCOM      HEURRB
        COMMIT/shards     NOTA      OK           OK     RB         HEURCOM      HEURRB
        ROLLBACK/shards   NOTA      NOTA         NOTA   OK         HEURCOM      HEURRB
        """;

    private static final Map<Integer, String> CODES = Map.of(
            XAResource.XA_OK, "OK",
            XAException.XA_RBROLLBACK, "RB",
            XAException.XAER_PROTO, "PROTO",
            XAException.XAER_RMFAIL, "RMFAIL",
            XAException.XAER_NOTA, "NOTA",
            XAException.XA_HEURMIX, "HEURMIX",
            XAException.XA_HEURHAZ, "HEURHAZ",
            XAException.XA_HEURCOM, "HEURCOM",
            XAException.XA_HEURRB, "HEURRB");
    private static final ModelDestinationName INPUT = ModelDestinationName.queue("input");
    private static final ModelDestinationName OUTPUT = ModelDestinationName.queue("output");
    private static final ModelSessionId XA = new ModelSessionId(0, ModelSessionId.Mode.XA);
    private static final ModelSessionId OTHER = new ModelSessionId(1, ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE);

    /**
     * The branch as clients see it, the number of messages that each queue offers, and the requests that lead there.
     */
    private enum Situation {
        ACTIVE("ACTIVE hidden", 0, 0),
        ABORTED("ROLLED_BACK hidden", 1, 0, "OPERATOR_ROLLBACK"),
        PREPARED("PREPARED", 0, 0, "PREPARE"),
        COMMITTING("PREPARED committing", 0, 1, "PREPARE", "COMMIT/sends"),
        COORDINATOR("PREPARED hidden", 0, 0, "PREPARE/shards"),
        PARTICIPANT("PREPARED hidden", 0, 0, "PREPARE/shards"),
        DONE("OK then NOTA", 0, 1, "PREPARE", "COMMIT"),
        PINNED("OK then OK", 0, 1, "PREPARE/shards", "COMMIT/shards"),
        UNDONE("RB then NOTA", 1, 0, "PREPARE", "ROLLBACK"),
        MIXED("RB then NOTA", 1, 1),
        HEUR_DONE("HEURISTICALLY_COMMITTED", 0, 1, "PREPARE", "OPERATOR_COMMIT"),
        HEUR_UNDONE("HEURISTICALLY_ROLLED_BACK", 1, 0, "PREPARE", "OPERATOR_ROLLBACK"),
        HEUR_MIXED("HEURISTICALLY_ROLLED_BACK", 1, 1),
        FORGOTTEN("NOTA then NOTA", 0, 1, "PREPARE", "COMMIT", "FORGET"),
        DROPPED("NOTA then NOTA", 1, 0);

        private final String description;
        private final int inputCount;
        private final int outputCount;
        private final List<String> requests;

        Situation(String description, int inputCount, int outputCount, String... requests) {
            this.description = description;
            this.inputCount = inputCount;
            this.outputCount = outputCount;
            this.requests = List.of(requests);
        }

        boolean isPrepared() {
            return description.startsWith("PREPARED");
        }
    }

    @TestFactory
    List<DynamicTest> shouldActOnAnOpenBranchAsTheTableSays() {
        return cells(OPEN, false);
    }

    @TestFactory
    List<DynamicTest> shouldKeepTheRoleAndStateOfAPreparedBranchOverARestart() {
        return cells(OPEN, true);
    }

    @TestFactory
    List<DynamicTest> shouldRespondWithTheOutcomeOfACompletedBranch() {
        return cells(COMPLETED, false);
    }

    private static List<DynamicTest> cells(String table, boolean isRestarted) {
        List<String[]> rows = table.lines().map(line -> line.split(" +")).toList();
        List<DynamicTest> tests = new ArrayList<>();
        for (String[] row : rows.subList(1, rows.size())) {
            for (int i = 1; i < rows.getFirst().length; i++) {
                Situation before = Situation.valueOf(rows.getFirst()[i]);
                String[] cell = row[i].split(":");
                if (!isRestarted || before.isPrepared()) {
                    tests.add(DynamicTest.dynamicTest(
                            row[0] + " when " + before, () -> check(before, row[0], cell, isRestarted)));
                }
            }
        }
        return tests;
    }

    private static void check(Situation before, String request, String[] cell, boolean isRestarted) {
        boolean hasInput = !request.endsWith("/noInput");
        Branch branch = new Branch(before, hasInput);
        if (isRestarted) {
            branch.simulation.restart(RestartKind.POWER_LOSS, Set.of(XA.client()));
        }

        String code = branch.request(request);

        Situation after = cell.length == 1 ? before : Situation.valueOf(cell[1]);
        assertEquals(
                List.of(cell[0], hasInput ? after.inputCount : 1, after.outputCount, after.description),
                List.of(code, branch.count(INPUT), branch.count(OUTPUT), branch.describe()));
        branch.simulation.checkHealth();
    }

    /** A branch on a broker of its own. */
    private static final class Branch {
        private final BrokerSimulation simulation =
                new BrokerSimulation(new BrokerSetup(1, Set.of(), Map.of()), new WireCoverage(), Branch::smallJournal);
        private final WireClients clients = new WireClients(simulation);
        private final WireSession session = clients.session(XA);
        private final String globalId = session.branch();
        private final List<Integer> shards;
        private int firstPart = session.firstPart();
        private int lastConsumer;

        Branch(Situation situation, boolean hasInput) {
            shards = situation == Situation.PARTICIPANT ? List.of(0, 1) : List.of(1, 2);
            joinAsShardOne();
            clients.send(OTHER, List.of(message(INPUT)));
            List<ObservedDelivery> consumed = hasInput ? receive(XA, INPUT, 1) : List.of();
            clients.sendInTransaction(XA, List.of(message(OUTPUT)));
            session.endBranch(consumed, BranchEnd.SUCCESS);
            session.endTransaction();
            situation.requests.forEach(request -> assertEquals("OK", request(request)));
        }

        private static SimulatedSettings smallJournal(EpochClock clock) {
            SimulatedSettings defaults = SimulatedSettings.defaults(clock, 0);
            JournalConfig journal = JournalConfig.builder(defaults.journal().directory())
                    .segmentLength(64 * 1024)
                    .writeBufferLength(4096)
                    .hotTailLength(0)
                    .readCacheLength(256 * 1024)
                    .clock(defaults.journal().clock())
                    .build();
            return new SimulatedSettings(defaults.core(), journal, 0, 1);
        }

        private static ModelMessage message(ModelDestinationName queue) {
            return new ModelMessage(
                    queue.name(), queue, true, 4, 0, 0, ModelMessageProperties.NONE, new SeededTestMessageBody(0, 10));
        }

        private void joinAsShardOne() {
            ShardMap map = ShardMap.first(1, "epona://127.0.0.1:1")
                    .withShard("epona://127.0.0.1:2")
                    .withShard("epona://127.0.0.1:3");
            setMap(map);
            ShardRule move = ShardRule.onFirstShard("queue://#").moveTo(ShardSets.of(1), false);
            setMap(map.with(move.advance().advance().advance()));
        }

        private void setMap(ShardMap map) {
            WireConnection wire = simulation.admin().wire;
            wire.ask(request -> new SetShardMapEncoder()
                            .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                            .request(request)
                            .shard((short) 1)
                            .text(map.toString())
                            .limit())
                    .accepted();
        }

        /** Sends a verb with the variant that follows its slash, and returns the name of the XA code. */
        String request(String text) {
            String variant = text.substring(text.indexOf('/') + 1);
            List<Integer> named = Map.of("shards", shards, "moreShards", List.of(0, 1, 2), "otherShards", List.of(0, 2))
                    .getOrDefault(variant, List.of());
            WireConnection wire = simulation.admin().wire;
            WireConnection.Frame frame = wire.ask(request -> new CompleteBranchEncoder()
                            .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                            .uncounted((short) 1)
                            .sendsOnly((short) (variant.equals("sends") ? 1 : 0))
                            .request(request)
                            .session(session.number())
                            .verb(BranchVerb.valueOf(text.split("/")[0]))
                            .shards(ShardSets.of(named))
                            .parts(1)
                            .firstProducerId(session.producerId())
                            .firstPart(firstPart)
                            .formatId(WireSession.FORMAT_ID)
                            .globalId(globalId)
                            .qualifier(WireSession.QUALIFIER)
                            .limit())
                    .accepted();
            firstPart = 0;
            int code = new BranchResponseDecoder()
                    .wrapAndApplyHeader(frame.buffer(), 0, frame.header())
                    .code();
            return CODES.getOrDefault(code, Integer.toString(code));
        }

        int count(ModelDestinationName queue) {
            return receive(OTHER, queue, 2).size();
        }

        private List<ObservedDelivery> receive(ModelSessionId receiver, ModelDestinationName queue, int credit) {
            clients.open(new ModelConsumerSpec(
                    ++lastConsumer, receiver, queue, ModelSelector.ALL, ModelConsumerSpec.Kind.PLAIN, "", false, 0, 0));
            clients.grant(lastConsumer, credit);
            return clients.takeDeliveries();
        }

        /**
         * The state in an operator's list, and whether it is hidden from transaction managers. For a branch that is not
         * listed, the responses to a commit before and after a request to forget it.
         */
        String describe() {
            WireConnection wire = simulation.admin().wire;
            WireConnection.Frame frame = wire.ask(request -> new ListBranchesEncoder()
                            .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                            .request(request)
                            .session(session.number())
                            .all(WireConnection.flag(true))
                            .limit())
                    .accepted();
            BranchesListedDecoder.BranchesDecoder listed = new BranchesListedDecoder()
                    .wrapAndApplyHeader(frame.buffer(), 0, frame.header())
                    .branches();
            if (listed.hasNext()) {
                return listed.next().state()
                        + (listed.committing() == 1 ? " committing" : "")
                        + (clients.preparedBranches().isEmpty() ? " hidden" : "");
            }
            String remembered = request("COMMIT");
            request("FORGET");
            return remembered + " then " + request("COMMIT");
        }
    }
}
