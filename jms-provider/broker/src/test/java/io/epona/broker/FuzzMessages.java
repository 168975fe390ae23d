package io.epona.broker;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.MessageEncoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.ValueKind;
import io.epona.protocol.wire.ValuesEncoder;
import org.agrona.concurrent.SystemEpochClock;

/** Encodes random messages, most of them slightly invalid. */
final class FuzzMessages {
    private static final int SOON_MS = 40;

    private final FuzzValues values;
    private final NioBuffer buffer = NioBuffer.growable(1024);

    FuzzMessages(FuzzValues values) {
        this.values = values;
    }

    byte[] next() {
        boolean isQueue = values.random().nextInt(3) != 0;
        MessageEncoder message = new MessageEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        long nowMs = SystemEpochClock.INSTANCE.time();
        message.priority((short) values.near(values.random().nextInt(10)))
                .bodyKind(BodyKind.BYTES)
                .destinationKind(isQueue ? DestinationKind.QUEUE : DestinationKind.TOPIC)
                .replyToKind(DestinationKind.NONE)
                .timestampMs(nowMs)
                .expirationMs(
                        values.oneIn(10) ? values.near(nowMs + values.random().nextInt(SOON_MS)) : 0)
                .deliveryTimeMs(values.near(nowMs + values.random().nextInt(SOON_MS)));
        message.flags()
                .clear()
                .persistent(!values.oneIn(4))
                .hasBody(true)
                .delayed(values.oneIn(10))
                .asksForMemory(values.oneIn(20))
                .asksForFsync(values.oneIn(20));
        byte[] properties = values.oneIn(8) ? values.bytes(60) : properties();
        byte[] body = new byte[values.length()];
        message.destination(isQueue ? queue() : values.name("topic.", 3))
                .messageId("")
                .correlationId("")
                .jmsType(values.oneIn(4) ? "odd" : "")
                .replyTo("")
                .putProperties(properties, 0, properties.length)
                .putBody(body, 0, body.length);
        byte[] bytes = new byte[Protocol.HEADER_LENGTH + message.encodedLength()];
        buffer.getBytes(0, bytes);
        if (values.oneIn(50)) {
            spoil(bytes);
        }
        return bytes;
    }

    String queue() {
        return values.oneIn(10) ? values.name(Protocol.TEMPORARY_PREFIX, 3) : values.name("queue", 4);
    }

    private byte[] properties() {
        NioBuffer content = NioBuffer.growable(128);
        ValuesEncoder encoder = new ValuesEncoder().wrapAndApplyHeader(content, 0, new MessageHeaderEncoder());
        ValuesEncoder.EntriesEncoder entries = encoder.entriesCount(1);
        entries.next().kind(ValueKind.INT).bits(values.number(3)).name("colour").putContent(new byte[0], 0, 0);
        byte[] bytes = new byte[Protocol.HEADER_LENGTH + encoder.encodedLength()];
        content.getBytes(0, bytes);
        return bytes;
    }

    /** Overwrites some of the bytes with an unusual length or arbitrary data. */
    void spoil(byte[] bytes) {
        NioBuffer view = new NioBuffer();
        view.wrap(bytes);
        for (int left = 1 + values.random().nextInt(2); left > 0; left--) {
            int at = values.random().nextInt(Math.min(bytes.length - Integer.BYTES, 120));
            switch (values.random().nextInt(3)) {
                case 0 -> view.putByte(at, (byte) values.extreme());
                case 1 -> view.putShort(at, (short) values.extreme());
                default -> view.putInt(at, (int) values.extreme());
            }
        }
    }
}
