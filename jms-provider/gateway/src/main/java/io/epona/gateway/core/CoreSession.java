package io.epona.gateway.core;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.DuplicateIdProperties;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.FixedFields;
import io.epona.protocol.wire.DestinationKind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Sends messages in order, within the core's credit. Those beyond it wait here. A full destination stalls all later
 * sends of its session, so independent producers each have their own.
 */
public final class CoreSession {
    private final CoreConnection connection;
    private final CoreFrameWriter frames;
    private final int number;
    private final Mode mode;
    private final ArrayDeque<Operation> waiting = new ArrayDeque<>();
    /** The completions of the sequences after {@link #settledSequence}. */
    private final ArrayDeque<Completion> unconfirmed = new ArrayDeque<>();

    private final Map<Long, CoreError> rejections = new HashMap<>();
    private final List<Runnable> onIdle = new ArrayList<>();
    private final SendWindow window = new SendWindow();
    private final NioBuffer view = new NioBuffer();

    private boolean isOpen;
    private CoreError failure;

    private boolean isStopped;
    private boolean isResolving;
    private boolean isProcessing;
    private boolean isThrottled;
    private long credit;
    private long settledSequence;
    private long confirmedSequence;
    private long transactedSends;

    /** The effect of a failed send on the other sends. */
    public enum Mode {
        /** Nothing. */
        INDEPENDENT,
        /**
         * Those that succeed are a prefix. The core rejects the later ones that it has, and the rest are dropped
         * without being completed. No more may be sent afterwards.
         */
        STOP_AT_FIRST_ERROR,
        /** Their transaction fails. */
        TRANSACTED
    }

    /** A send or, without a message, a step that is to follow the sends before it. */
    private record Operation(byte[] message, Completion completion) {}

    CoreSession(CoreConnection connection, CoreFrameWriter frames, int number, Mode mode) {
        this.connection = connection;
        this.frames = frames;
        this.number = number;
        this.mode = mode;
    }

    int number() {
        return number;
    }

    void onOpened(Long creditBytes, CoreError error) {
        isOpen = true;
        failure = error;
        onCredit(error == null ? creditBytes : 0);
    }

    /**
     * Sends an encoded message, and completes once the core has confirmed or rejected it. A confirmed persistent
     * message is durable. If its destination has no kind, that is resolved and written into the array.
     */
    public void send(byte[] message, Completion completion) {
        connection.addBuffered(message.length);
        waiting.add(new Operation(message, completion));
        int count = mode == Mode.TRANSACTED ? 1 : waiting.size() + unconfirmed.size();
        connection.readBatching().onSend(window.onSend(count), count == 1);
        process();
    }

    /** Runs a step once the earlier sends have gone to the core; with an error if the core has rejected the session. */
    void afterWaiting(Completion step) {
        waiting.add(new Operation(null, step));
        process();
    }

    /** Runs a task once no send is waiting or unconfirmed. */
    public void whenIdle(Runnable task) {
        onIdle.add(task);
        process();
    }

    private void complete(Completion send, CoreError error) {
        if (error != null && mode == Mode.STOP_AT_FIRST_ERROR) {
            isStopped = true;
            while (waiting.size() > (isResolving ? 1 : 0)) {
                release(waiting.removeLast());
            }
        }
        send.done(error);
    }

    /** Closes the session once its sends have completed. It must not be used afterwards. */
    public void close() {
        whenIdle(() -> connection.closeSession(this));
    }

    /** Whether a send outside a transaction has yet to complete. */
    boolean isBusy() {
        return mode != Mode.TRANSACTED && !(waiting.isEmpty() && unconfirmed.isEmpty());
    }

    long position() {
        return settledSequence + transactedSends;
    }

    boolean hasCredit() {
        return credit > 0;
    }

    Mode mode() {
        return mode;
    }

    boolean isReusable() {
        return !hasFailed() && !isStopped;
    }

    /** Null unless the core has rejected the session. */
    public CoreError failure() {
        return failure;
    }

    boolean hasFailed() {
        return failure != null;
    }

    private void process() {
        if (isProcessing) {
            // A completion has called this session.
            return;
        }
        isProcessing = true;
        boolean hasProceeded = true;
        while (hasProceeded && isReady() && !waiting.isEmpty()) {
            hasProceeded = tryProcess(waiting.peek());
        }
        isProcessing = false;
        // A task may continue with the client's frames, whose sends must not fall behind its other requests.
        while (isReady() && waiting.isEmpty() && unconfirmed.isEmpty() && !onIdle.isEmpty()) {
            onIdle.removeFirst().run();
        }
    }

