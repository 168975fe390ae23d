package io.epona.broker.session;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.flow.BlockedSendQueue;
import io.epona.broker.store.InMemoryMessageStore;
import io.epona.broker.store.JournalEffectWriter.StoredMessage;
import io.epona.broker.store.ReferenceCountCheck;
import io.epona.buffer.NioBuffer;

/** A send that waits until its destination accepts messages. The message is kept in memory meanwhile. */
record BlockedSend(
        BrokerSendPipeline pipeline, InMemoryMessageStore memory, long sequence, boolean isTransacted, long slot)
        implements BlockedSendQueue.BlockedOperation {
    static BlockedSend of(
            BrokerSendPipeline pipeline,
            InMemoryMessageStore memory,
            long sequence,
            boolean isTransacted,
            StoredMessage message) {
        long slot = memory.store(message);
        return new BlockedSend(pipeline, memory, sequence, isTransacted, slot);
    }

    @Override
    public DestinationSendGate attempt() {
        DestinationSendGate obstacle = pipeline.trySend(sequence, isTransacted, memory.message(slot, new NioBuffer()));
        if (obstacle == null) {
            drop();
        }
        return obstacle;
    }

    @Override
    public void reject(DestinationSendGate obstacle, long waitedMs) {
        pipeline.onTimeout(sequence, memory.length(slot), obstacle, waitedMs);
        drop();
    }

    @Override
    public void drop() {
        memory.release(slot);
    }

    @Override
    public void audit(ReferenceCountCheck audit) {
        audit.addSlot(slot);
    }
}
