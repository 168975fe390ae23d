package io.epona.broker.admin.handover;

import io.epona.broker.message.ExternalBody;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.body.ExternalBodyWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.shard.TransferFragment;
import java.io.ByteArrayOutputStream;
import java.util.List;

/** Puts the fragments of one transfer together on its target. An external body goes to the journal as it arrives. */
final class TransferAssembler {
    private final long transfer;
    private final int headLength;
    private final int headChecksum;
    private final ByteArrayOutputStream head = new ByteArrayOutputStream();
    private int received;
    /** The decoded transfer; null until its head, which is everything but an external body, has arrived. */
    private BacklogTransfer content;

    private ExternalBodyWriter writer;

    TransferAssembler(TransferFragment fragment) {
        this.transfer = fragment.transfer();
        this.headLength = fragment.headLength();
        this.headChecksum = fragment.headChecksum();
    }

    /**
     * Whether a fragment belongs to this transfer. The checksum is compared too, because a restart of the source
     * removes the non-persistent messages from a transfer.
     */
    boolean isFor(TransferFragment fragment) {
        return transfer == fragment.transfer()
                && headLength == fragment.headLength()
                && headChecksum == fragment.headChecksum();
    }

    /** The offset of the next fragment. */
    int received() {
        return received;
    }

    /** The transfer as the source has it; null while its head is incomplete. */
    BacklogTransfer content() {
        return content;
    }

    boolean isComplete() {
        return content != null && received == length();
    }

    /** The transfer's size in bytes. It includes an external body only once the head has arrived. */
    int length() {
        return headLength
                + (content == null || content.externalBody() == null
                        ? 0
                        : content.externalBody().length());
    }

    /** Takes the next fragment, which lies either in the head or in the body. */
    void add(byte[] bytes, ExternalBodyStore bodies) throws RequestRejectedException {
        if (headLength > BacklogTransfer.MAX_LENGTH || bytes.length == 0 || bytes.length > (long) length() - received) {
            throw damaged();
        }
        received += bytes.length;
        if (content != null) {
            writer = writer == null ? bodies.begin(content.externalBody().length()) : writer;
            NioBuffer buffer = new NioBuffer();
            buffer.wrap(bytes);
            if (!writer.tryWrite(buffer, 0, bytes.length)) {
                throw new RequestRejectedException(ErrorCode.RESOURCES_EXHAUSTED, HandoverTarget.DISK_FULL);
            }
            return;
        }
        head.writeBytes(bytes);
        if (received == headLength) {
            byte[] encoded = head.toByteArray();
            content =
                    MessageChecksum.of(encoded, 0, headLength) == headChecksum ? BacklogTransfer.decode(encoded) : null;
            if (content == null) {
                throw damaged();
            }
        }
    }

    /**
     * Returns the complete transfer. A message with an external body is rewritten to refer to this shard's copy of that
     * body.
     */
    BacklogTransfer finish() throws RequestRejectedException {
        ExternalBody original = content.externalBody();
        if (original == null) {
            return content;
        }
        ExternalBody copy = writer == null ? new ExternalBody(ExternalBody.DISCARDED, 0, 0, false) : writer.reference();
        if (copy.checksum() != original.checksum() && !original.isSalvaged()) {
            throw damaged();
        }
        BacklogTransfer.Entry entry = content.entries().getFirst();
        StoredMessage message = entry.message();
        byte[] newHead = new ExternalBody(copy.id(), copy.length(), original.checksum(), original.isSalvaged())
                .head(original.prefix(message.buffer(), message.offset(), message.length()));
        return BacklogTransfer.ofMessages(
                content.scope(),
                content.queue(),
                List.of(new BacklogTransfer.Entry(StoredMessage.of(newHead), entry.dueMs(), entry.history())));
    }

    private static RequestRejectedException damaged() {
        return new RequestRejectedException(ErrorCode.ILLEGAL_STATE, "batch is damaged");
    }

    /** Releases the external body. Compaction removes it unless a stored message refers to it. */
    void close() {
        if (writer != null) {
            writer.close();
        }
    }
}
