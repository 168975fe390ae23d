package io.epona.broker.storage.effect;

import io.epona.broker.effects.DestinationCreatedEncoder;
import io.epona.broker.effects.DestinationDeletedEncoder;
import io.epona.broker.effects.Kind;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.effects.PropertiesSetEncoder;
import io.epona.broker.effects.SubscriptionCreatedEncoder;
import io.epona.broker.effects.SubscriptionDeletedEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.agrona.MutableDirectBuffer;

/** Encodes the effects on destinations and durable subscriptions; the {@link JournalEffectWriter} commits them. */
final class DestinationRecordEncoder {
    private static final int HEADER = MessageHeaderEncoder.ENCODED_LENGTH;

    private final VersionCheckingEffectSink sink;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final DestinationCreatedEncoder destinationCreated = new DestinationCreatedEncoder();
    private final SubscriptionCreatedEncoder subscriptionCreated = new SubscriptionCreatedEncoder();
    private final SubscriptionDeletedEncoder subscriptionDeleted = new SubscriptionDeletedEncoder();

    DestinationRecordEncoder(VersionCheckingEffectSink sink) {
        this.sink = sink;
    }

    void created(int destination, boolean isQueue, String name, DestinationOrigin origin, String creator) {
        byte[] encodedCreator = creator.getBytes(StandardCharsets.UTF_8);
        byte[] encodedName = name.getBytes(StandardCharsets.UTF_8);
        int length = HEADER
                + DestinationCreatedEncoder.BLOCK_LENGTH
                + DestinationCreatedEncoder.nameHeaderLength()
                + encodedName.length
                + DestinationCreatedEncoder.creatorHeaderLength()
                + encodedCreator.length;
        MutableDirectBuffer buffer = sink.claim(EffectType.DESTINATION_CREATED, length);
        destinationCreated
                .wrapAndApplyHeader(buffer, sink.claimOffset(), header)
                .destination(destination)
                .kind(isQueue ? Kind.QUEUE : Kind.TOPIC)
                .origin(origin.code)
                .putName(encodedName, 0, encodedName.length)
                .putCreator(encodedCreator, 0, encodedCreator.length);
    }

    void deleted(int destination) {
        MutableDirectBuffer buffer =
                sink.claim(EffectType.DESTINATION_DELETED, HEADER + DestinationDeletedEncoder.BLOCK_LENGTH);
        new DestinationDeletedEncoder()
                .wrapAndApplyHeader(buffer, sink.claimOffset(), header)
                .destination(destination);
    }

    void subscriptionCreated(SubscriptionFields fields, String creator) {
        byte[] encodedCreator = creator.getBytes(StandardCharsets.UTF_8);
        byte[] encodedClientId = fields.clientId().getBytes(StandardCharsets.UTF_8);
        byte[] encodedName = fields.name().getBytes(StandardCharsets.UTF_8);
        byte[] encodedSelector = fields.selector().getBytes(StandardCharsets.UTF_8);
        int length = HEADER
                + SubscriptionCreatedEncoder.BLOCK_LENGTH
                + SubscriptionCreatedEncoder.clientIdHeaderLength()
                + encodedClientId.length
                + SubscriptionCreatedEncoder.nameHeaderLength()
                + encodedName.length
                + SubscriptionCreatedEncoder.selectorHeaderLength()
                + encodedSelector.length
                + SubscriptionCreatedEncoder.creatorHeaderLength()
                + encodedCreator.length;
        MutableDirectBuffer buffer = sink.claim(EffectType.SUBSCRIPTION_CREATED, length);
        subscriptionCreated
                .wrapAndApplyHeader(buffer, sink.claimOffset(), header)
                .queue(fields.queue())
                .topic(fields.topic())
                .shared((short) (fields.isShared() ? 1 : 0))
                .noLocal((short) (fields.isNoLocal() ? 1 : 0))
                .putClientId(encodedClientId, 0, encodedClientId.length)
                .putName(encodedName, 0, encodedName.length)
                .putSelector(encodedSelector, 0, encodedSelector.length)
                .putCreator(encodedCreator, 0, encodedCreator.length);
    }

    void subscriptionDeleted(int queue) {
        MutableDirectBuffer buffer =
                sink.claim(EffectType.SUBSCRIPTION_DELETED, HEADER + SubscriptionDeletedEncoder.BLOCK_LENGTH);
        subscriptionDeleted
                .wrapAndApplyHeader(buffer, sink.claimOffset(), header)
                .queue(queue);
    }

    void propertiesSet(int destination, Map<String, String> values) {
        PropertiesSetEncoder.PropertiesEncoder group = new PropertiesSetEncoder()
                .wrapAndApplyHeader(
                        sink.claim(EffectType.PROPERTIES_SET, propertiesLength(values)), sink.claimOffset(), header)
                .destination(destination)
                .propertiesCount(values.size());
        values.forEach((key, value) -> group.next().key(key).value(value));
    }

    private static int propertiesLength(Map<String, String> values) {
        int length = HEADER + PropertiesSetEncoder.BLOCK_LENGTH + PropertiesSetEncoder.PropertiesEncoder.HEADER_SIZE;
        for (Map.Entry<String, String> each : values.entrySet()) {
            length += PropertiesSetEncoder.PropertiesEncoder.keyHeaderLength()
                    + PropertiesSetEncoder.PropertiesEncoder.valueHeaderLength()
                    + each.getKey().getBytes(StandardCharsets.UTF_8).length
                    + each.getValue().getBytes(StandardCharsets.UTF_8).length;
        }
        return length;
    }
}
