package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.SimulatedAdmins;
import io.epona.jms.destination.EponaTopic;
import io.epona.jms.shard.SlowChangeCheck;
import io.epona.protocol.wire.CreateSubscriptionDecoder;
import io.epona.protocol.wire.OpenConsumerDecoder;
import io.epona.protocol.wire.UnsubscribeDecoder;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * The test steps a supervisor's repair of definitions, so that an application's call comes between its read and its
 * write.
 */
@Extended
class OvertakenRepairTest extends ShardedJmsTest {
    private static final String NAME = "billing";
    private static final Topic PRICES = new EponaTopic("prices");
    private static final String SELECTOR = "JMSPriority > 0";

    @Test
    void shouldNotBringBackASubscriptionWhoseRepeatedDeletionOvertakesTheCopy() throws Exception {
        place("topic://prices", 0, 1);
        Session session = connect(uri(0)).createSession();
        session.createSharedDurableConsumer(session.createTopic("prices"), NAME).close();
        deleteOnlyOnShard0();
        try (FrameProxy proxy = new FrameProxy(port(0));
                EponaAdmin supervisor = EponaAdmin.connect(proxy.uri(), Login.OPERATOR.user(), Login.PASSWORD)) {
            await(() -> supervisor.shards().isReachable(1), "supervisor has reached both shards");
            proxy.rule((_, template, frame) -> {
                if (template == CreateSubscriptionDecoder.TEMPLATE_ID) {
                    unsubscribe(session);
                }
                return frame.limit();
            });
            SimulatedAdmins.Repairer repairer = SimulatedAdmins.repairer(supervisor);
            repairer.step(0);
            repairer.step(SlowChangeCheck.REPAIR_DELAY_NS);
            assertNotNull(admin.durableSubscriptions().find("", NAME), "copy");
            proxy.rule(FrameProxy.ALL);

            repairer.step(2 * SlowChangeCheck.REPAIR_DELAY_NS);
            repairer.step(3 * SlowChangeCheck.REPAIR_DELAY_NS);
        }

        assertNull(admin.durableSubscriptions().find("", NAME));
        assertEquals(List.of(), admin.shards().definitionDifferences());
    }

    /** Shard 0 keeps the definition without a selector. Both shards then get messages. */
    private Session redefineOnlyOnShard1() throws Exception {
        place("topic://prices", 0, 1);
        Session session = connect(uri(0)).createSession();
        session.createSharedDurableConsumer(PRICES, NAME).close();
        try (FrameProxy proxy = new FrameProxy(port(0))) {
            Connection dying = connect(proxy.uri() + "?resumeTimeoutMs=300");
            Session interrupted = dying.createSession();
            AtomicInteger opened = new AtomicInteger();
            // The first consumer only validates the definition.
            proxy.rule((_, template, frame) ->
                    opened.addAndGet(template == OpenConsumerDecoder.TEMPLATE_ID ? 1 : 0) > 1 ? 0 : frame.limit());
            assertThrows(JMSException.class, () -> interrupted.createSharedDurableConsumer(PRICES, NAME, SELECTOR));
            dying.close();
        }
        await(() -> admin.durableSubscriptions().find("", NAME).consumers() == 0, "consumer has ended");
        sendToGroups(session, PRICES, "price");
        assertEquals(1, admin.shards().definitionDifferences().size());
        return session;
    }

    private static void repair(EponaAdmin supervisor) throws JMSException {
        SimulatedAdmins.Repairer repairer = SimulatedAdmins.repairer(supervisor);
        repairer.step(0);
        repairer.step(SlowChangeCheck.REPAIR_DELAY_NS);
    }

    @Test
    void shouldUndoAnInterruptedRedefinitionAndKeepTheConfirmedMessages() throws Exception {
        redefineOnlyOnShard1();
        long confirmed = backlogs().getFirst();

        repair(admin);

        assertEquals(List.of(), admin.shards().definitionDifferences());
        assertEquals("", admin.durableSubscriptions().find("", NAME).selector());
        assertEquals(List.of(confirmed, 0L), backlogs());
    }

    @Test
    void shouldKeepTheMessagesOfARedefinitionFromBeforeTheMapChanged() throws Exception {
        redefineOnlyOnShard1();
        List<Long> before = backlogs();
        place("queue://other", 1);

        repair(admin);

        assertEquals(before, backlogs());
    }

    @Test
    void shouldNotUndoARedefinitionWhoseRepetitionOvertakesTheRepair() throws Exception {
        Session session = redefineOnlyOnShard1();
        long collected = backlogs().get(1);
        try (FrameProxy proxy = new FrameProxy(port(1));
                EponaAdmin supervisor = EponaAdmin.connect(proxy.uri(), Login.OPERATOR.user(), Login.PASSWORD)) {
            await(() -> supervisor.shards().isReachable(0), "supervisor has reached both shards");
            proxy.rule((_, template, frame) -> {
                if (template == CreateSubscriptionDecoder.TEMPLATE_ID) {
                    redefine(session);
                }
                return frame.limit();
            });

            repair(supervisor);
        }

        assertEquals(List.of(), admin.shards().definitionDifferences());
        assertEquals(SELECTOR, admin.durableSubscriptions().find("", NAME).selector());
        assertEquals(List.of(0L, collected), backlogs());
    }

    private static void redefine(Session session) {
        try {
            session.createSharedDurableConsumer(PRICES, NAME, SELECTOR).close();
        } catch (JMSException e) {
            throw new AssertionError(e);
        }
    }

    private void deleteOnlyOnShard0() throws Exception {
        try (FrameProxy proxy = new FrameProxy(port(1))) {
            Session session = connect(proxy.uri() + "?resumeTimeoutMs=300").createSession();
            AtomicBoolean isCut = new AtomicBoolean();
            proxy.rule((_, template, frame) -> {
                isCut.compareAndSet(false, template == UnsubscribeDecoder.TEMPLATE_ID);
                return isCut.get() ? 0 : frame.limit();
            });
            assertThrows(JMSException.class, () -> session.unsubscribe(NAME));
        }
    }

    private static void unsubscribe(Session session) {
        try {
            session.unsubscribe(NAME);
        } catch (JMSException e) {
            throw new AssertionError(e);
        }
    }
}
