package io.epona.jms.facade;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.ErrorCode;
import jakarta.jms.BytesMessage;
import jakarta.jms.ConnectionMetaData;
import jakarta.jms.Destination;
import jakarta.jms.ExceptionListener;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import jakarta.jms.QueueBrowser;
import jakarta.jms.StreamMessage;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TemporaryTopic;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import java.io.Serializable;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The simplified API: a session on a connection that other contexts may share. The session is opened lazily, so that a
 * client id can be set first. The threading rules of a session apply.
 */
sealed class EponaContext implements JMSContext permits EponaXAContext {
    private final SharedJmsContextConnection shared;
    private final EponaConnection connection;
    private final int mode;
    private final ReentrantLock lock = new ReentrantLock();
    /** Held while the session is opened. That blocks during an outage, which must not delay a close. */
    private final ReentrantLock opening = new ReentrantLock();
    /** Held during a close. */
    private final ReentrantLock closing = new ReentrantLock();

    private EponaSession session;
    private boolean isClosed;
    private volatile boolean isAutoStarting = true;

    EponaContext(SharedJmsContextConnection shared, int mode) {
        this.shared = shared;
        this.connection = shared.connection();
        this.mode = mode;
    }

    /** @throws jakarta.jms.JMSRuntimeException if the mode is invalid */
    static void requireMode(int mode) {
        UncheckedJmsCalls.run(() -> SessionModeValidator.requireMode(mode));
    }

    /** Returns the connection; throws if this context is closed, even if other contexts keep the connection open. */
    private EponaConnection connection() throws JMSException {
        lock.lock();
        try {
            checkOpen();
            return connection;
        } finally {
            lock.unlock();
        }
    }

    /** Returns the session, opening it if necessary. */
    EponaSession session() throws JMSException {
        EponaSession current = adopt(null);
        return current == null ? open() : current;
    }

    private EponaSession open() throws JMSException {
        opening.lock();
        try {
            EponaSession current = adopt(null);
            if (current != null) {
                return current;
            }
            EponaSession opened = openSession(connection);
            try {
                return adopt(opened);
            } catch (JMSException closed) {
                opened.close();
                throw closed;
            }
        } finally {
            opening.unlock();
        }
    }

    EponaSession openSession(EponaConnection owner) throws JMSException {
        return owner.open(mode, MessagingDomain.ANY);
    }

    /** Returns the session, after setting it to the given one, which may be null, if there is none yet. */
    private EponaSession adopt(EponaSession opened) throws JMSException {
        lock.lock();
        try {
            checkOpen();
            if (session == null) {
                session = opened;
            }
            return session;
        } finally {
            lock.unlock();
        }
    }

    private void checkOpen() throws JMSException {
        if (isClosed) {
            throw JmsExceptionFactory.of(ErrorCode.CLOSED, "context is closed");
        }
    }

    @Override
    public JMSContext createContext(int sessionMode) {
        requireMode(sessionMode);
        UncheckedJmsCalls.run(this::session);
        return new EponaContext(shared.addUser(), sessionMode);
    }

    @Override
    public JMSProducer createProducer() {
        return new EponaContextProducer(UncheckedJmsCalls.get(() -> session().state()));
    }

    @Override
    public String getClientID() {
        return UncheckedJmsCalls.get(() -> connection().getClientID());
    }

    @Override
    public void setClientID(String clientId) {
        UncheckedJmsCalls.run(() -> connection().setClientID(clientId));
    }

    @Override
    public ConnectionMetaData getMetaData() {
        return UncheckedJmsCalls.get(() -> connection().getMetaData());
    }

    @Override
    public ExceptionListener getExceptionListener() {
        return UncheckedJmsCalls.get(() -> connection().getExceptionListener());
    }

    @Override
    public void setExceptionListener(ExceptionListener listener) {
        UncheckedJmsCalls.run(() -> connection().setExceptionListener(listener));
    }

    @Override
    public void start() {
        UncheckedJmsCalls.run(() -> connection().start());
    }

    @Override
    public void stop() {
        UncheckedJmsCalls.run(() -> connection().stop());
    }

    @Override
    public void setAutoStart(boolean isAutoStart) {
        UncheckedJmsCalls.run(this::connection);
        isAutoStarting = isAutoStart;
    }

    @Override
    public boolean getAutoStart() {
        UncheckedJmsCalls.run(this::connection);
        return isAutoStarting;
    }

    /**
     * Like {@link EponaConnection#close}, blocks until running listeners have returned, which can use the context until
     * then, and acknowledgements are durable. A second call waits too.
     */
    @Override
    public void close() {
        UncheckedJmsCalls.run(() -> {
            JmsSessionState open = sessionIfOpened();
            if (open != null) {
                open.checkNotInListener("JMSContext.close");
                open.closer().endListeners();
            }
            closing.lock();
            try {
                if (markClosed()) {
                    end();
                }
            } finally {
                closing.unlock();
            }
        });
    }

