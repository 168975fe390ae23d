package io.epona.broker.storage.effect;

import io.epona.broker.effects.BodyChunkAddedEncoder;
import io.epona.broker.effects.BodyDeletedEncoder;
import io.epona.broker.effects.BodyIndexedEncoder;
import io.epona.broker.effects.BodyReferencedEncoder;
import io.epona.broker.effects.Kind;
import io.epona.broker.effects.MessageHeaderEncoder;
import java.nio.charset.StandardCharsets;
import org.agrona.MutableDirectBuffer;

/** Encodes the effects of external bodies. The methods that write to the log return the position of the record. */
public final class BodyRecordEncoder {
    private static final int HEADER = MessageHeaderEncoder.ENCODED_LENGTH;
    /** Where the content of a chunk begins in the body of its record. */
    public static final int CONTENT_OFFSET =
            HEADER + BodyChunkAddedEncoder.BLOCK_LENGTH + BodyChunkAddedEncoder.contentHeaderLength();

    private BodyRecordEncoder() {}

    /** The metadata of a body, repeated in each of its chunk records and in its checkpoint record. */
    public record BodyFields(long id, int length, int chunkLength, boolean isDamaged) {}

    public static long chunk(JournalEffectWriter effects, BodyFields body, int index, byte[] content, int length) {
        MutableDirectBuffer buffer = effects.claim(EffectType.BODY_CHUNK_ADDED, CONTENT_OFFSET + length);
        new BodyChunkAddedEncoder()
                .wrapAndApplyHeader(buffer, effects.claimOffset(), new MessageHeaderEncoder())
                .body(body.id())
                .bodyLength(body.length())
                .chunkLength(body.chunkLength())
                .index(index)
                .damaged((short) (body.isDamaged() ? 1 : 0))
                .putContent(content, 0, length);
        return effects.commit();
    }

    /** Needs no group with its message: alone it does no harm, because the message is then found nowhere. */
    public static long referenced(JournalEffectWriter effects, long body, BodyReference reference) {
        byte[] name = reference.destination().getBytes(StandardCharsets.UTF_8);
        MutableDirectBuffer buffer = effects.claim(
                EffectType.BODY_REFERENCED,
                HEADER + BodyReferencedEncoder.BLOCK_LENGTH + BodyReferencedEncoder.nameHeaderLength() + name.length);
        new BodyReferencedEncoder()
                .wrapAndApplyHeader(buffer, effects.claimOffset(), new MessageHeaderEncoder())
                .body(body)
                .transaction(reference.transaction())
                .number(reference.number())
                .priority((short) reference.priority())
                .history((short) (reference.isHistory() ? 1 : 0))
                .kind(reference.isQueue() ? Kind.QUEUE : Kind.TOPIC)
                .putName(name, 0, name.length);
        return effects.commit();
    }

    public static long deleted(JournalEffectWriter effects, long body) {
        MutableDirectBuffer buffer = effects.claim(EffectType.BODY_DELETED, HEADER + BodyDeletedEncoder.BLOCK_LENGTH);
        new BodyDeletedEncoder()
                .wrapAndApplyHeader(buffer, effects.claimOffset(), new MessageHeaderEncoder())
                .body(body);
        return effects.commit();
    }

    /** For a checkpoint. */
    public static void indexed(JournalEffectWriter effects, BodyFields body, long[] positions) {
        MutableDirectBuffer buffer = effects.claim(
                EffectType.BODY_INDEXED,
                HEADER
                        + BodyIndexedEncoder.BLOCK_LENGTH
                        + BodyIndexedEncoder.ChunksEncoder.HEADER_SIZE
                        + positions.length * BodyIndexedEncoder.ChunksEncoder.sbeBlockLength());
        BodyIndexedEncoder.ChunksEncoder chunks = new BodyIndexedEncoder()
                .wrapAndApplyHeader(buffer, effects.claimOffset(), new MessageHeaderEncoder())
                .body(body.id())
                .bodyLength(body.length())
                .chunkLength(body.chunkLength())
                .damaged((short) (body.isDamaged() ? 1 : 0))
                .chunksCount(positions.length);
        for (long position : positions) {
            chunks.next().position(position);
        }
        effects.commit();
    }
}
