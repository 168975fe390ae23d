package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.HelloDecoder;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.XASession;
import java.util.List;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A move waits only for the connections and transactions that it concerns. */
@Extended
class ShardMoveBlockersTest extends ShardedJmsTest {
    /** More than a transaction keeps in memory. */
    private static final int SPILLED_LENGTH = 1_100_000;

    private void move(String destinations, int shard, MoveOptions options) throws JMSException {
        admin.shards().move(destinations, List.of(shard), false, options);
    }

    @Test
    void shouldWaitForAnApplicationThatCannotReachAShardButNotForAnAdministrator() throws Exception {
        try (FrameProxy proxy = new FrameProxy(port(2))) {
            admin.shards().add(proxy.uri(), BOUNDED);
            proxy.rule((_, template, frame) -> template == HelloDecoder.TEMPLATE_ID ? 0 : frame.limit());
            String uri = uri(0) + "?connectionsPerSocket=1&connectTimeoutMs=" + TIMEOUT_MS;
            try (EponaAdmin console = EponaAdmin.connect(uri, Login.OPERATOR.user(), Login.PASSWORD)) {
                move("queue://orders", 1, BOUNDED);

                assertFalse(console.shards().isReachable(2));
                assertEquals(
                        List.of(1), admin.shards().status().rules().getFirst().shards());
            }

            connect(uri);
            assertFails(ErrorCode.ILLEGAL_STATE, "have not reached", () -> move("queue://orders", 2, IMPATIENT));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWaitOnlyForTransactionsThatHaveUsedTheMovingDestinations(boolean isRecovered) throws Exception {
        Session plain = connect(uri(0)).createSession();
        send(plain, new EponaQueue("consumed"), null, "m");
        XASession session = connect(uri(0)).createXASession();
        XAResource resource = session.getXAResource();
        List<String> queues = List.of("small", "large", "consumed");
        for (String name : queues) {
            resource.start(xid(name), XAResource.TMNOFLAGS);
            if (name.equals("consumed")) {
                receive(session.createConsumer(new EponaQueue(name)), 1);
            } else {
                send(session, new EponaQueue(name), null, name.equals("large") ? "x".repeat(SPILLED_LENGTH) : "m");
            }
            resource.end(xid(name), XAResource.TMSUCCESS);
            assertEquals(XAResource.XA_OK, resource.prepare(xid(name)));
        }
        if (isRecovered) {
            stop(0);
            restart(0);
        }
        send(connect(uri(0)).createSession(Session.SESSION_TRANSACTED), new EponaQueue("open"), null, "m");

        move("queue://orders", 1, BOUNDED);

        for (String name : queues) {
            boolean isConsumed = name.equals("consumed");
            String blocker = isConsumed ? "destination=queue://consumed" : "transaction xid=" + xid(name);
            assertFails(ErrorCode.ILLEGAL_STATE, blocker, () -> moveUntilAssigned("queue://" + name));
            List<String> blockers = admin.shards().status().blockers();
            assertEquals(
                    1,
                    blockers.stream()
                            .filter(line -> line.matches("shard=0 (backlog|transaction) .*"))
                            .count());
            resource.commit(xid(name), false);
            receive(plain.createConsumer(new EponaQueue(name)), isConsumed ? 0 : 1);
            admin.shards().resume(BOUNDED);
        }
    }
}
