package io.epona.jms.session;

import io.epona.protocol.MessageBatch;
import io.epona.protocol.Protocol;
import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.loop.EventLoops;
import io.epona.protocol.loop.FailureScope;
import io.epona.protocol.message.OmittedMessage;
import io.epona.protocol.transport.FrameLink;
import io.epona.protocol.transport.OutgoingFrameBuffer;
import io.epona.protocol.wire.ConsumerCreditEncoder;
import io.epona.protocol.wire.ExpiredEncoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import java.util.ArrayDeque;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.agrona.MutableDirectBuffer;

/**
 * Batches the outgoing frames of a connection. Any thread encodes frames into a buffer; the first frame after a flush
 * schedules the next flush on the event loop, so everything buffered meanwhile takes one write. Frames are dropped
 * while there is no link: callers keep what must be resent.
 *
 * <p>The last frame may be an open {@link SendBatch}, which any other frame and any flush closes first.
 *
 * <p>Its lock is the innermost: a caller may hold a session lock, never the other way round.
 */
public final class FrameWriter {

    /** The most transacted bytes to buffer. A session that runs out of credit flushes them earlier. */
    private static final int GATHERED_LENGTH = 16 * 1024;

    private static final long QUIET_NS = TimeUnit.MICROSECONDS.toNanos(50);

    private static final int EXPIRED_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + ExpiredEncoder.BLOCK_LENGTH;
    private static final int CREDIT_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + ConsumerCreditEncoder.BLOCK_LENGTH;

    private final ReentrantLock lock = new ReentrantLock();
    private final ClientLoop loop;
    private final FailureScope scope;
    private final Runnable flush = this::flush;
    private final Runnable closeBatch = this::closeBatch;
    private final Runnable wakeUp;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final SendFrameEncoder sends = new SendFrameEncoder();
    private final ExpiredEncoder expired = new ExpiredEncoder();
    private final ConsumerCreditEncoder credit = new ConsumerCreditEncoder();
    /** Sessions that have acknowledgements to write at the next flush, so that many become one frame. */
    private final ArrayDeque<Runnable> beforeFlush = new ArrayDeque<>();

    private OutgoingFrameBuffer filling;
    /** Event loop only. */
    private OutgoingFrameBuffer flushing;

    private FrameLink link;

    /** Null before the first link. Written on the event loop, like the count. */
    private volatile CutTokens cutTokens;

    private volatile long forwardedCount;
    private boolean isFlushScheduled;
    /** Whether the event loop is writing a buffer now. */
    private boolean isFlushing;

    private boolean isFlushingLargeFrame;

    private volatile boolean acceptsCompression;
    private volatile int messageLimit = Protocol.HIGHEST_MESSAGE_LIMIT;

    private volatile boolean exemptsTrails = true;
    private volatile long lastFlushNs;

    public FrameWriter(ClientLoop loop, FailureScope scope) {
        this.scope = scope;
        this.loop = loop;
        wakeUp = loop::wakeUp;
        lastFlushNs = loop.nowNs();
        filling = new OutgoingFrameBuffer(loop.frameMemory());
        flushing = new OutgoingFrameBuffer(loop.frameMemory());
    }

    /**
     * Precedes {@link #attach}. Event loop.
     *
     * @param tokens those to send ahead of the frames
     */
    public void forward(CutTokens tokens) {
        cutTokens = tokens;
        forwardedCount = 0;
    }

    public void attach(FrameLink newLink, int protocolVersion, boolean isCompressionAccepted, int newMessageLimit) {
        lock.lock();
        try {
            link = newLink;
            sends.discard();
            sends.setSharingBodies(newLink.hasFragments());
            acceptsCompression = isCompressionAccepted;
            messageLimit = newMessageLimit;
            exemptsTrails = protocolVersion >= Protocol.DUPLICATE_TRAIL_VERSION;
        } finally {
            lock.unlock();
        }
    }

    /** Drops unflushed frames, and all further ones until the next attach. */
    public void detach() {
        lock.lock();
        try {
            link = null;
            sends.discard();
            filling.clear();
        } finally {
            lock.unlock();
        }
    }

    /** Whether the broker of the current or last link accepts compressed messages. */
    public boolean acceptsCompression() {
        return acceptsCompression;
    }

    /** The message limit of the broker of the current or last link; the highest possible one before the first. */
    public int messageLimit() {
        return messageLimit;
    }

    /**
     * Whether a message of this length is within the {@link #messageLimit}, apart from what does not count towards
     * that.
     */
    public boolean isWithinLimit(EncodedMessageSlice message, int length) {
        int excess = length - messageLimit;
        if (excess > 0 && exemptsTrails) {
            excess -= message.trailLength();
        }
        return excess <= 0 || excess <= message.importAllowance();
    }

    /** Whether the unsent frames of the whole process exceed their budget. */
    public boolean isOverBudget() {
        return loop.frameMemory().isOverBudget();
    }

    public long lastFlushNs() {
        return lastFlushNs;
    }

