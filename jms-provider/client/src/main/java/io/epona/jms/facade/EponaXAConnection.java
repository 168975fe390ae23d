package io.epona.jms.facade;

import io.epona.jms.link.BrokerUriAndCredentials;
import jakarta.jms.JMSException;
import jakarta.jms.XAQueueConnection;
import jakarta.jms.XAQueueSession;
import jakarta.jms.XASession;
import jakarta.jms.XATopicConnection;
import jakarta.jms.XATopicSession;

/**
 * A connection whose XA sessions take part in distributed transactions. It can also create ordinary sessions. Any
 * thread.
 */
public final class EponaXAConnection extends EponaConnection implements XAQueueConnection, XATopicConnection {
    EponaXAConnection(BrokerUriAndCredentials target, ConnectionGroup group, MessagingDomain domain)
            throws JMSException {
        super(target, group, domain);
    }

    @Override
    public XASession createXASession() throws JMSException {
        return new EponaXASession(openXaSession(MessagingDomain.ANY));
    }

    @Override
    public XAQueueSession createXAQueueSession() throws JMSException {
        return new EponaXASession(openXaSession(MessagingDomain.QUEUES));
    }

    @Override
    public XATopicSession createXATopicSession() throws JMSException {
        return new EponaXASession(openXaSession(MessagingDomain.TOPICS));
    }
}
