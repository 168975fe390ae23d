package io.epona.broker.transaction;

import io.epona.broker.agent.Throttle;
import io.epona.broker.delivery.MessageReader;
import io.epona.broker.delivery.Publisher;
import io.epona.broker.delivery.Stores;

/**
 * The storage, collaborators and limits that transactions use to buffer and publish their sends.
 *
 * @param canSpill whether sends that do not fit in memory are spilled to the journal
 * @param memoryLimit how many bytes of one transaction stay in memory
 */
public record TransactionSpace(
        Stores stores,
        Publisher publisher,
        LargeTransactions large,
        MessageReader reader,
        Throttle throttle,
        boolean canSpill,
        long memoryLimit) {}