    /**
     * Runs the task on the event loop just before the next flush, which includes its frames.
     *
     * @return false if there is no link, in which case the task will not run
     */
    public boolean beforeFlush(Runnable task, SessionLock held) {
        lock.lock();
        try {
            if (link == null) {
                return false;
            }
            beforeFlush.add(task);
            scheduleFlush(held);
            return true;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Runs the task on the event loop after a delay.
     *
     * @return null if there is no link, in which case the task will not run
     */
    public Future<?> schedule(Runnable task, long delayMs) {
        lock.lock();
        try {
            return link == null ? null : loop.schedule(task, delayMs, TimeUnit.MILLISECONDS);
        } finally {
            lock.unlock();
        }
    }

    public void write(OutgoingFrame frame) {
        write(frame, false);
    }

    /**
     * Writes a frame whose response the caller awaits next: immediately, on this thread if possible.
     *
     * @return the link that it was written to; null if it is left to the event loop or was dropped
     */
    public FrameLink writeAwaited(OutgoingFrame frame) {
        return write(frame, true);
    }

    /** Buffers a frame that, like a transacted send, need not leave before the next flush. */
    public void writeDeferred(OutgoingFrame frame) {
        lock.lock();
        try {
            if (link != null) {
                MutableDirectBuffer buffer = begin(frame.maxLength());
                filling.end(frame.encoding().encode(buffer, filling.offset(), header));
                if (filling.length() >= GATHERED_LENGTH) {
                    scheduleFlush();
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /** Writes the buffered frames: immediately, on this thread if possible. */
    public void flushDeferred() {
        lock.lock();
        try {
            sends.close(filling);
            if (link != null && !filling.isEmpty() && !flushHere()) {
                scheduleFlush();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Runs a task on the event loop once the frames so far have left, or were dropped.
     *
     * @return false if that is already so, in which case the task will not run
     */
    boolean afterFlush(Runnable task) {
        lock.lock();
        try {
            sends.close(filling);
            if (filling.isEmpty()) {
                return isFlushing && EventLoops.execute(loop, task);
            }
            filling.afterLastFrame(() -> EventLoops.execute(loop, task));
            scheduleFlush();
            return true;
        } finally {
            lock.unlock();
        }
    }

    private FrameLink write(OutgoingFrame frame, boolean isAwaited) {
        lock.lock();
        try {
            if (link != null) {
                MutableDirectBuffer buffer = begin(frame.maxLength());
                filling.end(frame.encoding().encode(buffer, filling.offset(), header));
                if (isAwaited && flushHere()) {
                    return link;
                }
                scheduleFlush();
            }
            return null;
        } finally {
            lock.unlock();
        }
    }

    private MutableDirectBuffer begin(int maxLength) {
        sends.close(filling);
        return filling.begin(maxLength);
    }

    private void closeBatch() {
        lock.lock();
        try {
            sends.close(filling);
        } finally {
            lock.unlock();
        }
    }

    /** Whether there is a link to write to. */
    public boolean isAttached() {
        lock.lock();
        try {
            return link != null;
        } finally {
            lock.unlock();
        }
    }

    /** Whether frames written from now on reach the broker after all that this connection's sessions have written. */
    public boolean isInOrder() {
        lock.lock();
        try {
            return !filling.hasLargeFrame() && !isFlushingLargeFrame && (link == null || !link.isInterleaving());
        } finally {
            lock.unlock();
        }
    }

    /**
     * Whether frames written from now on reach the broker after one that {@link #writeAwaited} wrote to the other link.
     */
    public boolean isOrderedAfter(FrameLink other) {
        lock.lock();
        try {
            return link != null && other != null && link.sharesSocketWith(other);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Writes a batch of one message, and leaves it open for more if its frame does not leave at once.
     *
     * @param isAwaited whether the caller awaits the response next; if so it is written immediately, on this thread if
     *     possible
     * @return the length that the broker charges to the session's credit for that message
     */
    public int send(int session, SendBatch batch, boolean isAwaited, SessionLock held) {
        return send(session, batch, isAwaited, held, null);
    }

    /** @param onSent unless null, runs on the event loop once the frame has left, if the link lasts until then */
    public int send(int session, SendBatch batch, boolean isAwaited, SessionLock held, Runnable onSent) {
        EncodedMessageSlice message = batch.first();
        int checksum = message.checksum();
        lock.lock();
        try {
            if (link == null) {
                return message.length();
            }
            sends.close(filling);
            EncodedMessageSlice written = fitToLink(message);
            if (written != message) {
                checksum = written.checksum();
            }
            int frameLength = SendFrameEncoder.OVERHEAD + written.length();
            long gatherRoom = GATHERED_LENGTH - filling.length() - frameLength;
            // Transacted sends need not arrive before the commit, whose flush includes them.
            boolean mayWait = batch.isTransacted() && gatherRoom > 0 && onSent == null;
            // Asynchronously confirmed sends are batched, so that they share an fsync.
            boolean isAtOnce = mayFlushHere() && (isAwaited || batch.firstSequence() == 0 && isQuiet());
            int room = (int) Math.min(MessageBatch.MAX_LENGTH - frameLength, mayWait ? gatherRoom : Long.MAX_VALUE);
            boolean mayGrow = written == message && !isAtOnce && onSent == null;
            if (mayGrow && batch.open(room, messageLimit, acceptsCompression, closeBatch)) {
                sends.hold(session, batch, checksum);
            } else {
                sends.encode(filling, session, batch, written, checksum);
            }
            if (onSent != null) {
                filling.afterLastFrame(() -> EventLoops.execute(loop, onSent));
            }
            if (!mayWait && !(isAtOnce && flushHere())) {
                scheduleFlush(held);
            }
            return written.length();
        } finally {
            lock.unlock();
        }
    }

    /** The message may have been accepted and compressed for an earlier link. */
    private EncodedMessageSlice fitToLink(EncodedMessageSlice message) {
        EncodedMessageSlice fitted = !acceptsCompression && message.isCompressed() ? message.decompressed() : message;
        if (isWithinLimit(fitted, fitted.length())) {
            return fitted;
        }
        byte[] placeholder = OmittedMessage.encode();
        return new EncodedMessageSlice(placeholder, 0, placeholder.length);
    }

    /** Reports that a delivery expired before it reached the application. */
    public void expired(int consumer, long deliveryId) {
        lock.lock();
        try {
            if (link != null) {
                MutableDirectBuffer buffer = begin(EXPIRED_LENGTH);
                expired.wrapAndApplyHeader(buffer, filling.offset(), header)
                        .consumer(consumer)
                        .deliveryId(deliveryId);
                filling.end(EXPIRED_LENGTH);
                scheduleFlush();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * @param hasWaited whether the application has recently had to wait for messages
     * @param overdraft how many messages the consumer accepts beyond its credit
     */
    public void consumerCredit(int consumer, int messages, long bytes, boolean hasWaited, int overdraft) {
        lock.lock();
        try {
            if (link != null) {
                MutableDirectBuffer buffer = begin(CREDIT_LENGTH);
                credit.wrapAndApplyHeader(buffer, filling.offset(), header)
                        .consumer(consumer)
                        .messages(messages)
                        .bytes(bytes)
                        .waited((short) (hasWaited ? 1 : 0))
                        .overdraft(overdraft);
                filling.end(CREDIT_LENGTH);
                scheduleFlush();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Whether traffic is so low that waiting for the event loop would not batch anything. */
    private boolean isQuiet() {
        return loop.nowNs() - lastFlushNs > QUIET_NS;
    }

    /** Writes on this thread to avoid waking the event loop, unless that has frames which must go first. */
    private boolean flushHere() {
        if (!mayFlushHere() || !filling.tryWriteDirectly(link)) {
            return false;
        }
        lastFlushNs = loop.nowNs();
        return true;
    }

    private boolean mayFlushHere() {
        return !isFlushScheduled && !isFlushing && !hasTokensToForward() && !scope.hasFailed();
    }

    private boolean hasTokensToForward() {
        CutTokens tokens = cutTokens;
        return tokens != null && tokens.count() != forwardedCount;
    }

    private void scheduleFlush() {
        if (!isFlushScheduled) {
            isFlushScheduled = true;
            loop.execute(flush);
        }
    }

    /** The flush is queued now, which keeps its order among the loop's tasks. */
    private void scheduleFlush(SessionLock held) {
        if (!isFlushScheduled) {
            isFlushScheduled = true;
            loop.lazyExecute(flush);
            held.wakeAfterUnlock(wakeUp);
        }
    }

    private void flush() {
        try {
            flushFrames();
        } catch (Throwable e) {
            scope.fail(e);
        }
    }

    private void flushFrames() {
        for (Runnable task = nextBeforeFlush(); task != null; task = nextBeforeFlush()) {
            task.run();
        }
        FrameLink target = beginFlush();
        try {
            if (target == null || scope.hasFailed()) {
                flushing.clear();
            } else {
                lastFlushNs = loop.nowNs();
                if (hasTokensToForward()) {
                    cutTokens.writeSince(forwardedCount, target);
                    forwardedCount = cutTokens.count();
                }
                flushing.writeTo(target);
            }
        } finally {
            endFlush();
        }
    }

    private FrameLink beginFlush() {
        lock.lock();
        try {
            isFlushScheduled = false;
            sends.close(filling);
            isFlushing = true;
            isFlushingLargeFrame = filling.hasLargeFrame();
            OutgoingFrameBuffer filled = filling;
            filling = flushing;
            flushing = filled;
            if (!beforeFlush.isEmpty()) {
                // This task was added after the others ran, and saw this flush as scheduled although it was too late
                // for it.
                scheduleFlush();
            }
            return link;
        } finally {
            lock.unlock();
        }
    }

    private void endFlush() {
        lock.lock();
        try {
            isFlushing = false;
            isFlushingLargeFrame = false;
        } finally {
            lock.unlock();
        }
    }

    private Runnable nextBeforeFlush() {
        lock.lock();
        try {
            return beforeFlush.poll();
        } finally {
            lock.unlock();
        }
    }
}
