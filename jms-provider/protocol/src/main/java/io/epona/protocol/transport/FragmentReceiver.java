package io.epona.protocol.transport;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.FragmentDecoder;
import io.epona.protocol.wire.FragmentsGrantedDecoder;
import io.epona.protocol.wire.FragmentsReceivedDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.channel.Channel;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/**
 * Reassembles and acknowledges the fragments that arrive on a socket, and passes the peer's grants and acknowledgements
 * to the {@link FragmentSender}. A bad fragment ends only its own link. Event loop only.
 */
final class FragmentReceiver {
    private static final int BUSY_POLL_MS = 1;

    private final MultiplexedSocket socket;
    private final Channel channel;
    private final SocketWriter writer;
    private final FragmentSender sender;

    /** Whether the peer waits for a grant before it sends a frame's content. */
    private final boolean grants;

    /** Null on a socket without a budget. */
    private final InboundFrameMemoryBudget budget;

    private final SpareFrameBuffers spares;

    private final Map<Key, Assembly> assemblies = new LinkedHashMap<>();

    /** How many fragments each link has received and not acknowledged. */
    private final Map<MultiplexedTcpLink, Integer> unacknowledged = new LinkedHashMap<>();

    private long openLength;
    private long fragmentCount;
    private int waitingCount;
    private boolean isPollScheduled;

    private record Key(MultiplexedTcpLink link, int session) {}

    private final class Assembly implements InboundFrameMemoryBudget.Claim {
        private final Key key;
        private final int length;
        private boolean isWaiting;

        private int missingLength;
        /** Null if the frame is reassembled here. */
        private final FrameStream stream;
        /** Null until content arrives, and with a stream. */
        private ByteBuf bytes;

        Assembly(Key key, int length) {
            this.key = key;
            this.length = length;
            this.missingLength = length;
            this.stream = key.link().stream(length);
        }

        @Override
        public int length() {
            return stream == null ? length : FrameStream.MAX_MEMORY;
        }

        @Override
        public void onReserved() {
            isWaiting = false;
            waitingCount--;
            writer.write(key.link().number(), FragmentFrames.granted(channel.alloc(), key.session()));
        }

        /** The frames of a socket take turns, so the progress of one counts for all. */
        @Override
        public long progress() {
            return fragmentCount;
        }

        @Override
        public BudgetedSocket socket() {
            return socket;
        }
    }

    FragmentReceiver(
            MultiplexedSocket socket,
            Channel channel,
            SocketWriter writer,
            FragmentSender sender,
            boolean grants,
            SocketResourceBudgets budgets) {
        this.socket = socket;
        this.channel = channel;
        this.writer = writer;
        this.sender = sender;
        this.grants = grants;
        this.budget = budgets == null ? null : budgets.inbound();
        this.spares = budgets == null ? new SpareFrameBuffers(channel.eventLoop(), 0) : budgets.spares();
    }

