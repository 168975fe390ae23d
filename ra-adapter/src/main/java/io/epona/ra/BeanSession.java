package io.epona.ra;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.UnavailableException;
import jakarta.resource.spi.endpoint.MessageEndpoint;
import jakarta.resource.spi.endpoint.MessageEndpointFactory;
import java.lang.reflect.Method;
import java.util.function.UnaryOperator;
import javax.transaction.xa.XAResource;

/**
 * Gives one message after the other to one instance of a bean, on the thread that the client has for the session. If the
 * server says so, each message belongs to a transaction, which the server begins and ends.
 */
final class BeanSession implements MessageListener {
    static final Method ON_MESSAGE = onMessageMethod();

    private final MessageEndpointFactory endpoints;
    private final String bean;
    private final Stop stop;
    private final Faults faults;
    private final Session session;
    /** Null without a transaction. */
    private final XAResource resource;

    private MessageEndpoint endpoint;

    private BeanSession(
            MessageEndpointFactory endpoints,
            String bean,
            Stop stop,
            Faults faults,
            Session session,
            XAResource resource) {
        this.endpoints = endpoints;
        this.bean = bean;
        this.stop = stop;
        this.faults = faults;
        this.session = session;
        this.resource = resource;
    }

    private static Method onMessageMethod() {
        try {
            return MessageListener.class.getMethod("onMessage", Message.class);
        } catch (NoSuchMethodException e) {
            throw new AssertionError(e);
        }
    }

    static boolean isTransacted(MessageEndpointFactory endpoints) throws ResourceException {
        try {
            return endpoints.isDeliveryTransacted(ON_MESSAGE);
        } catch (NoSuchMethodException e) {
            throw new ResourceException("bean is no MessageListener", e);
        }
    }

    /**
     * Begins to receive. Blocks until the broker has accepted it.
     *
     * @param resources show the session to the transaction manager
     * @throws UnavailableException if the server has no instance of the bean at this time
     */
    static BeanSession open(
            XAConnection connection,
            BeanSource source,
            MessageEndpointFactory endpoints,
            String bean,
            Stop stop,
            Faults faults,
            UnaryOperator<XAResource> resources)
            throws JMSException, ResourceException {
        boolean isTransacted = isTransacted(endpoints);
        boolean isLazy = ActivationCheck.is(source.spec().getAcknowledgeMode(), ActivationCheck.DUPS_OK);
        Session session = isTransacted
                ? connection.createXASession()
                : connection.createSession(isLazy ? Session.DUPS_OK_ACKNOWLEDGE : Session.AUTO_ACKNOWLEDGE);
        XAResource resource = isTransacted ? resources.apply(((XASession) session).getXAResource()) : null;
        BeanSession opened = new BeanSession(endpoints, bean, stop, faults, session, resource);
        boolean isOpen = false;
        try {
            opened.endpoint = endpoints.createEndpoint(resource);
            source.open(session, connection.getClientID() != null).setMessageListener(opened);
            isOpen = true;
            return opened;
        } finally {
            if (!isOpen) {
                session.close();
                opened.release();
            }
        }
    }

    /** To be called when the session is closed, so that no message comes any more. */
    void release() {
        if (endpoint != null) {
            endpoint.release();
        }
    }

    /** Meanwhile the thread has the bean's name, for who looks at what the server does. */
    @Override
    public void onMessage(Message message) {
        Thread thread = Thread.currentThread();
        String former = thread.getName();
        thread.setName(bean);
        try {
            deliver(message);
        } finally {
            thread.setName(former);
        }
    }

    private void deliver(Message message) {
        if (resource == null) {
            onMessageAlone(message);
            return;
        }
        begin();
        try {
            ((MessageListener) endpoint).onMessage(message);
        } catch (RuntimeException e) {
            // The server has logged it and rolls back, by which the message comes again.
        } finally {
            end();
        }
    }

    /** Without a transaction it is the client that returns the message. The server has logged what the bean threw. */
    private void onMessageAlone(Message message) {
        try {
            ((MessageListener) endpoint).onMessage(message);
        } catch (RuntimeException e) {
            throw new UndeliveredException("bean failed: cause=" + e.getMessage());
        }
    }

    /** Has the server begin a transaction. While it cannot, the message waits here: sent back, it would count as failed. */
    private void begin() {
        while (true) {
            try {
                endpoint.beforeDelivery(ON_MESSAGE);
                return;
            } catch (NoSuchMethodException | ResourceException | RuntimeException e) {
                faults.add("server begins no transaction", e);
            }
            if (!stop.await()) {
                throw new UndeliveredException("bean is being stopped");
            }
            renewEndpoint();
        }
    }

    private void renewEndpoint() {
        try {
            MessageEndpoint former = endpoint;
            endpoint = endpoints.createEndpoint(resource);
            former.release();
        } catch (UnavailableException | RuntimeException e) {
            faults.add("server has no instance of the bean", e);
        }
    }

    private void end() {
        try {
            endpoint.afterDelivery();
        } catch (ResourceException | RuntimeException e) {
            faults.add("transaction of a message failed", e);
        }
    }
}
