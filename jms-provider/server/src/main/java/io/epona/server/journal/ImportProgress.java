package io.epona.server.journal;

import io.epona.broker.settings.DuplicateDetection;
import io.epona.jms.admin.DestinationInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.facade.EponaConnection;
import io.epona.jms.facade.EponaSession;
import io.epona.jms.shard.ShardedConnection;
import io.epona.jms.shard.ShardedSession;
import io.epona.server.shell.BrokerLogin;
import io.epona.tools.transfer.DestinationUri;
import io.epona.tools.transfer.ImportCursor;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.Map;

/**
 * Makes an online import idempotent. Each transaction of the import consumes the {@link ImportCursor} and sends the
 * next one. So the progress is atomic with the messages, and another import of the file waits while a transaction is
 * open or in doubt. Confined to one thread.
 */
final class ImportProgress implements AutoCloseable {
    private static final String DUPLICATE_ID = DuplicateDetection.DEFAULT.idKey();

    /** Longer than the broker usually takes to roll back or resolve the transaction of a killed import. */
    private static final long CURSOR_TIMEOUT_MS = 30_000;

    private final BrokerLogin login;
    private final DestinationUri queue;
    private final EponaConnection connection;
    private final EponaSession session;
    private MessageProducer producer;
    private MessageConsumer consumer;
    private boolean holdsCursor;
    private ImportCursor cursor = ImportCursor.START;
    private long currentLine;

    /** Connects, and changes nothing yet. */
    ImportProgress(BrokerLogin login, String fileDigest) throws JMSException {
        this.login = login;
        queue = ImportCursor.queueOf(fileDigest);
        connection = (EponaConnection) login.connect();
        try {
            session = (EponaSession) connection.createSession(Session.SESSION_TRANSACTED);
        } catch (JMSException e) {
            connection.close();
            throw e;
        }
    }

    ShardedConnection connection() {
        return connection.link();
    }

    /** The transacted session in which the import must send. */
    ShardedSession session() {
        return session.protocolSession();
    }

    /** Creates the queue and its first cursor, which duplicate detection drops in each later import. */
    void begin() throws JMSException {
        boolean isEmpty;
        try (EponaAdmin admin = login.connectAdmin()) {
            admin.setQueueProperties(queue.name(), true, ImportCursor.QUEUE_PROPERTIES);
            DestinationInfo info = admin.queue(queue.name());
            isEmpty = info == null || info.messages() == 0;
        }
        producer = session.createProducer(session.createQueue(queue.name()));
        // An offline import may have left its cursor and the duplicate id on a shard that this send would not reach.
        if (isEmpty) {
            Message first = messageOf(ImportCursor.START);
            first.setStringProperty(DUPLICATE_ID, ImportCursor.START_ID);
            producer.send(first);
            session.commit();
        }
        consumer = session.createConsumer(session.createQueue(queue.name()));
        connection.start();
    }

    private Message messageOf(ImportCursor next) throws JMSException {
        Message message = session.createMessage();
        for (Map.Entry<String, String> property : next.properties(queue).entrySet()) {
            message.setStringProperty(property.getKey(), property.getValue());
        }
        return message;
    }

    /**
     * Moves to the message that begins at a line, and returns whether it is imported already. Blocks until the open
     * transaction holds the cursor.
     */
    boolean isImported(long line) throws JMSException {
        currentLine = line;
        if (!holdsCursor) {
            cursor = receiveCursor();
            holdsCursor = true;
        }
        return cursor.covers(line, line);
    }

    private ImportCursor receiveCursor() throws JMSException {
        Message message = consumer.receive(CURSOR_TIMEOUT_MS);
        ImportCursor found = ImportCursor.parse(
                        message == null ? null : message.getStringProperty(ImportCursor.PROPERTY))
                .orElseThrow(() -> new JMSException(
                        "cannot read the import's progress; another import of this file is running, or its queue was changed: progress="
                                + queue));
        if (found.isUnfinishedOffline()) {
            throw new JMSException(
                    "an import of this file into a directory was interrupted, so stop its broker first, and give the directory in place of --url: progress="
                            + queue);
        } else if (found.line() < cursor.line()) {
            throw new JMSException("the broker has lost a part of this import, as in a forced promotion: confirmedLine="
                    + cursor.line() + " foundLine=" + found.line());
        }
        return found;
    }

    /** Adds the next cursor to a transaction that has sent all messages up to the current one. */
    void beforeCommit() throws JMSException {
        cursor = new ImportCursor(currentLine, false);
        producer.send(messageOf(cursor));
        holdsCursor = false;
    }

    DestinationUri queue() {
        return queue;
    }

    @Override
    public void close() throws JMSException {
        connection.close();
    }
}
