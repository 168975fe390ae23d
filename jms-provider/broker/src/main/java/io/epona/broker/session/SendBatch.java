package io.epona.broker.session;

import io.epona.broker.destination.delivery.SentMessage;
import io.epona.broker.destination.flow.SendMode;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import java.util.ArrayList;
import java.util.List;

/**
 * The parsed messages of a send frame that have no outcome yet. Outcomes are decided from the front. Reused; event loop
 * only.
 */
final class SendBatch {
    private final SentMessage.Parser parser;

    /** The messages so far, followed by spare ones. */
    private final List<SentMessage> messages = new ArrayList<>(1);

    private int head;
    private int tail;
    private long firstSequence;
    private SendMode mode;
    private long arrival;

    SendBatch(SentMessage.Parser parser) {
        this.parser = parser;
    }

    /**
     * @param sequence that of the first message; 0 if the client expects no confirmations
     * @param newArrival see {@link SendAdmission#arrival}
     */
    void begin(long sequence, SendMode newMode, long newArrival) {
        assert tail == 0 : "previous batch was not cleared";
        firstSequence = sequence;
        mode = newMode;
        arrival = newArrival;
    }

    /** Parses and appends a message. */
    SentMessage add(StoredMessage message) {
        if (tail == messages.size()) {
            messages.add(new SentMessage());
        }
        return parser.parse(message, messages.get(tail++));
    }

    /** Parses a message in place of the one that was added last. */
    SentMessage replaceLast(StoredMessage message) {
        return parser.parse(message, messages.get(tail - 1));
    }

    SendMode mode() {
        return mode;
    }

    long arrival() {
        return arrival;
    }

    /** The sequence of the first message, or of the next one if the batch is empty. */
    long sequence() {
        return firstSequence == 0 ? 0 : firstSequence + head;
    }

    /** Whether no message has been removed yet. */
    boolean isWhole() {
        return head == 0;
    }

    int size() {
        return tail - head;
    }

    SentMessage get(int index) {
        return messages.get(head + index);
    }

    /** A view of the first messages. */
    List<SentMessage> first(int count) {
        return messages.subList(head, head + count);
    }

    /** Removes the first messages, which have their outcome. */
    void remove(int count) {
        head += count;
    }

    void clear() {
        for (int i = 0; i < tail; i++) {
            messages.get(i).clear();
        }
        head = 0;
        tail = 0;
    }
}
