package io.epona.jms.facade;

import io.epona.buffer.NioBuffer;
import io.epona.jms.destination.EponaDestination;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.SessionSender;
import io.epona.jms.listener.AsyncSend;
import io.epona.jms.listener.CompletionListenerDispatcher;
import io.epona.jms.message.EponaMessage;
import io.epona.jms.message.ForeignMessageCopier;
import io.epona.jms.message.JmsMessageEncoder;
import io.epona.jms.message.MessageIdGenerator;
import io.epona.jms.message.ReceivedDuplicateIds;
import io.epona.jms.migration.ForeignSyntaxCheck;
import io.epona.jms.session.EncodedMessageSlice;
import io.epona.jms.shard.ShardedSession;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.MessageBatch;
import io.epona.protocol.message.DuplicateIdProperties;
import jakarta.jms.CompletionListener;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Sends the JMS messages of a session: sets the headers, encodes, and then waits for the broker or registers a
 * completion listener. A lock serializes the application's thread and completion listeners that send.
 */
final class JmsMessageSender {
    private static final int INITIAL_LENGTH = 512;
    /** A buffer that grew beyond this is not reused. */
    private static final int KEPT_LENGTH = 1024 * 1024;

    private final ReentrantLock lock = new ReentrantLock();
    private final ShardedSession session;
    /** That of shard 0, for the options that all share. */
    private final SessionSender first;

    private final CompletionListenerDispatcher completions;
    private final ForeignSyntaxCheck foreignSyntax;
    private final MessageIdGenerator ids;
    private final ReceivedDuplicateIds receivedIds;

    /** Null before the first send. Weak, so that an idle session keeps no buffer. */
    private Reference<Encoding> spare;

    /** The encoder's flyweights refer to the buffer. */
    private record Encoding(JmsMessageEncoder encoder, NioBuffer buffer) {}

    JmsMessageSender(
            ShardedSession session,
            CompletionListenerDispatcher completions,
            ForeignSyntaxCheck foreignSyntax,
            ReceivedDuplicateIds receivedIds) {
        this.receivedIds = receivedIds;
        this.foreignSyntax = foreignSyntax;
        this.session = session;
        this.first = session.firstSender();
        this.completions = completions;
        this.ids = new MessageIdGenerator(session.producerId());
    }

    /**
     * Sends a message. Without a listener, the broker has confirmed a persistent message on return.
     *
     * @param listener null for a synchronous send
     */
    void send(
            MessageProducer producer,
            EponaDestination destination,
            Message message,
            SendOptions options,
            CompletionListener listener)
            throws JMSException {
        if (message == null) {
            throw JmsExceptionFactory.of(
                    ErrorCode.INVALID_MESSAGE, "message is null: destination=" + destination.name());
        }
        DestinationValidator.requireSendable(destination);
        if (listener != null) {
            completions.awaitRoom(first.timeoutMs(), destination.name());
        }
        ShardedSession.Sent sent;
        lock.lock();
        try {
            EponaMessage own = message instanceof EponaMessage m ? m : ForeignMessageCopier.copyOf(message);
            foreignSyntax.check(own);
            own.borrowTrail(receivedIds);
            do {
                sent = trySend(producer, destination, message, own, options, listener);
            } while (sent == null);
        } finally {
            lock.unlock();
        }
        if (listener == null && sent.sequence() != 0) {
            sent.sender().awaitSent(sent.sequence(), destination.name());
        }
    }

    /**
     * Returns null if it has only waited for the pause of a move. The next attempt sets new headers, so that the pause
     * does not use up the time to live.
     *
     * @param own the message, or the copy of another provider's
     */
    private ShardedSession.Sent trySend(
            MessageProducer producer,
            EponaDestination destination,
            Message message,
            EponaMessage own,
            SendOptions options,
            CompletionListener listener)
            throws JMSException {
        setHeaders(own, destination, options);
        // Another provider has set the JMSXUserID of its message, so that is no claim either.
        boolean isVerified = session.verifiesSender();
        boolean hasClaim = isVerified && own == message && own.claimsSender();
        EncodedMessageSlice encoded = encode(own, isVerified && !hasClaim);
        EncodedMessageSlice written = first.isCompressing() ? encoded.compressed() : encoded;
        if (own != message) {
            // Before the send: the other provider's setters may throw, and a caller that retries must make no
            // copies.
            ForeignMessageCopier.copySendHeaders(own, message);
        }
        String group = own.groupId();
        session.lock().lock();
        try {
            // The broker may reject a claim, so even a non-persistent message is confirmed then.
            ShardedSession.Sent sent = session.sendUnlessPaused(
                    written, options.isPersistent() || hasClaim, listener == null, destination, group);
            if (sent != null && listener != null) {
                completions.add(
                        new AsyncSend(sent.sequence(), message, encoded.length(), listener, sent.sender(), producer));
            }
            return sent;
        } catch (Throwable e) {
            session.lock().scope().failIfUnchecked(e);
            throw e;
        } finally {
            session.lock().unlock();
        }
    }

    private void setHeaders(EponaMessage message, EponaDestination destination, SendOptions options)
            throws JMSException {
        long nowMs = session.lock().unixTimeMs();
        long deliveryTimeMs = Math.max(later(nowMs, options.deliveryDelayMs()), message.foreignDeliveryTimeMs(nowMs));
        message.setJMSDestination(destination);
        message.setJMSDeliveryMode(options.deliveryMode());
        message.setJMSPriority(options.priority());
        message.setJMSTimestamp(options.isTimestampDisabled() ? 0 : nowMs);
        message.setJMSDeliveryTime(deliveryTimeMs);
        message.setDelayed(deliveryTimeMs > nowMs);
        message.setJMSExpiration(options.timeToLiveMs() == 0 ? 0 : later(nowMs, options.timeToLiveMs()));
        if (options.isMessageIdDisabled()) {
            message.setJMSMessageID(null);
        } else {
            ids.assignTo(message);
        }
    }

    private static long later(long nowMs, long durationMs) {
        return durationMs > Long.MAX_VALUE - nowMs ? Long.MAX_VALUE : nowMs + durationMs;
    }

    private EncodedMessageSlice encode(EponaMessage message, boolean omitsSender) throws JMSException {
        Encoding encoding = spare == null ? null : spare.get();
        if (encoding == null) {
            encoding = new Encoding(new JmsMessageEncoder(MessageBatch.MAX_LENGTH), NioBuffer.growable(INITIAL_LENGTH));
            spare = new WeakReference<>(encoding);
        }
        NioBuffer buffer = encoding.buffer();
        // The send checks the exact limit, from which the trail is exempt.
        int room = message.hasTrail() ? DuplicateIdProperties.MAX_TRAIL_PROPERTY_LENGTH : 0;
        int length = encoding.encoder().encode(message, buffer, 0, session.messageLimit() + room, omitsSender);
        if (buffer.capacity() > KEPT_LENGTH) {
            spare = null;
        }
        return new EncodedMessageSlice(
                buffer.byteArray(),
                buffer.wrapAdjustment(),
                length,
                encoding.encoder().takeSharedBody());
    }
}
