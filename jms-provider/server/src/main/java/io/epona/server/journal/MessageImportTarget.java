package io.epona.server.journal;

import io.epona.tools.transfer.InvalidImportException;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The destination of an import: a running broker or a journal. Confined to one thread. */
interface MessageImportTarget extends AutoCloseable {
    /**
     * Checks that the import is possible, without changing anything.
     *
     * @param err receives what will differ from the source
     * @throws InvalidImportException if it is not
     */
    void check(ExportFileSurvey survey, PrintWriter err) throws InvalidImportException, IOException, JMSException;

    /** Whether the target has this queue, as far as the user may know. */
    boolean hasQueue(String name) throws JMSException;

    /** Whether this import skips what an earlier one has recorded. */
    boolean isOnce();

    /** Creates what the messages need. */
    void begin() throws InvalidImportException, JMSException;

    /**
     * Adds a message. It is durable only after {@link #confirm}, or after the target has confirmed a batch on its own.
     *
     * @param entry a line of the export
     * @param line its number
     */
    void add(Map<String, Object> entry, long line) throws InvalidImportException, IOException, JMSException;

    /**
     * Whether the last message has covered this line, too. An import that began at the line would repeat that message.
     */
    default boolean isCovered(Map<String, Object> entry) throws InvalidImportException {
        return false;
    }

    /** Tells the operator how to continue an import that has confirmed the messages before a line. */
    default String resumeAdvice(long line) {
        return isOnce() ? "repeat the command" : "continue with --from-line " + line;
    }

    /** Waits until all messages are confirmed. */
    void confirm() throws IOException, JMSException;

    /** Adds what follows the messages, and waits until everything is confirmed. */
    void finish() throws InvalidImportException, IOException, JMSException;

    /** Whether every added message is confirmed or skipped. */
    boolean isConfirmed();

    /** Describes the messages that the target confirmed and then discarded, unless the user has accepted that. */
    default Optional<String> unacceptedLoss() {
        return Optional.empty();
    }

    /** Returns the number of messages that the target has stored and confirmed. */
    long confirmedCount();

    /** Returns the number of added messages that were skipped. */
    long skippedCount();

    /** Describes the messages that were skipped or changed. */
    List<String> warnings();

    @Override
    void close() throws JMSException;
}
