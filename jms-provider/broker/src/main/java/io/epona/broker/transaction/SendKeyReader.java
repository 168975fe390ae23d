package io.epona.broker.transaction;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.delivery.SentMessage;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.transaction.large.LargeTransaction;
import io.epona.shaded.org.agrona.collections.LongArrayList;

/** Reads the {@link SendKeys} of transactions. Event loop only. */
public final class SendKeyReader {
    /** More spilled sends to a destination count as all its keys. They may be millions, and their entries paged out. */
    private static final int MAX_SPILLED = 10_000;

    private final DestinationRegistry destinations;
    private final SentMessage.Parser parser;
    private final SentMessage parsed = new SentMessage();

    public SendKeyReader(DestinationRegistry destinations, SentMessage.Parser parser) {
        this.destinations = destinations;
        this.parser = parser;
    }

    public SendKeys keysOf(TransactionSendBuffer transaction, long producerId) {
        SendKeys keys = new SendKeys(new long[] {producerId});
        transaction.forEachInMemory(message -> add(keys, message));
        if (transaction.spilled() != null) {
            addSpilled(keys, transaction.spilled());
        }
        return keys;
    }

    /** @param producers the branch's sessions */
    public SendKeys keysOf(XaBranchWork work, LongArrayList producers) {
        SendKeys keys = new SendKeys(producers.toLongArray());
        work.forEachSent((message, _) -> add(keys, message));
        work.spilledSends().forEach(spilled -> addSpilled(keys, spilled.transaction()));
        return keys;
    }

    private void add(SendKeys keys, StoredMessage message) {
        if (parser.parse(message, parsed).isWellFormed()) {
            keys.add(parsed.destinationName(), parsed.isForQueue(), parsed.group());
        }
        parsed.clear();
    }

    private void addSpilled(SendKeys keys, LargeTransaction transaction) {
        for (LargeTransaction.DestinationSends sends : transaction.parts()) {
            SendDestination known = sends.sendDestination();
            MessageQueue queue = destinations.queueByNumber(sends.destination());
            Topic topic = destinations.topicByNumber(sends.destination());
            if (known != null) {
                addSpilled(keys, known.nameText(), known.isQueue(), sends.messages());
            } else if (queue != null) {
                addSpilled(keys, queue.name(), true, sends.messages());
            } else if (topic != null) {
                addSpilled(keys, topic.name(), false, sends.messages());
            }
        }
    }

    private static void addSpilled(SendKeys keys, String destination, boolean isQueue, MessageQueue messages) {
        if (messages.messageCount() > MAX_SPILLED) {
            keys.addAll(destination, isQueue);
        } else {
            messages.entries().forEach((chunk, index) -> keys.add(destination, isQueue, chunk.group(index)));
        }
    }
}
