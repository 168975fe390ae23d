package io.epona.broker.transaction;

import io.epona.broker.delivery.MessageStorage;
import io.epona.broker.delivery.QueuedMessageReader;
import io.epona.broker.delivery.SentMessageRouter;
import io.epona.broker.flow.ProducerThrottle;

/**
 * The storage, collaborators and limits that transactions use to buffer and publish their sends.
 *
 * @param canSpill whether sends that do not fit in memory are spilled to the journal
 * @param memoryLimit how many bytes of one transaction stay in memory
 */
public record TransactionDependencies(
        MessageStorage stores,
        SentMessageRouter publisher,
        LargeTransactionStore large,
        QueuedMessageReader reader,
        ProducerThrottle throttle,
        boolean canSpill,
        long memoryLimit) {}
