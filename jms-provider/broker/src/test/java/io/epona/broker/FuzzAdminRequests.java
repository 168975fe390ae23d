package io.epona.broker;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.CreateDestinationEncoder;
import io.epona.protocol.wire.DeleteDestinationEncoder;
import io.epona.protocol.wire.DeleteSubscriptionEncoder;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.ListDestinationsEncoder;
import io.epona.protocol.wire.ListSubscriptionsEncoder;
import io.epona.protocol.wire.LocateMessageEncoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.MoveMessagesEncoder;
import io.epona.protocol.wire.PurgeMessagesEncoder;
import io.epona.protocol.wire.PurgeSubscriptionEncoder;
import io.epona.protocol.wire.ReplayMessagesEncoder;
import io.epona.protocol.wire.SeekSubscriptionEncoder;
import io.epona.protocol.wire.SetPropertiesEncoder;

/** Encodes random administrative requests for the destinations that fuzzing clients use. */
final class FuzzAdminRequests {
    private static final String[] KEYS = {
        "maxDeliveries", "redeliveryDelayMs", "redeliveryBackoff", "deadLetterQueue", "expiryQueue", "nonsense"
    };
    private static final int KINDS = 15;

    private final FuzzValues values;
    private final FuzzMessages messages;
    private final NioBuffer buffer = NioBuffer.growable(1024);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    FuzzAdminRequests(FuzzValues values, FuzzMessages messages) {
        this.values = values;
        this.messages = messages;
    }

    byte[] next(long lastMessage) {
        byte[] frame = new byte[Protocol.HEADER_LENGTH + encode(lastMessage)];
        buffer.getBytes(0, frame);
        return frame;
    }

    private int encode(long lastMessage) {
        return switch (values.random().nextInt(KINDS)) {
            case 0 ->
                new ListDestinationsEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .request(values.number(9))
                        .kind(kind())
                        .afterKind(kind())
                        .maxRows((int) values.number(100))
                        .afterName(values.oneIn(2) ? "" : messages.queue())
                        .pattern(values.oneIn(2) ? "*" : messages.queue())
                        .encodedLength();
            case 1 ->
                new ListSubscriptionsEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .request(values.number(9))
                        .maxRows((int) values.number(100))
                        .topic(topic())
                        .afterClientId("")
                        .afterName(values.name("subscription", 3))
                        .encodedLength();
            case 2 ->
                new CreateDestinationEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .request(values.number(9))
                        .kind(kind())
                        .name(messages.queue())
                        .encodedLength();
            case 3 ->
                new DeleteDestinationEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .request(values.number(9))
                        .kind(kind())
                        .force((short) values.random().nextInt(2))
                        .name(values.oneIn(2) ? messages.queue() : topic())
                        .encodedLength();
            case 4, 5 -> purge(lastMessage);
            case 6, 7 -> move(lastMessage);
            case 8 -> replay(lastMessage);
            case 9 -> locate(lastMessage);
            case 10 -> seek(lastMessage);
            case 11 -> purgeSubscription(lastMessage);
            case 12 -> deleteSubscription();
            default -> setProperties();
        };
    }

    private DestinationKind kind() {
        return values.oneIn(3) ? DestinationKind.TOPIC : DestinationKind.QUEUE;
    }

    private String topic() {
        return values.name("topic.", 3);
    }

    private int purge(long lastMessage) {
        return new PurgeMessagesEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .request(values.number(9))
                .maxMessages((int) values.number(5))
                .priority((short) values.near(9))
                .lastMessage(values.oneIn(2) ? 0 : values.near(lastMessage))
                .afterMessage(values.oneIn(2) ? 0 : values.near(lastMessage))
                .force((short) values.random().nextInt(2))
                .queue(messages.queue())
                .selector(values.oneIn(2) ? "" : "colour = 1")
                .encodedLength();
    }

    private int purgeSubscription(long lastMessage) {
        return new PurgeSubscriptionEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .request(values.number(9))
                .maxMessages((int) values.number(5))
                .priority((short) values.near(9))
                .all((short) values.random().nextInt(2))
                .lastMessage(values.oneIn(2) ? 0 : values.near(lastMessage))
                .afterMessage(values.oneIn(2) ? 0 : values.near(lastMessage))
                .clientId("")
                .subscription(values.name("subscription", 3))
                .selector(values.oneIn(2) ? "" : "colour = 1")
                .encodedLength();
    }

    private int deleteSubscription() {
        return new DeleteSubscriptionEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .request(values.number(9))
                .force((short) values.random().nextInt(2))
                .clientId("")
                .subscription(values.name("subscription", 3))
                .encodedLength();
    }

    private int move(long lastMessage) {
        return new MoveMessagesEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .request(values.number(9))
                .targetShard(MoveMessagesEncoder.targetShardNullValue())
                .maxMessages((int) values.number(50))
                .priority((short) values.near(9))
                .lastMessage(values.oneIn(2) ? 0 : values.near(lastMessage))
                .afterMessage(values.oneIn(2) ? 0 : values.near(lastMessage))
                .queue(messages.queue())
                .selector(values.oneIn(2) ? "" : "colour = 1")
                .target(messages.queue())
                .clientId("")
                .subscription(values.oneIn(8) ? "durable" : "")
                .encodedLength();
    }

    private int replay(long lastMessage) {
        return new ReplayMessagesEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .request(values.number(9))
                .kind(kind())
                .replay(values.oneIn(2) ? 0 : values.near(lastMessage))
                .afterMessage(values.oneIn(2) ? 0 : values.near(lastMessage))
                .fromMs(values.near(lastMessage / 1_000))
                .toMs(values.oneIn(2) ? 0 : values.near(lastMessage / 1_000))
                .forget((short) (values.oneIn(4) ? 1 : 0))
                .source(values.oneIn(2) ? messages.queue() : topic())
                .selector(values.oneIn(2) ? "" : "colour = 1")
                .target(messages.queue())
                .name(values.oneIn(2) ? "" : values.name("replay", 2))
                .encodedLength();
    }

    private int locate(long lastMessage) {
        return new LocateMessageEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .request(values.number(9))
                .kind(kind())
                .afterMessage(values.oneIn(2) ? 0 : values.near(lastMessage))
                .destination(values.oneIn(3) ? "" : topic())
                .messageId("ID:" + values.number(9))
                .encodedLength();
    }

    private int seek(long lastMessage) {
        return new SeekSubscriptionEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .request(values.number(9))
                .from(values.oneIn(2) ? -values.number(1_000_000) : values.near(lastMessage))
                .clientId("")
                .subscription(values.name("subscription", 3))
                .encodedLength();
    }

    private int setProperties() {
        SetPropertiesEncoder frame = new SetPropertiesEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .unchangedSinceMs(0)
                .request(values.number(9))
                .kind(kind())
                .create((short) values.random().nextInt(2));
        int count = values.random().nextInt(3);
        SetPropertiesEncoder.ChangesEncoder changes = frame.changesCount(count);
        for (int i = 0; i < count; i++) {
            String key = KEYS[values.random().nextInt(KEYS.length)];
            changes.next()
                    .takenBack((short) (values.oneIn(4) ? 1 : 0))
                    .key(key)
                    .value(key.endsWith("Queue") ? messages.queue() : Long.toString(values.number(3)));
        }
        return frame.name(values.oneIn(2) ? messages.queue() : topic()).encodedLength();
    }
}
