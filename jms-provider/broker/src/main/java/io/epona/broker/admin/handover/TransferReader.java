package io.epona.broker.admin.handover;

import io.epona.broker.message.ExternalBody;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.handover.OutgoingHandover.Transfer;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.shard.TransferFragment;
import io.epona.protocol.transport.FrameTail;
import java.util.Arrays;

/** Cuts a source's open transfer into fragments. An external body is read from the journal for each. */
final class TransferReader {
    private final Transfer transfer;
    private final ExternalBodyStore bodies;
    private final byte[] head;
    private final int headChecksum;
    private final ExternalBody body;

    TransferReader(Transfer transfer, BacklogTransfer content, ExternalBodyStore bodies) {
        this.transfer = transfer;
        this.bodies = bodies;
        this.head = content.encode();
        this.headChecksum = MessageChecksum.of(head, 0, head.length);
        this.body = content.externalBody();
    }

    /** The fragment at an offset; the first one if the transfer has no such offset. Null if the caller has to park. */
    TransferFragment read(int source, int offset, int maxLength) {
        int start = offset >= 0 && offset - head.length < (body == null ? 0 : body.length()) ? offset : 0;
        byte[] content = start < head.length
                ? Arrays.copyOfRange(head, start, Math.min(head.length, start + maxLength))
                : readBody(start - head.length, maxLength);
        if (content == null) {
            return null;
        }
        return new TransferFragment(
                transfer.number(),
                transfer.mapVersion(),
                source,
                transfer.target(),
                head.length,
                headChecksum,
                start,
                content);
    }

    private byte[] readBody(int start, int maxLength) {
        FrameTail reader = bodies.read(body, start);
        byte[] content = new byte[reader.fetch(maxLength)];
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(content);
        reader.read(buffer, 0, content.length);
        reader.close();
        return content.length == 0 ? null : content;
    }
}
