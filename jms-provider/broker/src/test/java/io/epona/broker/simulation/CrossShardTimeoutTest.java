package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.wire.BranchEnd;
import io.epona.protocol.wire.BranchResponseDecoder;
import io.epona.protocol.wire.BranchVerb;
import io.epona.protocol.wire.CompleteBranchEncoder;
import io.epona.protocol.wire.SetShardMapEncoder;
import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelSessionId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How long the coordinator of a cross-shard transaction waits for the decision of the client that has prepared it. */
class CrossShardTimeoutTest {
    private final BrokerSimulation simulation =
            new BrokerSimulation(new BrokerSetup(1, Set.of(), Map.of()), new WireCoverage());
    private final WireApplication client = simulation.client(0);
    private final WireSession session = client.session(ModelSessionId.Mode.XA);
    private final String branch = session.branch();

    @BeforeEach
    void prepareOnTheCoordinator() {
        ShardMap first = ShardMap.first(1, "epona://127.0.0.1:1");
        setMap(first);
        setMap(first.withShard("epona://127.0.0.1:2"));
        session.endBranch(List.of(), BranchEnd.SUCCESS);
        assertTrue(complete(client, BranchVerb.PREPARE));
        session.endTransaction();
    }

    @Test
    void shouldWaitForAClientThatIsStillConnected() {
        simulation.broker.idle(299_000);

        assertTrue(complete(client, BranchVerb.COMMIT));
    }

    @Test
    void shouldNotWaitForAConnectedClientForever() {
        simulation.broker.idle(302_000);

        assertFalse(complete(client, BranchVerb.COMMIT));
    }

    @Test
    void shouldRollBackSoonIfTheClientIsGone() {
        client.wire.breakOff();

        assertRolledBackSoon();
    }

    @Test
    void shouldRollBackSoonIfTheSessionIsClosed() {
        session.close();

        assertRolledBackSoon();
    }

    @Test
    void shouldRollBackSoonIfTheDecisionMayHaveBeenLostWithASocket() {
        simulation.dropSocket(0);

        assertRolledBackSoon();
    }

    private void assertRolledBackSoon() {
        simulation.broker.idle(12_000);
        assertFalse(complete(simulation.client(1), BranchVerb.COMMIT));
    }

    private void setMap(ShardMap map) {
        WireConnection wire = simulation.admin().wire;
        wire.ask(request -> new SetShardMapEncoder()
                        .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                        .request(request)
                        .shard((short) 0)
                        .text(map.toString())
                        .limit())
                .accepted();
    }

    /** Whether the request succeeds. */
    private boolean complete(WireApplication application, BranchVerb verb) {
        WireConnection wire = application.wire;
        int number = application.session(ModelSessionId.Mode.XA).number();
        WireConnection.Frame frame = wire.ask(request -> new CompleteBranchEncoder()
                        .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                        .uncounted((short) 0)
                        .sendsOnly((short) 0)
                        .request(request)
                        .session(number)
                        .verb(verb)
                        .shards(ShardSets.of(List.of(0, 1)))
                        .parts(1)
                        .firstProducerId(session.producerId())
                        .firstPart(verb == BranchVerb.PREPARE ? session.firstPart() : 0)
                        .formatId(WireSession.FORMAT_ID)
                        .globalId(branch)
                        .qualifier(WireSession.QUALIFIER)
                        .limit())
                .accepted();
        BranchResponseDecoder response =
                new BranchResponseDecoder().wrapAndApplyHeader(frame.buffer(), 0, frame.header());
        return response.code() == 0;
    }
}
