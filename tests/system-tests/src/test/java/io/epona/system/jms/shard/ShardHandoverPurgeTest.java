package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.HandoverSteps;
import io.epona.jms.admin.MessagesHandled;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.shard.BacklogReceipt;
import io.epona.protocol.shard.TransferFragment;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A purge finds the messages of a queue wherever its handover has them. The target is the shard with the lower number.
 */
@Extended
class ShardHandoverPurgeTest extends ShardedJmsTest {
    private static final String RULE = "queue://orders";

    @BeforeEach
    void fillShard1() throws JMSException {
        admin.createQueue("orders");
        place(RULE, 1);
        sendToGroups(connect(uri(0)).createSession(), new EponaQueue("orders"), "m");
    }

    private EponaAdmin secondAdmin() throws JMSException {
        return EponaAdmin.connect(uri(0), Login.OPERATOR.user(), Login.PASSWORD);
    }

    /** Runs a task when the first shard is done. */
    private static LongConsumer afterFirstShard(BackgroundCall.Action task) {
        AtomicBoolean hasRun = new AtomicBoolean();
        return _ -> {
            if (!hasRun.getAndSet(true)) {
                assertDoesNotThrow(task::run);
            }
        };
    }

    private MessagesHandled purge(BackgroundCall.Action task) throws JMSException {
        return admin.purge("orders", "", EponaAdmin.NO_LIMIT, afterFirstShard(task));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldPurgeTheTransferInTransit(boolean isStored) throws Exception {
        HandoverSteps.assign(admin, RULE, 0);
        TransferFragment fragment = HandoverSteps.takeMoving(admin, 1, BacklogReceipt.NONE);
        if (isStored) {
            HandoverSteps.put(admin, 0, fragment);
        }
        try (EponaAdmin second = secondAdmin()) {
            BackgroundCall purge = new BackgroundCall(() -> assertEquals(
                    new MessagesHandled(GROUPS, 0), second.purge("orders", "", EponaAdmin.NO_LIMIT, _ -> {})));
            purge.awaitBlockedOrDone();
            // A round trip on the purge's socket, so that shard 1 has its request.
            second.shards().status();

            admin.shards().resume(BOUNDED);

            purge.join();
        }
        assertEquals(List.of(0L, 0L), backlogs());
    }

    @Test
    void shouldPurgeWhatIsHandedOverBetweenTwoShards() throws Exception {
        HandoverSteps.assign(admin, RULE, 0);

        assertEquals(new MessagesHandled(GROUPS, 0), purge(() -> admin.shards().resume(BOUNDED)));

        assertEquals(List.of(0L, 0L), backlogs());
    }

    @Test
    void shouldPurgeWhatAMoveHandsOverThatBeginsMeanwhile() throws Exception {
        assertEquals(new MessagesHandled(GROUPS, 0), purge(() -> place(RULE, 0)));

        assertEquals(List.of(0L, 0L), backlogs());
    }

    @Test
    void shouldMoveMessagesToAQueueOfAnotherShardAfterTheirHandover() throws Exception {
        place("queue://parked", 1);
        admin.createQueue("parked");

        assertEquals(
                new MessagesHandled(GROUPS, 0),
                admin.move("orders", "parked", "", EponaAdmin.NO_LIMIT, afterFirstShard(() -> place(RULE, 0))));

        assertEquals(GROUPS, admin.queue("parked").messages());
        assertEquals(List.of(0L, (long) GROUPS), backlogs());
    }

    @Test
    void shouldCountARescheduledMessageOnceIfTheMapChangesMeanwhile() throws Exception {
        Session session = connect(uri(0)).createSession();
        MessageProducer producer = session.createProducer(new EponaQueue("orders"));
        producer.setDeliveryDelay(TimeUnit.HOURS.toMillis(1));
        producer.send(session.createMessage());
        LongConsumer progress = afterFirstShard(() -> place("queue://other", 1));

        MessagesHandled handled = admin.delayed("orders")
                .reschedule("", Instant.parse("2200-01-01T00:00:00Z"), EponaAdmin.NO_LIMIT, progress);

        assertEquals(new MessagesHandled(1, 0), handled);
    }

    @Test
    void shouldReportATransferThatNobodyCarriesAsInFlight() throws Exception {
        HandoverSteps.assign(admin, RULE, 0);
        HandoverSteps.takeMoving(admin, 1, BacklogReceipt.NONE);

        assertEquals(new MessagesHandled(0, GROUPS), purge(() -> {}));
    }
}
