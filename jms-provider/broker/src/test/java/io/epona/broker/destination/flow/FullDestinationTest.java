package io.epona.broker.destination.flow;

import static io.epona.broker.destination.flow.CreditedTestProducer.SEND_TIMEOUT_MS;
import static io.epona.broker.destination.flow.CreditedTestProducer.WINDOW;
import static io.epona.broker.destination.flow.CreditedTestProducer.toQueue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.SingleThreadedCore;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationLimits.AtLimit;
import io.epona.broker.settings.DestinationSettings;
import io.epona.protocol.ErrorCode;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a full destination affects a session's credit, its blocked sends and its other destinations. */
class FullDestinationTest {
    private static final int LIMIT = 10;
    private static final int ALL = Integer.MAX_VALUE;
    private static final int BODY = 10_000;
    private static final byte[] BLOCK = toQueue("block", BODY);
    private static final byte[] REFUSE = toQueue("refuse.1", BODY);
    private static final byte[] OTHER = toQueue("other", BODY);

    private SingleThreadedCore core;
    private CreditedTestProducer producer;

    @BeforeEach
    void connect() throws Exception {
        long maxBytes = (long) LIMIT * toQueue("bytes", BODY).length;
        core = new SingleThreadedCore(DestinationSettings.DEFAULT
                .with("block", DeliveryPolicy.DEFAULT, new DestinationLimits(LIMIT, 0, 0, AtLimit.BLOCK))
                .with("bytes", DeliveryPolicy.DEFAULT, new DestinationLimits(0, maxBytes, 0, AtLimit.BLOCK))
                .with("refuse.*", DeliveryPolicy.DEFAULT, new DestinationLimits(LIMIT, 0, 0, AtLimit.REFUSE)));
        producer = new CreditedTestProducer(core, 1);
    }

    @Test
    void shouldRejectAtOnceAfterAnOverrunAndAcceptSendsToOtherQueues() throws Exception {
        producer.sendConfirmed(REFUSE, LIMIT);
        producer.sendUnconfirmed(REFUSE, ALL);

        assertEquals(1, producer.sendConfirmed(REFUSE, 1));
        assertEquals(List.of(ErrorCode.RESOURCES_EXHAUSTED.number()), producer.rejectionCodes());
        assertEquals(1, producer.sendConfirmed(OTHER, 1));
        assertTrue(producer.isAllConfirmed());
    }

    @Test
    void shouldReturnTheCreditOfOverrunsOfSeveralDestinations() throws Exception {
        for (String queue : List.of("refuse.1", "block", "refuse.2")) {
            producer.sendUnconfirmed(toQueue(queue, BODY), LIMIT);
            producer.sendUnconfirmed(toQueue(queue, (int) (2 * WINDOW)), 1);

            assertEquals(WINDOW, producer.credit(), queue);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"block", "refuse.1"})
    void shouldPaceAClientThatIgnoresTheWarning(String queue) throws Exception {
        byte[] message = toQueue(queue, BODY);
        long sent = 0;
        for (int i = 0; i < 10; i++) {
            sent += producer.sendUnconfirmed(message, ALL);
        }
        assertTrue(sent <= LIMIT + 2 * (WINDOW / message.length + 1), "sent=" + sent);

        SteppedTestConsumer consumer = SteppedTestConsumer.ofQueue(core, queue);
        for (int i = 0; i < 10; i++) {
            consumer.consume(2);
            assertEquals(1, producer.sendUnconfirmed(message, ALL), "round=" + i);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"block", "bytes"})
    void shouldWorkOffAnOverrunWithoutStoppingTheProducer(String queue) throws Exception {
        byte[] message = toQueue(queue, BODY);
        SteppedTestConsumer consumer = SteppedTestConsumer.ofQueue(core, queue);
        int overrun = 50;
        producer.sendUnconfirmed(message, LIMIT + overrun);

        for (int i = 0; i <= overrun; i++) {
            producer.sendConfirmed(message, 1);
            consumer.consume(i == 0 ? 0 : 1);
            assertFalse(producer.isAllConfirmed(), "round=" + i);
            consumer.consume(1);
            assertTrue(producer.isAllConfirmed(), "round=" + i);
        }

        assertEquals(LIMIT, consumer.consume(1_000));
    }

    @Test
    void shouldNotRelaxARefusingLimitAfterAnOverrun() throws Exception {
        producer.sendUnconfirmed(REFUSE, 2 * LIMIT);
        SteppedTestConsumer.ofQueue(core, "refuse.1").consume(LIMIT);

        producer.sendConfirmed(REFUSE, 1);

        assertEquals(List.of(ErrorCode.RESOURCES_EXHAUSTED.number()), producer.rejectionCodes());
    }

    @Test
    void shouldKeepAPipelineMovingBehindASlowConsumer() throws Exception {
        SteppedTestConsumer consumer = SteppedTestConsumer.ofQueue(core, "block");
        producer.sendConfirmed(BLOCK, LIMIT);
        producer.sendConfirmed(BLOCK, ALL);
        consumer.consume(1);
        producer.sendConfirmed(BLOCK, ALL);

        for (int i = 0; i < 20; i++) {
            core.pass(SEND_TIMEOUT_MS / 2);
            consumer.consume(1);
            assertEquals(1, producer.sendConfirmed(BLOCK, ALL), "round=" + i);
        }

        assertEquals(List.of(), producer.rejectionCodes());
    }

    @Test
    void shouldRejectAWholePipelineOneTimeoutAfterTheConsumerStops() throws Exception {
        SteppedTestConsumer consumer = SteppedTestConsumer.ofQueue(core, "block");
        producer.sendConfirmed(BLOCK, LIMIT + 4);
        core.pass(SEND_TIMEOUT_MS / 2);
        consumer.consume(1);

        core.pass(SEND_TIMEOUT_MS - 10);
        assertEquals(List.of(), producer.rejectionCodes());
        core.pass(10);

        assertEquals(Collections.nCopies(3, ErrorCode.SEND_TIMED_OUT.number()), producer.rejectionCodes());
    }

    @Test
    void shouldKeepTheOrderOfASessionButNotBlockAnother() throws Exception {
        producer.sendConfirmed(BLOCK, LIMIT + 1);
        producer.sendConfirmed(OTHER, 1);
        CreditedTestProducer bystander = new CreditedTestProducer(core, 2);
        bystander.sendConfirmed(OTHER, 1);

        assertTrue(bystander.isAllConfirmed());
        assertFalse(producer.isAllConfirmed());
        SteppedTestConsumer.ofQueue(core, "block").consume(1);
        assertTrue(producer.isAllConfirmed());
    }
}
