package io.epona.system.simulation.shard;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.EponaJms;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.BranchXid;
import io.epona.system.simulation.SimulatedShards;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.Extended;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.XASession;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A message that a session has lost with a removed shard fails no later work once it is settled on its own. */
@Extended
class RemovedShardSimulationTest {
    private static final Queue ORDERS = new EponaQueue("orders");

    private final SimulatedShards shards = new SimulatedShards(false);

    @BeforeEach
    void sendTwoMessages() {
        shards.run(admin -> {
            admin.setQueueProperties("orders", true, Map.of("ackTimeoutMs", "3000"));
            admin.shards().move("queue://orders", List.of(1), false, MoveOptions.DEFAULT);
            Session session = shards.connect().createSession();
            session.createProducer(ORDERS).send(session.createMessage());
            session.createProducer(ORDERS).send(session.createMessage());
        });
    }

    @AfterEach
    void close() {
        shards.close();
    }

    @Test
    void shouldCommitABranchAfterAnAutomaticAcknowledgement() {
        shards.run(admin -> assertDoesNotThrow(() -> {
            XASession session = shards.connect().createXASession();
            MessageConsumer consumer = session.createConsumer(ORDERS);
            AtomicBoolean isDrained = new AtomicBoolean();
            consumer.setMessageListener(_ -> Coroutine.await(isDrained::get));
            Coroutine.delay(VirtualScheduler.ms(500));
            admin.shards().drain(1, MoveOptions.DEFAULT);
            isDrained.set(true);
            Coroutine.delay(VirtualScheduler.ms(5_000));
            consumer.close();

            Xid xid = BranchXid.of(1, new byte[] {'r'}, new byte[1]);
            session.getXAResource().start(xid, XAResource.TMNOFLAGS);
            session.createProducer(ORDERS).send(session.createMessage());
            session.getXAResource().end(xid, XAResource.TMSUCCESS);
            session.getXAResource().commit(xid, true);

            assertEquals(1, admin.queue("orders").messages());
        }));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldAcknowledgeAllOnlyIfEachLossWasReported(boolean areBothReported) {
        shards.run(admin -> {
            JMSContext context = shards.createContext(EponaJms.INDIVIDUAL_ACKNOWLEDGE);
            JMSConsumer consumer = context.createConsumer(ORDERS);
            Message first = consumer.receive();
            Message second = consumer.receive();
            admin.shards().drain(1, MoveOptions.DEFAULT);
            consumer.receive();

            assertThrows(JMSException.class, first::acknowledge);
            if (areBothReported) {
                assertThrows(JMSException.class, second::acknowledge);
                context.acknowledge();
            } else {
                assertThrows(JMSRuntimeException.class, context::acknowledge);
            }

            assertEquals(areBothReported ? 1 : 2, admin.queue("orders").messages());
        });
    }
}
