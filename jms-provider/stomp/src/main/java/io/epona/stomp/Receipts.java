package io.epona.stomp;

import io.epona.gateway.core.Completion;
import io.epona.gateway.core.CoreError;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The outcomes of a connection's frames, in the order of the frames. A receipt is written once its frame and all
 * earlier ones have succeeded, so none follows a frame that has failed.
 */
final class Receipts {
    private static final int MAX_PENDING_BYTES = 1024 * 1024;
    private static final int ENTRY_BYTES = 64;

    private final Consumer<String> writer;
    private final Consumer<CoreError> onFailure;
    private final ArrayDeque<Outcome> pending = new ArrayDeque<>();
    private long pendingBytes;

    /** The outcome of one frame. */
    final class Outcome implements Completion {
        /** Null if the frame asks for no receipt. */
        private final String receiptId;

        private boolean isDone;
        private CoreError error;

        private Outcome(String receiptId) {
            this.receiptId = receiptId;
        }

        @Override
        public void done(CoreError newError) {
            if (!isDone) {
                isDone = true;
                error = newError;
                writeCompleted();
                if (error != null) {
                    onFailure.accept(error);
                }
            }
        }

        String receiptId() {
            return receiptId;
        }

        CoreError error() {
            return error;
        }

        private int bytes() {
            return ENTRY_BYTES + (receiptId == null ? 0 : receiptId.length());
        }
    }

    Receipts(Consumer<String> writer, Consumer<CoreError> onFailure) {
        this.writer = writer;
        this.onFailure = onFailure;
    }

    /** Registers the next frame. */
    Outcome add(String receiptId) {
        Outcome outcome = new Outcome(receiptId);
        pending.add(outcome);
        pendingBytes += outcome.bytes();
        return outcome;
    }

    private void writeCompleted() {
        while (!pending.isEmpty() && pending.peek().isDone && pending.peek().error == null) {
            Outcome first = pending.remove();
            pendingBytes -= first.bytes();
            if (first.receiptId != null) {
                writer.accept(first.receiptId);
            }
        }
    }

    /** The earliest frame that has failed. */
    Optional<Outcome> firstFailure() {
        return pending.stream().filter(outcome -> outcome.error != null).findFirst();
    }

    /** Whether every frame so far has succeeded. */
    boolean isEmpty() {
        return pending.isEmpty();
    }

    boolean isCongested() {
        return pendingBytes > MAX_PENDING_BYTES;
    }

    long heldBytes() {
        return pendingBytes;
    }
}
