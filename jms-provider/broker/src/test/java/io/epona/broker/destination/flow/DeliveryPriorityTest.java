package io.epona.broker.destination.flow;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.SingleThreadedCore;
import io.epona.broker.WireClient;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.ConsumerCreditEncoder;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.ProducerCreditDecoder;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A producer uses all its credit in every round trip, in which a consumer gets only its prefetch. */
class DeliveryPriorityTest {
    private static final int WINDOW = 2 * 1024 * 1024;
    private static final int ROUNDS = 12;
    private static final byte[] MESSAGE = WireClient.message("q", "x".repeat(1000));
    private static final int WINDOW_MESSAGES = WINDOW / MESSAGE.length;

    private SingleThreadedCore core;
    private SingleThreadedCore.Socket producer;
    private SingleThreadedCore.Socket consumer;
    private long credit = WINDOW;
    private long sentCount;
    private long deliveredCount;

    @BeforeEach
    void connect() throws Exception {
        core = new SingleThreadedCore();
        producer = core.connect("");
        consumer = core.connect("");
        consumer.client().openQueueConsumer(1, 1, "q");
        consumer.take();
    }

    @Test
    void shouldShrinkTheBacklogOfAConsumerThatWaitsForMessages() throws Exception {
        run(ROUNDS, 500, true);
        long backlog = sentCount - deliveredCount;
        long sentBefore = sentCount;

        run(ROUNDS / 2, 500, true);

        assertTrue(backlog < 2 * WINDOW_MESSAGES, "backlog=" + backlog);
        assertTrue(sentCount - deliveredCount <= Math.max(backlog, WINDOW_MESSAGES), "sent=" + sentCount);
        assertTrue(sentCount > sentBefore, "the producer is not stopped");
    }

    @Test
    void shouldLetABacklogBuildBehindASlowConsumer() throws Exception {
        run(ROUNDS, 500, false);

        assertUnthrottled();
    }

    @Test
    void shouldLetABacklogBuildBehindASmallPrefetch() throws Exception {
        run(ROUNDS, 5, true);

        assertUnthrottled();
    }

    @Test
    void shouldReleaseTheProducerWhenTheConsumerStops() throws Exception {
        run(3, 200, true);
        run(1, 0, false);
        assertTrue(credit <= 0, "credit=" + credit);

        core.pass(50);
        collect();

        assertTrue(credit > 0, "credit=" + credit);
    }

    @Test
    void shouldShrinkTheWindowUnderOverloadAndThenDoubleIt() throws Exception {
        run(3, 200, true);
        core.pass(50);
        collect();
        assertTrue(credit <= WINDOW / 8, "credit=" + credit);

        for (int doubling = 1; doubling <= 3; doubling++) {
            core.pass(500);
            run(1, 0, false);
            assertTrue(credit <= WINDOW / 8 << doubling, "credit=" + credit);
        }

        assertTrue(credit > WINDOW / 2, "credit=" + credit);
    }

    private void assertUnthrottled() {
        // Credit returns in quarters of the window, of which the last may be incomplete.
        assertTrue(sentCount > ROUNDS * WINDOW_MESSAGES * 3 / 4, "sent=" + sentCount);
    }

    private void run(int rounds, int prefetch, boolean hasWaited) throws IOException {
        for (int round = 0; round < rounds; round++) {
            for (; credit > 0; credit -= MESSAGE.length) {
                producer.client().send(1, 0, false, MESSAGE);
                sentCount++;
            }
            NioBuffer frame = NioBuffer.allocate(Protocol.HEADER_LENGTH + ConsumerCreditEncoder.BLOCK_LENGTH);
            new ConsumerCreditEncoder()
                    .wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
                    .consumer(1)
                    .messages(prefetch)
                    .bytes((long) prefetch * MESSAGE.length)
                    .waited((short) (hasWaited ? 1 : 0))
                    .overdraft(0);
            consumer.send(frame);
            collect();
            core.pass(1);
        }
    }

    private void collect() {
        MessageHeaderDecoder header = new MessageHeaderDecoder();
        for (NioBuffer frame : consumer.take()) {
            deliveredCount += header.wrap(frame, 0).templateId() == DeliveryDecoder.TEMPLATE_ID ? 1 : 0;
        }
        for (NioBuffer frame : producer.take()) {
            if (header.wrap(frame, 0).templateId() == ProducerCreditDecoder.TEMPLATE_ID) {
                credit += new ProducerCreditDecoder()
                        .wrapAndApplyHeader(frame, 0, header)
                        .bytes();
            }
        }
    }
}
