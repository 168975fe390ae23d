package io.epona.system.jms.integrity;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.protocol.MessageBatch;
import io.epona.protocol.Protocol;
import io.epona.protocol.loop.FrameBufferPool;
import io.epona.system.proxy.SlowLink;
import io.epona.testing.Seeds;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A send keeps a long body instead of a copy, and the broker reuses its buffers. Neither may show. */
class ReusedBodyTest {
    private static final long TIMEOUT_MS = 30_000;
    private static final int[] LENGTHS = {
        2 * Protocol.LARGE_FRAME_LENGTH,
        Protocol.LARGE_FRAME_LENGTH - 1000,
        FrameBufferPool.MAX_LENGTH,
        MessageBatch.MAX_LENGTH + 1,
        MessageBatch.MAX_LENGTH
    };

    private final Random random = new Random(Seeds.any());

    @ParameterizedTest
    @ValueSource(strings = {"", "?compression=lz4"})
    void shouldResendWhatWasSentAlthoughTheApplicationChangesIt(String options, @TempDir Path directory)
            throws Exception {
        try (EponaBroker broker =
                        EponaBroker.builder().dataDirectory(directory).port(0).start();
                SlowLink link = new SlowLink(broker.port(), SlowLink.UNLIMITED);
                JMSContext context = new EponaConnectionFactory("epona://127.0.0.1:" + link.port() + options)
                        .createContext(JMSContext.SESSION_TRANSACTED)) {
            Queue queue = context.createQueue("q");
            BytesMessage message = context.createBytesMessage();
            List<byte[]> sent = new ArrayList<>();
            for (int length : LENGTHS) {
                sent.addAll(sendAndChange(context, queue, message, length));
            }

            link.dropSockets();
            context.commit();

            JMSConsumer consumer = context.createConsumer(queue);
            for (byte[] body : sent) {
                assertArrayEquals(body, consumer.receiveBody(byte[].class, TIMEOUT_MS));
            }
            assertNull(consumer.receiveNoWait());
        }
    }

    /** Sends the message three times, each with more bytes in the same array, and returns the bodies. */
    private List<byte[]> sendAndChange(JMSContext context, Queue queue, BytesMessage message, int length)
            throws JMSException {
        byte[] body = new byte[length + 2];
        for (int i = 0; i < body.length; i += 16) {
            body[i] = (byte) random.nextInt();
        }
        List<byte[]> sent = List.of(Arrays.copyOf(body, length), Arrays.copyOf(body, length + 1), body.clone());
        message.writeBytes(body, 0, length);
        context.createProducer().send(queue, message);
        for (int i = length; i < body.length; i++) {
            message.writeByte(body[i]);
            context.createProducer().send(queue, message);
        }
        Arrays.fill(body, (byte) 1);
        Arrays.fill(message.getBody(byte[].class), (byte) 2);
        message.clearBody();
        return sent;
    }
}
