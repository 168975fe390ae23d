package io.epona.jms.facade;

import jakarta.jms.JMSException;
import jakarta.jms.QueueSession;
import jakarta.jms.Session;
import jakarta.jms.TopicSession;
import jakarta.jms.XAQueueSession;
import jakarta.jms.XATopicSession;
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
        super(session.state(), session.domain());
        this.session = session;
        this.resource = EponaXAResource.of(session.state());
    }

    @Override
    public Session getSession() throws JMSException {
        state().checkOpen();
        return session;
    }

    @Override
    public QueueSession getQueueSession() throws JMSException {
        state().checkOpen();
        return session;
    }

    @Override
    public TopicSession getTopicSession() throws JMSException {
        state().checkOpen();
        return session;
    }

    @Override
    public XAResource getXAResource() {
        return resource;
    }
}
