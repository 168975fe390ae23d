package io.epona.server.journal;

import io.epona.broker.offline.ImportedMessage;
import io.epona.broker.settings.NamePattern;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.message.JmsMessageDecoder;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandErrorReporter;
import io.epona.server.shell.CommandFailedException;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.time.InstantSource;

/** Imports messages into a running broker by sending them in JMS transactions. */
final class BrokerImportTarget implements MessageImportTarget {
    private static final int BATCH_COUNT = 256;
    private static final long BATCH_LENGTH = 4L * 1024 * 1024;

    private final JmsMessageDecoder decoder = new JmsMessageDecoder();
    private final InstantSource clock;
    private final Connection connection;
    private final Session session;
    private final MessageProducer producer;
    private long confirmedCount;
    private long skippedCount;
    private int batchCount;
    private long batchLength;

    private BrokerImportTarget(Connection connection, InstantSource clock) throws JMSException {
        this.connection = connection;
        this.clock = clock;
        session = connection.createSession(Session.SESSION_TRANSACTED);
        producer = session.createProducer(null);
    }

    static BrokerImportTarget connect(String url, InstantSource clock) throws CommandFailedException, JMSException {
        try {
            return new BrokerImportTarget(new EponaConnectionFactory(url).createConnection(), clock);
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(CliExitCode.USAGE, CommandErrorReporter.cause(e), e);
        }
    }

    @Override
    public void add(ImportedMessage message) throws JMSException {
        ImportedMessage.Options options = message.options();
        boolean canExpire = options.expirationMs() != 0;
        long timeToLiveMs = canExpire ? options.expirationMs() - clock.millis() : 0;
        if (canExpire && timeToLiveMs <= 0) {
            skippedCount++;
            return;
        }
        // Decode it like a received message, so that everything is forwarded that a send does not overwrite.
        Message received = decoder.decode(message.encoded(), 0, message.encoded().length, 0);
        Destination destination = destination(message, received);
        int mode = options.isPersistent() ? DeliveryMode.PERSISTENT : DeliveryMode.NON_PERSISTENT;
        producer.send(destination, received, mode, options.priority(), timeToLiveMs);
        batchCount++;
        batchLength += message.encoded().length;
        if (batchCount == BATCH_COUNT || batchLength >= BATCH_LENGTH) {
            confirm();
        }
    }

    private Destination destination(ImportedMessage message, Message received) throws JMSException {
        if (message.isQueue()) {
            return session.createQueue(message.destination());
        }
        // A wildcard pattern is not a valid send target, so use the topic that the message was originally sent to.
        return NamePattern.isPattern(message.destination())
                ? received.getJMSDestination()
                : session.createTopic(message.destination());
    }

    @Override
    public void confirm() throws JMSException {
        if (batchCount > 0) {
            session.commit();
            confirmedCount += batchCount;
            batchCount = 0;
            batchLength = 0;
        }
    }

    @Override
    public long confirmedCount() {
        return confirmedCount;
    }

    @Override
    public long skippedCount() {
        return skippedCount;
    }

    @Override
    public void close() throws JMSException {
        connection.close();
    }
}
