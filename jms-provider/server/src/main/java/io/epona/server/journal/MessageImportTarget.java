package io.epona.server.journal;

import io.epona.broker.offline.ImportedMessage;
import io.epona.broker.offline.InvalidImportMessageException;
import jakarta.jms.JMSException;
import java.io.IOException;

/** The destination of an import: a running broker or a journal. Confined to one thread. */
interface MessageImportTarget extends AutoCloseable {
    /**
     * Adds a message. It is durable only after {@link #confirm}, or after the target has confirmed a batch on its own.
     */
    void add(ImportedMessage message) throws InvalidImportMessageException, IOException, JMSException;

    /** Waits until all messages are confirmed. */
    void confirm() throws IOException, JMSException;

    /** Returns the number of messages that the target has confirmed. */
    long confirmedCount();

    /** Returns the number of added messages that were skipped, because they had expired or had no subscription. */
    long skippedCount();

    @Override
    void close() throws JMSException;
}
