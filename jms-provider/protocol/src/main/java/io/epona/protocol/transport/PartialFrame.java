package io.epona.protocol.transport;

import io.epona.protocol.Protocol;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.ByteBufAllocator;

/** The received part of a socket's current frame, if that spans several reads. Event loop only. */
final class PartialFrame implements InboundFrameMemoryBudget.Claim {
    /** A long frame gets more room only once this much has arrived: announcing a length takes no memory from others. */
    private static final int FIRST_PART_LENGTH = 64 * 1024;

    /** A shorter part, such as that of an acknowledgement, is never rejected. */
    private static final int FREE_LENGTH = 4 * 1024;

    private final BudgetedSocket socket;
    /** Null on a socket without a budget. */
    private final InboundFrameMemoryBudget budget;

    /** Null between frames. */
    private ByteBuf bytes;

    /** The length of the whole frame once it has requested a reservation, otherwise 0. */
    private int length;

    private boolean isWaiting;
    private int unreserved;

    PartialFrame(BudgetedSocket socket, InboundFrameMemoryBudget budget) {
        this.socket = socket;
        this.budget = budget;
    }

    boolean isEmpty() {
        return bytes == null;
    }

    /** Takes the remainder of a read, which is less than a frame. */
    void begin(ByteBufAllocator allocator, ByteBuf in) {
        bytes = allocator.directBuffer(Math.min(wholeLength(in), FIRST_PART_LENGTH));
        bytes.writeBytes(in);
    }

    /** Consumes the bytes that belong to this frame, and returns all of it that has arrived. */
    ByteBuf append(ByteBuf in) {
        if (isReserved() && bytes.capacity() < length) {
            bytes.capacity(length);
        }
        return bytes.writeBytes(in, Math.min(in.readableBytes(), wholeLength(bytes) - bytes.readableBytes()));
    }

    /** The length of the frame or tag that starts here, or of its length field if that is incomplete. */
    private static int wholeLength(ByteBuf part) {
        boolean hasLength = part.readableBytes() >= Protocol.LENGTH_PREFIX;
        return Protocol.LENGTH_PREFIX + (hasLength ? part.getIntLE(part.readerIndex()) : 0);
    }

    /**
     * Called after each read. May pause the socket until there is memory, or close it if too many wait already.
     *
     * @param hasFragments whether the socket has fragmented frames with reservations, which a pause would never free
     */
    void chargeBudget(boolean hasFragments) {
        if (budget == null || bytes == null) {
            return;
        }
        if (length == 0 && bytes.readableBytes() >= FIRST_PART_LENGTH && (!hasFragments || isLarge())) {
            length = wholeLength(bytes);
            setWaiting(true);
            budget.reserve(this);
        }
        if (!setUnreserved(isReserved() || bytes.capacity() <= FREE_LENGTH ? 0 : bytes.capacity())) {
            socket.evict("too many sockets wait for direct memory");
            clear();
        }
    }

    private boolean setUnreserved(int newUnreserved) {
        int added = newUnreserved - unreserved;
        unreserved = newUnreserved;
        return budget.addUnreserved(added);
    }

    @Override
    public int length() {
        return length;
    }

    @Override
    public long progress() {
        return bytes.readableBytes();
    }

    @Override
    public BudgetedSocket socket() {
        return socket;
    }

    /** Whether a large frame has partly arrived. */
    boolean isLarge() {
        return bytes != null && wholeLength(bytes) > Protocol.LENGTH_PREFIX + Protocol.LARGE_FRAME_LENGTH;
    }

    private boolean isReserved() {
        return length != 0 && !isWaiting;
    }

    @Override
    public void onReserved() {
        setWaiting(false);
    }

    private void setWaiting(boolean isNowWaiting) {
        if (isWaiting != isNowWaiting) {
            isWaiting = isNowWaiting;
            socket.setWaitingForMemory(isWaiting);
        }
    }

    void clear() {
        if (bytes == null) {
            return;
        }
        bytes.release();
        bytes = null;
        if (unreserved != 0) {
            setUnreserved(0);
        }
        if (length != 0) {
            budget.release(this);
            setWaiting(false);
            length = 0;
        }
    }
}
