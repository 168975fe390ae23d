package io.epona.jms;

import jakarta.jms.BytesMessage;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageListener;
import jakarta.jms.MessageProducer;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import jakarta.jms.QueueBrowser;
import jakarta.jms.QueueSession;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TemporaryTopic;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import jakarta.jms.TopicSession;
import jakarta.jms.TopicSubscriber;
import jakarta.jms.XAQueueSession;
import jakarta.jms.XATopicSession;
import java.io.Serializable;
import javax.transaction.xa.XAResource;

/**
 * An XA session. Work between a start and an end of its {@link XAResource} belongs to a transaction that the
 * transaction manager completes. At other times each send and receive takes effect by itself, as with {@link
 * Session#AUTO_ACKNOWLEDGE}.
 */
final class EponaXASession extends EponaSession implements XAQueueSession, XATopicSession {
    /** The same session without the XA interfaces, which containers give to applications. */
    private final EponaSession session;

    private final XAResource resource;

    EponaXASession(EponaSession session) {
        super(session.core(), session.domain());
        this.session = session;
        this.resource = EponaXAResource.of(session.core());
    }

    @Override
    public Session getSession() throws JMSException {
        core().checkOpen();
        return session;
    }

    @Override
    public QueueSession getQueueSession() throws JMSException {
        core().checkOpen();
        return session;
    }

    @Override
    public TopicSession getTopicSession() throws JMSException {
        core().checkOpen();
        return session;
    }

    @Override
    public XAResource getXAResource() {
        return resource;
    }

}
