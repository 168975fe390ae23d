package io.epona.server.journal;

import io.epona.broker.settings.DuplicateDetection;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.facade.EponaConnection;
import io.epona.jms.facade.EponaSession;
import io.epona.jms.shard.ShardedConnection;
import io.epona.jms.shard.ShardedSession;
import io.epona.server.shell.BrokerLogin;
import io.epona.tools.offline.ImportCursor;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;

/**
 * Makes an online import idempotent. The file has a queue with a single message, the <em>cursor</em>, which counts the imported entries. Each
 * transaction of the import consumes the cursor and sends the next one. So the count is atomic with the messages, and another import
 * of the file waits while a transaction is open or in doubt. Confined to one thread.
 */
final class ImportProgress implements AutoCloseable {
    private static final String DUPLICATE_ID = DuplicateDetection.DEFAULT.idKey();

    /** Longer than the broker usually takes to roll back or resolve the transaction of a killed import. */
    private static final long CURSOR_TIMEOUT_MS = 30_000;

    private final BrokerLogin login;
    private final String queue;
    private final EponaConnection connection;
    private final EponaSession session;
    private MessageProducer producer;
    private MessageConsumer consumer;
    private boolean holdsCursor;
    private long importedCount;
    private long entryCount;

    /** Connects, and changes nothing yet. */
    ImportProgress(BrokerLogin login, String fileDigest) throws JMSException {
        this.login = login;
        queue = ImportCursor.QUEUE_PREFIX + fileDigest;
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
        try (EponaAdmin admin = login.connectAdmin()) {
            admin.setQueueProperties(queue, true, ImportCursor.QUEUE_PROPERTIES);
        }
        producer = session.createProducer(session.createQueue(queue));
        Message first = newCursor();
        first.setStringProperty(DUPLICATE_ID, ImportCursor.FIRST_ID);
        producer.send(first);
        session.commit();
        consumer = session.createConsumer(session.createQueue(queue));
        connection.start();
    }

    private Message newCursor() throws JMSException {
        Message cursor = session.createMessage();
        cursor.setLongProperty(ImportCursor.COUNT, entryCount);
        // On a partitioned queue, the group keeps all cursors on the shard that has the duplicate id.
        cursor.setStringProperty("JMSXGroupID", queue);
        return cursor;
    }

    /** Moves to the file's next queued message. */
    void onEntry() {
        entryCount++;
    }

    /** Whether the current entry is imported already. Blocks until the open transaction holds the cursor. */
    boolean isImported() throws JMSException {
        if (!holdsCursor) {
            Message cursor = consumer.receive(CURSOR_TIMEOUT_MS);
            if (cursor == null || !(cursor.getObjectProperty(ImportCursor.COUNT) instanceof Long count)) {
                throw new JMSException(
                        "cannot read the import's progress; another import of this file is running, one into the directory"
                                + " was interrupted, or its queue was changed:"
                                + " destination=queue://" + queue);
            }
            if (count < importedCount) {
                throw new JMSException("the broker has lost a part of this import, as in a forced promotion: confirmed="
                        + importedCount + " found=" + count);
            }
            importedCount = count;
            holdsCursor = true;
        }
        return entryCount <= importedCount;
    }

    /** Adds the next cursor to a transaction that has sent all entries up to the current one. */
    void beforeCommit() throws JMSException {
        producer.send(newCursor());
        importedCount = entryCount;
        holdsCursor = false;
    }

    String queue() {
        return queue;
    }

    @Override
    public void close() throws JMSException {
        connection.close();
    }
}
