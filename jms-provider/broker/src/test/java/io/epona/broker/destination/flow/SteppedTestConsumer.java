package io.epona.broker.destination.flow;

import io.epona.broker.SingleThreadedCore;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.ConsumerCreditEncoder;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import java.io.IOException;

/** A consumer on the wire that receives and acknowledges only when the test says so. */
final class SteppedTestConsumer {
    private final SingleThreadedCore.Socket socket;
    private long deliveredCount;
    private long acknowledgedCount;
    private long lastSequence;

    private SteppedTestConsumer(SingleThreadedCore core, String clientId) throws IOException {
        socket = core.connect(clientId);
    }

    static SteppedTestConsumer ofQueue(SingleThreadedCore core, String queue) throws IOException {
        SteppedTestConsumer consumer = new SteppedTestConsumer(core, "");
        consumer.socket.client().openQueueConsumer(1, 1, queue);
        consumer.socket.take();
        return consumer;
    }

    static SteppedTestConsumer ofTopic(SingleThreadedCore core, String topic, String selector) throws IOException {
        SteppedTestConsumer consumer = new SteppedTestConsumer(core, "");
        consumer.socket.client().openSubscriber(1, 1, topic, selector);
        consumer.socket.take();
        return consumer;
    }

    static SteppedTestConsumer ofDurableSubscription(SingleThreadedCore core, String topic) throws IOException {
        SteppedTestConsumer consumer = new SteppedTestConsumer(core, "durable");
        consumer.socket.client().openDurableConsumer(1, 1, topic, "all", "");
        consumer.socket.take();
        return consumer;
    }

    /** Receives and acknowledges up to this many messages, and returns how many there were. */
    long consume(int count) throws IOException {
        return consume(count, Integer.MAX_VALUE, false);
    }

    /** @param hasWaited whether to report that the application has had to wait for messages */
    long consume(int count, int bytes, boolean hasWaited) throws IOException {
        read();
        if (deliveredCount - acknowledgedCount < count) {
            NioBuffer frame = NioBuffer.allocate(Protocol.HEADER_LENGTH + ConsumerCreditEncoder.BLOCK_LENGTH);
            new ConsumerCreditEncoder()
                    .wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
                    .consumer(1)
                    .messages(count)
                    .bytes(bytes)
                    .waited((short) (hasWaited ? 1 : 0))
                    .overdraft(0);
            socket.send(frame);
            read();
        }
        long consumed = Math.min(count, deliveredCount - acknowledgedCount);
        if (consumed > 0) {
            socket.client().acknowledge(1, ++lastSequence, 1, acknowledgedCount + 1, acknowledgedCount + consumed);
            acknowledgedCount += consumed;
            read();
        }
        return consumed;
    }

    private void read() {
        MessageHeaderDecoder header = new MessageHeaderDecoder();
        for (NioBuffer frame : socket.take()) {
            deliveredCount += header.wrap(frame, 0).templateId() == DeliveryDecoder.TEMPLATE_ID ? 1 : 0;
        }
    }
}