    private boolean isReady() {
        return isOpen && !isResolving && !connection.hasEnded();
    }

    private boolean isTooLong(byte[] message) {
        int excess = message.length - connection.maxMessageLength();
        return excess > 0 && excess > DuplicateIdProperties.trailLength(viewOf(message), 0, message.length);
    }

    private boolean tryProcess(Operation next) {
        byte[] message = next.message();
        if (message == null || failure != null) {
            complete(takeFirst(), failure);
        } else if (isTooLong(message)) {
            complete(takeFirst(), connection.tooLong(message.length));
        } else if (credit <= 0 || !hasKind(message)) {
            return false;
        } else if (mode == Mode.TRANSACTED) {
            credit -= message.length;
            frames.send(number, true, ++transactedSends, viewOf(message));
            takeFirst().done(null);
        } else {
            credit -= message.length;
            unconfirmed.add(takeFirst());
            frames.send(number, false, settledSequence + unconfirmed.size(), viewOf(message));
        }
        return true;
    }

    /** Valid until the next call. */
    private NioBuffer viewOf(byte[] message) {
        view.wrap(message);
        return view;
    }

    private Completion takeFirst() {
        return release(waiting.remove());
    }

    private Completion release(Operation operation) {
        if (operation.message() != null) {
            connection.removeBuffered(operation.message().length);
        }
        return operation.completion();
    }

    /** Whether the message's destination has a kind. If it is not known, the core is asked. */
    private boolean hasKind(byte[] message) {
        if (FixedFields.hasDestinationKind(message)) {
            return true;
        }
        String name = EncodedMessage.of(viewOf(message), 0, message.length).text(MessagePart.DESTINATION);
        DestinationKind kind = connection.destinations().resolvedKind(name);
        if (kind != null) {
            FixedFields.setDestinationKind(message, kind);
            return true;
        }
        isResolving = true;
        connection.destinations().resolveForSends(name, (address, error) -> {
            isResolving = false;
            if (error == null) {
                FixedFields.setDestinationKind(message, address.kind());
            } else if (error.code() == ErrorCode.INVALID_DESTINATION && name.startsWith(Protocol.TEMPORARY_PREFIX)) {
                // The core decides whether a reply to a requester that has gone is dropped or rejected.
                FixedFields.setDestinationKind(message, DestinationKind.QUEUE);
            } else {
                complete(takeFirst(), error);
            }
            process();
        });
        return false;
    }

    /** Commits the transacted sends, none of which may be waiting, together with the deliveries of these consumers. */
    void commit(List<LoadedConsumer> consumers, Completion completion) {
        connection.readBatching().onRequest();
        unconfirmed.add(completion);
        frames.commit(number, settledSequence + unconfirmed.size(), transactedSends, consumers);
        transactedSends = 0;
    }

    /** Discards the transacted sends, and redelivers the deliveries of these consumers. */
    void recover(int request, List<LoadedConsumer> consumers, boolean isUncounted) {
        frames.recover(request, number, consumers, isUncounted);
        transactedSends = 0;
    }

    void setThrottled(boolean isCreditWithheld) {
        isThrottled = isCreditWithheld;
    }

    /** Whether a send waits for credit that the user's quota withholds. */
    boolean isThrottled() {
        return isThrottled && credit <= 0 && !waiting.isEmpty();
    }

    void onCredit(long bytes) {
        credit += bytes;
        process();
    }

    void onConfirmed(long sequence) {
        confirmedSequence = Math.max(confirmedSequence, sequence);
        completeSettled();
    }

    void onRejected(long sequence, CoreError error) {
        // Sequence 0 is a warning for clients that send without sequences.
        if (sequence > settledSequence) {
            rejections.put(sequence, error);
            completeSettled();
        }
    }

    /** Completes sends in order, although a rejection may overtake the confirmations of earlier ones. */
    private void completeSettled() {
        while (!unconfirmed.isEmpty() && !connection.hasEnded()) {
            CoreError error = rejections.isEmpty() ? null : rejections.remove(settledSequence + 1);
            if (error == null && settledSequence >= confirmedSequence) {
                break;
            }
            settledSequence++;
            complete(unconfirmed.remove(), error);
        }
        process();
    }
}