    private JmsSessionState sessionIfOpened() {
        lock.lock();
        try {
            return session == null ? null : session.state();
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether it was open. */
    private boolean markClosed() {
        lock.lock();
        try {
            boolean wasOpen = !isClosed;
            isClosed = true;
            return wasOpen;
        } finally {
            lock.unlock();
        }
    }

    private void end() throws JMSException {
        if (shared.removeUser()) {
            connection.close();
        } else if (session != null) {
            session.close();
        }
    }

    @Override
    public BytesMessage createBytesMessage() {
        return UncheckedJmsCalls.get(() -> session().createBytesMessage());
    }

    @Override
    public MapMessage createMapMessage() {
        return UncheckedJmsCalls.get(() -> session().createMapMessage());
    }

    @Override
    public Message createMessage() {
        return UncheckedJmsCalls.get(() -> session().createMessage());
    }

    @Override
    public ObjectMessage createObjectMessage() {
        return UncheckedJmsCalls.get(() -> session().createObjectMessage());
    }

    @Override
    public ObjectMessage createObjectMessage(Serializable object) {
        return UncheckedJmsCalls.get(() -> session().createObjectMessage(object));
    }

    @Override
    public StreamMessage createStreamMessage() {
        return UncheckedJmsCalls.get(() -> session().createStreamMessage());
    }

    @Override
    public TextMessage createTextMessage() {
        return UncheckedJmsCalls.get(() -> session().createTextMessage());
    }

    @Override
    public TextMessage createTextMessage(String text) {
        return UncheckedJmsCalls.get(() -> session().createTextMessage(text));
    }

    @Override
    public boolean getTransacted() {
        UncheckedJmsCalls.run(this::connection);
        return mode == SESSION_TRANSACTED;
    }

    @Override
    public int getSessionMode() {
        UncheckedJmsCalls.run(this::connection);
        return mode;
    }

    @Override
    public void commit() {
        UncheckedJmsCalls.run(() -> session().commit());
    }

    @Override
    public void rollback() {
        UncheckedJmsCalls.run(() -> session().rollback());
    }

    @Override
    public void recover() {
        UncheckedJmsCalls.run(() -> session().recover());
    }

    @Override
    public void acknowledge() {
        UncheckedJmsCalls.run(() -> session().state().acknowledge());
    }

    private JMSConsumer consumer(UncheckedJmsCalls.Call<MessageConsumer> open) {
        return UncheckedJmsCalls.get(() -> {
            EponaConsumer consumer = (EponaConsumer) open.call();
            if (isAutoStarting) {
                connection.start();
            }
            return new EponaContextConsumer(consumer);
        });
    }

    @Override
    public JMSConsumer createConsumer(Destination destination) {
        return consumer(() -> session().createConsumer(destination));
    }

    @Override
    public JMSConsumer createConsumer(Destination destination, String selector) {
        return consumer(() -> session().createConsumer(destination, selector));
    }

    @Override
    public JMSConsumer createConsumer(Destination destination, String selector, boolean isNoLocal) {
        return consumer(() -> session().createConsumer(destination, selector, isNoLocal));
    }

    @Override
    public JMSConsumer createDurableConsumer(Topic topic, String name) {
        return consumer(() -> session().createDurableConsumer(topic, name));
    }

    @Override
    public JMSConsumer createDurableConsumer(Topic topic, String name, String selector, boolean isNoLocal) {
        return consumer(() -> session().createDurableConsumer(topic, name, selector, isNoLocal));
    }

    @Override
    public JMSConsumer createSharedDurableConsumer(Topic topic, String name) {
        return consumer(() -> session().createSharedDurableConsumer(topic, name));
    }

    @Override
    public JMSConsumer createSharedDurableConsumer(Topic topic, String name, String selector) {
        return consumer(() -> session().createSharedDurableConsumer(topic, name, selector));
    }

    @Override
    public JMSConsumer createSharedConsumer(Topic topic, String name) {
        return consumer(() -> session().createSharedConsumer(topic, name));
    }

    @Override
    public JMSConsumer createSharedConsumer(Topic topic, String name, String selector) {
        return consumer(() -> session().createSharedConsumer(topic, name, selector));
    }

    @Override
    public Queue createQueue(String name) {
        return UncheckedJmsCalls.get(() -> session().createQueue(name));
    }

    @Override
    public Topic createTopic(String name) {
        return UncheckedJmsCalls.get(() -> session().createTopic(name));
    }

    @Override
    public QueueBrowser createBrowser(Queue queue) {
        return UncheckedJmsCalls.get(() -> session().createBrowser(queue));
    }

    @Override
    public QueueBrowser createBrowser(Queue queue, String selector) {
        return UncheckedJmsCalls.get(() -> session().createBrowser(queue, selector));
    }

    @Override
    public TemporaryQueue createTemporaryQueue() {
        return UncheckedJmsCalls.get(() -> session().createTemporaryQueue());
    }

    @Override
    public TemporaryTopic createTemporaryTopic() {
        return UncheckedJmsCalls.get(() -> session().createTemporaryTopic());
    }

    @Override
    public void unsubscribe(String name) {
        UncheckedJmsCalls.run(() -> session().unsubscribe(name));
    }
}
