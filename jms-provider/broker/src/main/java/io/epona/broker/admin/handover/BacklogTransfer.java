package io.epona.broker.admin.handover;

import io.epona.broker.message.DeliveryHistory;
import io.epona.broker.message.ExternalBody;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.buffer.BufferBoundsException;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.wire.BacklogTransferDecoder;
import io.epona.protocol.wire.BacklogTransferEncoder;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.HandoverScope;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The content of a transfer: messages, a schedule or duplicate ids, as its scope says. It has none of them if the
 * source cannot read them.
 *
 * @param queue for a schedule or duplicate ids, their destination
 * @param entries of one priority, oldest first. A message with an external body is the only one
 * @param schedule null for none
 * @param duplicateIds oldest first
 * @param undecidedIds the duplicate ids of the source's open transactions
 */
record BacklogTransfer(
        HandoverScope scope,
        QueueName queue,
        List<Entry> entries,
        Schedule schedule,
        List<UUID> duplicateIds,
        List<UUID> undecidedIds) {
    static final int MAX_MESSAGES = 1_000;

    /**
     * The size of the largest message without an external body that can be handed over. A larger one can only come from
     * an old journal, and stays on its shard.
     */
    static final int MAX_INLINE_LENGTH = Protocol.MAX_FRAME_LENGTH + Protocol.MAX_HEADERS_LENGTH;

    /** The maximum size of an encoded transfer: the largest message, and room for the others. */
    static final int MAX_LENGTH = MAX_INLINE_LENGTH + Protocol.MAX_HEADERS_LENGTH;

    private static final int ID_LENGTH = 2 * Long.BYTES;
    private static final int INITIAL_LENGTH = 4096;

    /** @param history see {@link DeliveryHistory} */
    record Entry(StoredMessage message, long dueMs, int history) {}

    /** @param lastDueMs the due times up to this one have been served */
    record Schedule(
            String name, String cron, String zone, Map<String, String> properties, String body, long lastDueMs) {}

    static BacklogTransfer ofMessages(HandoverScope scope, QueueName queue, List<Entry> entries) {
        return new BacklogTransfer(scope, queue, entries, null, List.of(), List.of());
    }

    /** Whether the target appends the messages, instead of putting them before its own. */
    boolean isDraining() {
        return scope == HandoverScope.ALL;
    }

    /** The reference to the body that follows the encoded transfer; null for none. */
    ExternalBody externalBody() {
        return entries.isEmpty() ? null : entries.getFirst().message().externalBody();
    }

    byte[] encode() {
        NioBuffer buffer = NioBuffer.growable(INITIAL_LENGTH);
        BacklogTransferEncoder transfer = new BacklogTransferEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .scope(scope)
                .kind(queue.isTopic() ? DestinationKind.TOPIC : DestinationKind.QUEUE);
        BacklogTransferEncoder.EntriesEncoder group = transfer.entriesCount(entries.size());
        for (Entry entry : entries) {
            StoredMessage message = entry.message();
            group.next()
                    .dueMs(entry.dueMs())
                    .deliveryCount(DeliveryHistory.count(entry.history()))
                    .firstUncounted(DeliveryHistory.flag(entry.history()))
                    .checksum(message.checksumToKeep())
                    .putMessage(message.buffer(), message.offset(), message.length());
        }
        encodeSchedule(transfer.schedulesCount(schedule == null ? 0 : 1));
        byte[] ids = encode(duplicateIds);
        byte[] undecided = encode(undecidedIds);
        transfer.destination(queue.destination())
                .clientId(queue.clientId())
                .subscription(queue.subscription())
                .putDuplicateIds(ids, 0, ids.length)
                .putUndecidedIds(undecided, 0, undecided.length);
        byte[] bytes = new byte[Protocol.HEADER_LENGTH + transfer.encodedLength()];
        buffer.getBytes(0, bytes);
        return bytes;
    }

    private static byte[] encode(List<UUID> ids) {
        ByteBuffer bytes = ByteBuffer.allocate(ID_LENGTH * ids.size());
        ids.forEach(id -> bytes.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits()));
        return bytes.array();
    }

    private void encodeSchedule(BacklogTransferEncoder.SchedulesEncoder group) {
        if (schedule != null) {
            BacklogTransferEncoder.SchedulesEncoder.PropertiesEncoder properties = group.next()
                    .lastDueMs(schedule.lastDueMs())
                    .propertiesCount(schedule.properties().size());
            schedule.properties()
                    .forEach((key, value) -> properties.next().key(key).value(value));
            byte[] body = schedule.body().getBytes(StandardCharsets.UTF_8);
            group.name(schedule.name())
                    .cron(schedule.cron())
                    .zone(schedule.zone())
                    .putBody(body, 0, body.length);
        }
    }

    /** Returns null if the bytes are no valid transfer. */
    static BacklogTransfer decode(byte[] bytes) {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(bytes);
        try {
            MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, 0);
            if (header.templateId() != BacklogTransferDecoder.TEMPLATE_ID) {
                return null;
            }
            BacklogTransfer transfer = decode(new BacklogTransferDecoder().wrapAndApplyHeader(buffer, 0, header));
            return transfer.isValid() ? transfer : null;
        } catch (BufferBoundsException | IllegalArgumentException _) {
            return null;
        }
    }

    private static BacklogTransfer decode(BacklogTransferDecoder transfer) {
        HandoverScope scope = transfer.scope();
        boolean isTopic = transfer.kindRaw() == DestinationKind.TOPIC.value();
        List<Entry> entries = new ArrayList<>();
        for (BacklogTransferDecoder.EntriesDecoder entry : transfer.entries()) {
            int offset = transfer.limit() + BacklogTransferDecoder.EntriesDecoder.messageHeaderLength();
            int length = entry.messageLength();
            transfer.buffer().boundsCheck(offset, length);
            StoredMessage message = new StoredMessage(transfer.buffer(), offset, length, entry.checksum());
            int history = DeliveryHistory.of(entry.deliveryCount(), entry.firstUncounted() == 1);
            entries.add(new Entry(message, entry.dueMs(), history));
            entry.skipMessage();
        }
        Schedule schedule = null;
        for (BacklogTransferDecoder.SchedulesDecoder each : transfer.schedules()) {
            long lastDueMs = each.lastDueMs();
            Map<String, String> properties = new TreeMap<>();
            each.properties().forEach(property -> properties.put(property.key(), property.value()));
            schedule = new Schedule(
                    each.name(),
                    each.cron(),
                    each.zone(),
                    properties,
                    new String(readData(transfer, each.bodyLength()), StandardCharsets.UTF_8),
                    lastDueMs);
        }
        QueueName queue = new QueueName(transfer.destination(), isTopic, transfer.clientId(), transfer.subscription());
        List<UUID> ids = readIds(transfer, transfer.duplicateIdsLength());
        return new BacklogTransfer(
                scope, queue, entries, schedule, ids, readIds(transfer, transfer.undecidedIdsLength()));
    }

    private static List<UUID> readIds(BacklogTransferDecoder transfer, int length) {
        List<UUID> ids = new ArrayList<>();
        ByteBuffer bytes = ByteBuffer.wrap(readData(transfer, length));
        while (bytes.remaining() >= ID_LENGTH) {
            ids.add(new UUID(bytes.getLong(), bytes.getLong()));
        }
        return ids;
    }

    /** Reads the next field, whose length is checked before anything is allocated. */
    private static byte[] readData(BacklogTransferDecoder transfer, int length) {
        int offset = transfer.limit() + BacklogTransferDecoder.duplicateIdsHeaderLength();
        transfer.buffer().boundsCheck(offset, length);
        byte[] bytes = new byte[length];
        transfer.buffer().getBytes(offset, bytes);
        transfer.limit(offset + length);
        return bytes;
    }

    private boolean isValid() {
        EncodedMessage encoded = new EncodedMessage();
        for (Entry entry : entries) {
            StoredMessage message = entry.message();
            if (!encoded.wrap(message.buffer(), message.offset(), message.length())
                    || !encoded.isWellFormed()
                    || !message.isIntact()
                    || encoded.priority() != priority()
                    || entry.dueMs() < 0
                    || message.externalBody() != null && !isValidHead(message, encoded)) {
                return false;
            }
        }
        boolean hasMessages = scope == HandoverScope.MOVING_KEYS || scope == HandoverScope.OTHER_QUEUE || isDraining();
        return entries.size() <= (hasMessages ? MAX_MESSAGES : 0);
    }

    private boolean isValidHead(StoredMessage message, EncodedMessage encoded) {
        int length = message.externalBody().length();
        return entries.size() == 1
                && length >= 0
                && length <= Protocol.HIGHEST_MESSAGE_LIMIT
                && encoded.length(EncodedMessage.MessagePart.BODY) == ExternalBody.ENCODED_LENGTH
                && encoded.end(EncodedMessage.MessagePart.BODY) == message.offset() + message.length();
    }

    /** The priority of the transfer's messages, of which there must be at least one. */
    int priority() {
        return entries.getFirst().message().decode().priority();
    }
}
