package io.epona.jms.message;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.epona.buffer.NioBuffer;
import io.epona.jms.destination.EponaDestination;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTopic;
import io.epona.testing.Seeds;
import jakarta.jms.JMSException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** An encoder and a decoder reuse what a message has in common with the last. */
class ConsecutiveMessagesTest {
    private static final String[] TEXTS = {null, "", "a", "b", "ab", "\uD800", "é".repeat(200)};
    private static final EponaDestination[] DESTINATIONS = {
        null, new EponaQueue("a"), new EponaTopic("a"), new EponaQueue("b"), new EponaQueue("ab")
    };

    private static final EponaQueue ORDERS = new EponaQueue("orders");
    private static final String[] NAMES = {"JMSXGroupID", "region", "customer", "amount", "traceId"};
    private static final byte[] BODY = new byte[100];

    private final JmsMessageEncoder encoder = new JmsMessageEncoder();
    private final JmsMessageDecoder decoder = new JmsMessageDecoder();
    private final MessageIdGenerator ids = new MessageIdGenerator(Long.MAX_VALUE);
    private final NioBuffer buffer = NioBuffer.growable(1024);

    private static <T> T any(Random random, T[] choices) {
        return choices[random.nextInt(choices.length)];
    }

    private EponaMessage randomMessage(Random random) throws JMSException {
        EponaTextMessage message = new EponaTextMessage();
        message.setText(any(random, TEXTS));
        message.setJMSDestination(any(random, DESTINATIONS));
        message.setJMSReplyTo(any(random, DESTINATIONS));
        message.setJMSType(any(random, TEXTS));
        message.setJMSCorrelationID(any(random, TEXTS));
        if (random.nextBoolean()) {
            ids.assignTo(message);
        }
        Map<String, Object> expected = new LinkedHashMap<>();
        int count = random.nextInt(random.nextInt(8) == 0 ? 80 : 5);
        for (int i = 0; i < count; i++) {
            String name = "p" + random.nextInt(1 + i);
            Object value = random.nextBoolean() ? any(random, TEXTS) : Integer.valueOf(random.nextInt());
            message.setObjectProperty(name, value);
            expected.put(name, value);
        }
        assertEquals(List.copyOf(expected.keySet()), Collections.list(message.getPropertyNames()));
        for (Map.Entry<String, Object> property : expected.entrySet()) {
            assertEquals(property.getValue(), message.getObjectProperty(property.getKey()));
        }
        return message;
    }

    private byte[] encode(EponaMessage message) throws JMSException {
        int length = encoder.encode(message, buffer, 0);
        return Arrays.copyOf(buffer.byteArray(), length);
    }

    @Test
    void shouldCodeAMessageAlikeWhateverCameBeforeAndWhoeverReadsIt() throws Exception {
        long seed = Seeds.any();
        Random random = new Random(seed);
        List<Callable<Void>> reads = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            String origin = "seed=" + seed + " index=" + i;
            EponaMessage sent = randomMessage(random);
            byte[] expected = MessageRoundTrip.encoded(sent);
            assertArrayEquals(expected, encode(sent), origin);
            // The next message overwrites the buffer before anything of this one is read.
            buffer.checkLimit(expected.length + 1);
            EponaMessage received = decoder.decode(buffer.byteArray(), 0, expected.length, 1);
            String id = sent.getJMSMessageID();
            reads.add(() -> {
                assertEquals(id, received.getJMSMessageID(), origin);
                assertArrayEquals(expected, MessageRoundTrip.encoded(received), origin);
                return null;
            });
        }
        ExecutorService readers = Executors.newFixedThreadPool(2);
        try {
            for (Future<Void> read : readers.invokeAll(reads)) {
                read.get();
            }
        } finally {
            readers.shutdownNow();
            assertTrue(readers.awaitTermination(1, TimeUnit.MINUTES));
        }
    }

    private byte[] send(int propertyCount, String value) throws JMSException {
        EponaBytesMessage message = new EponaBytesMessage();
        message.writeBytes(BODY);
        message.setJMSDestination(ORDERS);
        message.setJMSType("order");
        for (int i = 0; i < propertyCount; i++) {
            message.setStringProperty(NAMES[i], value);
        }
        ids.assignTo(message);
        return encode(message);
    }

    private EponaMessage receive(byte[] encoded) throws JMSException {
        return decoder.decode(encoded, 0, encoded.length, 1);
    }

    @Test
    void shouldShareNamesBetweenMessagesWhoseValuesDiffer() throws JMSException {
        EponaMessage first = receive(send(NAMES.length, "one"));
        EponaMessage second = receive(send(NAMES.length, "other"));

        assertSame(first.getJMSDestination(), second.getJMSDestination());
        assertSame(first.getJMSType(), second.getJMSType());
        for (int i = 0; i < NAMES.length; i++) {
            assertSame(
                    Collections.list(first.getPropertyNames()).get(i),
                    Collections.list(second.getPropertyNames()).get(i));
        }
        assertEquals(List.of("one", "other"), List.of(first.groupId(), second.groupId()));
    }

    /** The least of several rounds, since the first ones also load classes. */
    private long allocatedByRoundTrip(int propertyCount) throws JMSException {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int round = 0; round < 20; round++) {
            String value = "value-" + round;
            long before = threads.getCurrentThreadAllocatedBytes();
            receive(send(propertyCount, value)).groupId();
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
        }
        return least;
    }

    /** The bounds hold without the JIT compiler, which only removes allocations. */
    @Test
    void shouldAllocateLittleForASmallMessage() throws JMSException {
        long plain = allocatedByRoundTrip(0);
        long withProperties = allocatedByRoundTrip(NAMES.length);

        assertTrue(plain <= 720, "allocated=" + plain);
        assertTrue(withProperties <= 1800, "allocated=" + withProperties);
    }
}
