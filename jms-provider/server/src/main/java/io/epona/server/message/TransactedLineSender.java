package io.epona.server.message;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;

/** Sends in transactions of a given size; the last one may be smaller. */
final class TransactedLineSender implements LineSender {
    private final Session session;
    private final MessageProducer producer;
    private final SendConfirmationTracker tracker;
    private final int batch;
    private long committedLine;
    private long line;

    TransactedLineSender(Session session, MessageProducer producer, SendConfirmationTracker tracker, int batch) {
        this.session = session;
        this.producer = producer;
        this.tracker = tracker;
        this.batch = batch;
    }

    @Override
    public void send(Message message, long messageLine) {
        line = messageLine;
        try {
            producer.send(message);
            if (line - committedLine == batch) {
                commit();
            }
        } catch (JMSException e) {
            fail(e);
        }
    }

    @Override
    public void finish() {
        try {
            if (line > committedLine && !tracker.hasFailed()) {
                commit();
            }
        } catch (JMSException e) {
            fail(e);
        }
    }

    private void commit() throws JMSException {
        session.commit();
        tracker.confirmed(line - committedLine);
        committedLine = line;
    }

    private void fail(JMSException e) {
        tracker.notConfirmed(committedLine + 1, line, e);
    }
}