    /** Handles one of the {@link FragmentFrames}, which fills the buffer. */
    void onFrame(MultiplexedTcpLink link, DirectBuffer frame) {
        MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(frame, 0);
        int bodyLength = frame.capacity() - Protocol.HEADER_LENGTH;
        boolean isFragment = header.templateId() == FragmentDecoder.TEMPLATE_ID;
        int blockLength = isFragment ? FragmentDecoder.BLOCK_LENGTH : FragmentsReceivedDecoder.BLOCK_LENGTH;
        int dataHeaderLength = isFragment ? FragmentDecoder.contentHeaderLength() : 0;
        if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID) {
            reject(link, ErrorCode.MALFORMED_FRAME, "unknown schema: schema=" + header.schemaId());
        } else if (header.blockLength() < blockLength || header.blockLength() + dataHeaderLength > bodyLength) {
            reject(link, ErrorCode.MALFORMED_FRAME, "body ends early: template=" + header.templateId());
        } else if (isFragment) {
            onFragment(link, new FragmentDecoder().wrapAndApplyHeader(frame, 0, header));
        } else if (header.templateId() == FragmentsGrantedDecoder.TEMPLATE_ID) {
            long session = new FragmentsGrantedDecoder()
                    .wrapAndApplyHeader(frame, 0, header)
                    .session();
            if (!sender.onGranted(link, (int) session)) {
                reject(link, ErrorCode.PROTOCOL_VIOLATION, "no frame waits for a grant: session=" + session);
            }
        } else {
            long count = new FragmentsReceivedDecoder()
                    .wrapAndApplyHeader(frame, 0, header)
                    .count();
            if (!sender.onAcknowledged(link, count)) {
                reject(link, ErrorCode.PROTOCOL_VIOLATION, "more fragments acknowledged than sent: count=" + count);
            }
        }
    }

    private void onFragment(MultiplexedTcpLink link, FragmentDecoder fragment) {
        if (link.hasBadFragment()) {
            return;
        }
        Key key = new Key(link, (int) fragment.session());
        Assembly assembly = assemblies.get(key);
        long frameLength = fragment.frameLength();
        int length = fragment.contentLength();
        int offset = fragment.limit() + FragmentDecoder.contentHeaderLength();
        if (length < 0 || length > fragment.buffer().capacity() - offset) {
            reject(link, ErrorCode.MALFORMED_FRAME, "fragment ends early: length=" + length);
        } else if (grants && length > 0 && (assembly == null || assembly.isWaiting)) {
            reject(link, ErrorCode.PROTOCOL_VIOLATION, "fragment without a grant: session=" + key.session());
        } else if (assembly == null && !open(key, frameLength)) {
            return;
        } else if (assembly != null && (length == 0 || frameLength != assembly.length)) {
            reject(link, ErrorCode.PROTOCOL_VIOLATION, "session has an unfinished frame: session=" + key.session());
        } else if (length > 0) {
            append(assemblies.get(key), fragment.buffer(), offset, length);
        }
    }

    private boolean open(Key key, long length) {
        int allowed = key.link().maxFrameLength();
        long maxOpenLength = (long) FragmentFrames.OPEN_LENGTH + allowed;
        if (length <= Protocol.LARGE_FRAME_LENGTH || length > allowed) {
            reject(
                    key.link(),
                    length > allowed ? ErrorCode.FRAME_TOO_LONG : ErrorCode.MALFORMED_FRAME,
                    "length of a fragmented frame out of range: length=" + length + " allowed="
                            + (Protocol.LARGE_FRAME_LENGTH + 1) + ".." + allowed);
            return false;
        } else if (openLength + length > maxOpenLength) {
            reject(
                    key.link(),
                    ErrorCode.PROTOCOL_VIOLATION,
                    "too many unfinished frames: bytes=" + (openLength + length) + " limit=" + maxOpenLength);
            return false;
        }
        Assembly assembly = new Assembly(key, (int) length);
        assemblies.put(key, assembly);
        openLength += length;
        if (grants) {
            assembly.isWaiting = true;
            waitingCount++;
            if (budget == null) {
                assembly.onReserved();
            } else {
                budget.reserve(assembly);
            }
        }
        return true;
    }

    private void append(Assembly assembly, DirectBuffer content, int offset, int length) {
        MultiplexedTcpLink link = assembly.key.link();
        if (length > assembly.missingLength) {
            reject(
                    link,
                    ErrorCode.MALFORMED_FRAME,
                    "fragment exceeds its frame: length=" + length + " missing=" + assembly.missingLength);
            return;
        }
        assembly.missingLength -= length;
        fragmentCount++;
        unacknowledged.merge(link, 1, Integer::sum);
        link.onTransferProgress(assembly.key.session());
        boolean isComplete = assembly.missingLength == 0;
        if (isComplete) {
            // The frame may make its receiver end the link.
            assemblies.remove(assembly.key);
        }
        try {
            // A link that is closing takes no more frames, and may be closing for lack of memory.
            if (link.isOpen() && assembly.stream == null) {
                reassemble(assembly, content, offset, length);
            } else if (link.isOpen()) {
                assembly.stream.write(content, offset, length);
            }
        } finally {
            if (isComplete) {
                release(assembly);
            }
        }
    }

    private void reassemble(Assembly assembly, DirectBuffer content, int offset, int length) {
        if (assembly.bytes == null) {
            assembly.bytes = spares.take(assembly.length);
        }
        ByteBuf bytes = assembly.bytes;
        ByteBuffer memory = bytes.internalNioBuffer(bytes.writerIndex(), length);
        content.getBytes(offset, memory, memory.position(), length);
        bytes.writerIndex(bytes.writerIndex() + length);
        if (assembly.missingLength == 0) {
            memory = bytes.internalNioBuffer(0, assembly.length);
            NioBuffer frame = new NioBuffer();
            frame.wrap(memory.order(ByteOrder.LITTLE_ENDIAN), memory.position(), assembly.length);
            socket.dispatch(assembly.key.link(), frame, assembly.length);
        }
    }

    private void release(Assembly assembly) {
        openLength -= assembly.length;
        waitingCount -= assembly.isWaiting ? 1 : 0;
        if (assembly.bytes != null) {
            spares.release(assembly.bytes);
        } else if (assembly.stream != null) {
            assembly.stream.close();
        }
        if (budget != null) {
            budget.release(assembly);
        }
    }

    private void reject(MultiplexedTcpLink link, ErrorCode code, String reason) {
        remove(link);
        link.onBadFragment(code, reason);
    }

    /**
     * Acknowledges the fragments of this read. Those of a link with a busy stream follow later, which slows its sender.
     */
    void onReadComplete() {
        if (unacknowledged.isEmpty()) {
            return;
        }
        for (MultiplexedTcpLink link : List.copyOf(unacknowledged.keySet())) {
            Integer count = isBusy(link) ? null : unacknowledged.remove(link);
            if (count != null) {
                writer.write(link.number(), FragmentFrames.received(channel.alloc(), count));
            }
        }
        if (!unacknowledged.isEmpty() && !isPollScheduled) {
            isPollScheduled = true;
            channel.eventLoop().schedule(this::poll, BUSY_POLL_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void poll() {
        isPollScheduled = false;
        onReadComplete();
    }

    private boolean isBusy(MultiplexedTcpLink link) {
        return assemblies.values().stream()
                .anyMatch(each -> each.key.link() == link && each.stream != null && each.stream.isBusy());
    }

    /** Drops the unfinished frames of a link. */
    void remove(MultiplexedTcpLink link) {
        unacknowledged.remove(link);
        for (Assembly assembly : List.copyOf(assemblies.values())) {
            if (assembly.key.link() == link && assemblies.remove(assembly.key) != null) {
                release(assembly);
            }
        }
    }

    /** Whether no frame is unfinished. */
    boolean isIdle() {
        return assemblies.isEmpty();
    }

    /** Whether a frame waits for memory. */
    boolean isWaiting() {
        return waitingCount > 0;
    }
}
