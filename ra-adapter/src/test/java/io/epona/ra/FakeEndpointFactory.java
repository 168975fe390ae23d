package io.epona.ra;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.UnavailableException;
import jakarta.resource.spi.endpoint.MessageEndpoint;
import jakarta.resource.spi.endpoint.MessageEndpointFactory;
import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import jakarta.transaction.TransactionManager;
import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.XAResource;

/** A fake container for a message-driven bean. With a transaction manager, each delivery has a transaction. */
final class FakeEndpointFactory implements MessageEndpointFactory {
    private final TransactionManager transactions;
    private final int instanceLimit;
    private final Code code;
    private final AtomicInteger instances = new AtomicInteger();
    private final AtomicInteger rejections = new AtomicInteger();
    private volatile boolean isSkipping;
    private volatile boolean isAbandoning;
    private volatile XAResource newest;
    private Class<?> type = FakeEndpointFactory.class;
    private String activationName = "test";

    /** The application code. */
    interface Code {
        void onMessage(Message message) throws JMSException;
    }

    /** @param transactions null for a bean without container-managed transactions */
    FakeEndpointFactory(TransactionManager transactions, int instanceLimit, Code code) {
        this.transactions = transactions;
        this.instanceLimit = instanceLimit;
        this.code = code;
    }

    /** Sets what the server reports about the bean. */
    void declare(Class<?> beanClass, String name) {
        type = beanClass;
        activationName = name;
    }

    /** Fails the next delivery before it reaches the bean, and leaves its transaction active. */
    void rejectNextDelivery() {
        rejections.set(1);
    }

    /** Ignores the next delivery without an exception or a transaction. */
    void skipNextDelivery() {
        isSkipping = true;
    }

    /** Enlists the session for the next delivery, and then rolls back and fails before it reaches the bean. */
    void abandonNextTransaction() {
        isAbandoning = true;
    }

    int instances() {
        return instances.get();
    }

    /** The XA resource of the newest instance, or null. */
    XAResource resource() {
        return newest;
    }

    @Override
    public MessageEndpoint createEndpoint(XAResource resource) throws UnavailableException {
        if (instances.incrementAndGet() > instanceLimit) {
            instances.decrementAndGet();
            throw new UnavailableException("all instances are in use");
        }
        newest = resource;
        return new Instance(resource);
    }

    @Override
    public MessageEndpoint createEndpoint(XAResource resource, long timeoutMs) throws UnavailableException {
        return createEndpoint(resource);
    }

    @Override
    public boolean isDeliveryTransacted(Method method) {
        return transactions != null;
    }

    @Override
    public String getActivationName() {
        return activationName;
    }

    @Override
    public Class<?> getEndpointClass() {
        return type;
    }

    private final class Instance implements MessageEndpoint, MessageListener {
        private final XAResource resource;

        Instance(XAResource resource) {
            this.resource = resource;
        }

        @Override
        public void beforeDelivery(Method method) throws ResourceException {
            FakeServerJndi.enterBean();
            if (transactions == null || isSkipping) {
                return;
            }
            try {
                transactions.begin();
                if (resource != null) {
                    transactions.getTransaction().enlistResource(resource);
                }
                if (isAbandoning) {
                    isAbandoning = false;
                    transactions.rollback();
                    throw new ResourceException("transaction is abandoned");
                }
            } catch (jakarta.transaction.NotSupportedException | SystemException | RollbackException e) {
                throw new ResourceException(e);
            }
        }

        @Override
        public void onMessage(Message message) {
            if (isSkipping) {
                return;
            } else if (rejections.compareAndSet(1, 0)) {
                throw new IllegalStateException("component is shutting down");
            }
            try {
                code.onMessage(message);
            } catch (JMSException | RuntimeException e) {
                rollBackLater();
                throw new IllegalStateException(e);
            }
        }

        private void rollBackLater() {
            try {
                if (transactions != null) {
                    transactions.setRollbackOnly();
                }
            } catch (SystemException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public void afterDelivery() throws ResourceException {
            FakeServerJndi.leaveBean();
            if (transactions == null || isSkipping) {
                isSkipping = false;
                return;
            }
            try {
                if (transactions.getStatus() == jakarta.transaction.Status.STATUS_MARKED_ROLLBACK) {
                    transactions.rollback();
                } else {
                    transactions.commit();
                }
            } catch (Exception e) {
                throw new ResourceException(e);
            }
        }

        @Override
        public void release() {
            instances.decrementAndGet();
        }
    }
}
