package io.epona.gateway;

import io.epona.gateway.budget.Account;
import io.epona.gateway.budget.Peer;
import io.epona.gateway.budget.SocketBudget;
import io.epona.gateway.core.CoreConnection;
import io.epona.gateway.core.CoreError;
import io.epona.gateway.core.ReadBatching;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.loop.LoopClock;
import io.epona.shaded.io.netty.buffer.Unpooled;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.ChannelOutboundBuffer;
import java.util.concurrent.TimeUnit;

/**
 * Reports what a socket holds to the gateway's budget, and pauses reading as that and {@link ReadBatching} decide.
 * Event loop only.
 */
final class SocketMeter implements Peer {
    private static final long MAX_RECHECK_MS = 256;

    private final GatewaySocket socket;
    private final Channel channel;
    private final Account account;
    private long writtenBytes;
    private boolean isAwaitingDrain;
    private boolean isAwaitingRecheck;
    private boolean isAwaitingBatch;
    private long recheckMs = 1;

    SocketMeter(GatewaySocket socket, SocketBudget budget) {
        this.socket = socket;
        this.channel = socket.channel();
        this.account = budget.add(this);
        channel.config().setRecvByteBufAllocator(new LimitedReads(account::readLength));
    }

    Account account() {
        return account;
    }

    /** Pauses at once, since the event loop would read many times before the next flush. */
    void onRead(int bytes) {
        account.onRead(bytes);
        core().readBatching().onRead(bytes);
        applyReading();
    }

    void onWrite(int bytes) {
        writtenBytes += bytes;
    }

    void onFlushed() {
        account.update();
        awaitBatch();
        applyReading();
        if (!isAwaitingDrain && !core().hasEnded() && unsentOutput() > 0) {
            isAwaitingDrain = true;
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> {
                isAwaitingDrain = false;
                socket.requestFlush();
            });
        }
        recheckLink();
    }

    private void applyReading() {
        channel.config().setAutoRead(core().hasEnded() || account.mayRead() && !isAwaitingBatch);
    }

    /** Not while acknowledgements are due: unread input delays the TCP acknowledgement. See {@link TcpQuickAck}. */
    private void awaitBatch() {
        long pauseNs = core().readBatching().onFlushed(LoopClock.nanoTime(channel.eventLoop()));
        if (pauseNs > 0
                && !isAwaitingBatch
                && !core().hasEnded()
                && !socket.handler().awaitsAcknowledgements()) {
            isAwaitingBatch = true;
            channel.eventLoop().schedule(this::onBatchDue, pauseNs, TimeUnit.NANOSECONDS);
        }
    }

    private void onBatchDue() {
        isAwaitingBatch = false;
        applyReading();
    }

    /** No event tells that the core has read its link, and not every frame has a response. */
    private void recheckLink() {
        if (core().linkBacklog() == 0) {
            recheckMs = 1;
        } else if (!isAwaitingRecheck && (!account.mayRead() || core().linkBacklog() > Account.INPUT_FLOOR)) {
            isAwaitingRecheck = true;
            channel.eventLoop().schedule(this::onRecheck, recheckMs, TimeUnit.MILLISECONDS);
        }
    }

    private void onRecheck() {
        isAwaitingRecheck = false;
        recheckMs = Math.min(MAX_RECHECK_MS, 2 * recheckMs);
        socket.requestFlush();
    }

    private CoreConnection core() {
        return socket.core();
    }

    @Override
    public long partialInput() {
        return core().hasEnded() ? 0 : socket.handler().partialInputBytes();
    }

    @Override
    public long queuedInput() {
        return core().hasEnded() ? 0 : socket.handler().queuedInputBytes() + core().queuedBytes();
    }

    @Override
    public long messageCount() {
        return core().messageCount();
    }

    @Override
    public boolean isBlocked() {
        return core().isBlocked();
    }

    @Override
    public boolean isThrottled() {
        return core().isThrottled();
    }

    @Override
    public boolean isCongested() {
        return core().isCongested() || socket.handler().isCongested();
    }

    @Override
    public long unsentOutput() {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        return unsent == null ? 0 : unsent.totalPendingWriteBytes();
    }

    @Override
    public long pendingOutput() {
        return core().hasEnded() ? 0 : socket.handler().pendingOutputBytes();
    }

    @Override
    public long sentOutput() {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        return writtenBytes - (unsent == null ? 0 : unsent.totalPendingWriteBytes() - unsent.currentProgress());
    }

    @Override
    public long state() {
        return core().hasEnded() ? 0 : socket.handler().stateBytes();
    }

    @Override
    public void wake() {
        socket.requestFlush();
    }

    @Override
    public void evict(ErrorCode code, String reason) {
        socket.evict(new CoreError(code, reason));
    }
}
