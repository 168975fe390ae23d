package io.epona.ra.inbound;

import io.epona.jms.errors.Backpressure;
import io.epona.logging.AsyncLogger;
import io.epona.ra.config.AdapterPropertyValues;
import io.epona.ra.config.GlassFishFamily;
import io.epona.ra.recovery.MdbXaResource;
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
import jakarta.transaction.Status;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.lang.reflect.Method;
import java.util.function.UnaryOperator;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * Delivers messages serially to one bean instance, on the client's listener thread for the session. If delivery is
 * transacted, each message has its own transaction, which the server begins and completes.
 */
final class MdbDeliverySession implements MessageListener {
    static final Method ON_MESSAGE = onMessageMethod();

    private static final AsyncLogger LOG = AsyncLogger.of(MdbDeliverySession.class);

    private final MessageEndpointFactory endpoints;
    private final TransactionSynchronizationRegistry transactions;
    private final MdbStopSignal stop;
    private final MdbDeliveryFailureLog failures;
    private final Session session;
    /** Null without a transaction. */
    private final XAResource resource;

    private MessageEndpoint endpoint;

    /** Whether the server has enlisted the session during the current delivery. */
    private volatile boolean wasEnlisted;

    private MdbDeliverySession(
            MessageEndpointFactory endpoints,
            TransactionSynchronizationRegistry transactions,
            MdbStopSignal stop,
            MdbDeliveryFailureLog failures,
            Session session,
            UnaryOperator<XAResource> resources) {
        this.endpoints = endpoints;
        this.transactions = transactions;
        this.stop = stop;
        this.failures = failures;
        this.session = session;
        this.resource = resources == null ? null : resources.apply(observed(((XASession) session).getXAResource()));
    }

    private XAResource observed(XAResource own) {
        return new MdbXaResource(own) {
            @Override
            public void start(Xid xid, int flags) throws XAException {
                super.start(xid, flags);
                wasEnlisted = true;
            }
        };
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
            throw new ResourceException("bean is not a MessageListener", e);
        }
    }

    /**
     * Starts consuming. Blocks until the broker has accepted the consumer.
     *
     * @param resources wraps the session's XA resource for the transaction manager
     * @throws UnavailableException if the server has no bean instance available
     */
    static MdbDeliverySession open(
            XAConnection connection,
            MdbDestination destination,
            MessageEndpointFactory endpoints,
            TransactionSynchronizationRegistry transactions,
            MdbStopSignal stop,
            MdbDeliveryFailureLog failures,
            UnaryOperator<XAResource> resources)
            throws JMSException, ResourceException {
        boolean isTransacted = isTransacted(endpoints);
        boolean isDupsOk =
                AdapterPropertyValues.is(destination.config().acknowledgeMode(), AdapterPropertyValues.DUPS_OK);
        Session session = isTransacted
                ? connection.createXASession()
                : connection.createSession(isDupsOk ? Session.DUPS_OK_ACKNOWLEDGE : Session.AUTO_ACKNOWLEDGE);

        MdbDeliverySession opened = new MdbDeliverySession(
                endpoints, transactions, stop, failures, session, isTransacted ? resources : null);
        boolean isOpen = false;
        try {
            opened.endpoint = endpoints.createEndpoint(opened.resource);
            destination
                    .createConsumer(session, connection.getClientID() != null)
                    .setMessageListener(opened);
            isOpen = true;
            return opened;
        } finally {
            if (!isOpen) {
                session.close();
                opened.release();
            }
        }
    }

    /** Releases the bean instance. Call after closing the session, when no further delivery is possible. */
    void release() {
        if (endpoint != null) {
            endpoint.release();
        }
    }

    /** Names the thread after the bean during the delivery, for thread dumps and logs. */
    @Override
    public void onMessage(Message message) {
        Thread thread = Thread.currentThread();
        String former = thread.getName();
        thread.setName(failures.bean());
        try {
            deliver(message);
        } finally {
            thread.setName(former);
        }
    }

    private void deliver(Message message) {
        if (resource != null) {
            deliverInTransaction(message);
        } else if (GlassFishFamily.owns(endpoints)) {
            deliverIfBeanExists(message);
        } else {
            deliverWithoutTransaction(message);
        }
    }

    private void deliverInTransaction(Message message) {
        wasEnlisted = false;
        begin();
        boolean hasReturned = false;
        try {
            ((MessageListener) endpoint).onMessage(message);
            hasReturned = true;
        } catch (RuntimeException e) {
            // Servers wrap a bean's exception, and mark its transaction for rollback.
            onFailure(e, e.getCause() == null && canCommit());
        } finally {
            end(hasReturned);
        }
        if (!wasEnlisted) {
            throw skipped("it began no transaction; see its log");
        }
    }

    /** Without a transaction, the only sign of a bean instance is that the server switches to its class loader. */
    private void deliverIfBeanExists(Message message) {
        Thread thread = Thread.currentThread();
        ClassLoader former = thread.getContextClassLoader();
        ClassLoader server = endpoints.getClass().getClassLoader();
        thread.setContextClassLoader(server);
        try {
            begin();
            try {
                if (thread.getContextClassLoader() == server) {
                    throw skipped("it could not create the bean; see its log");
                }
                deliverWithoutTransaction(message);
            } finally {
                afterDelivery();
            }
        } finally {
            thread.setContextClassLoader(former);
        }
    }

    /**
     * If GlassFish or Payara cannot create the bean, they skip it and its transaction, and return normally, so the
     * session would acknowledge the message. This pauses, and returns the exception that redelivers it without using an
     * attempt.
     */
    private MdbRedeliveryException skipped(String sign) {
        MdbRedeliveryException skipped = new MdbRedeliveryException(sign);
        failures.report("server has rejected a delivery", skipped);
        stop.awaitRetry();
        Backpressure.onBlocked();
        return skipped;
    }

    /**
     * Keeps an undeployment from using up a delivery attempt. WildFly rejects calls shortly before it stops the bean,
     * so a rejection first waits for that stop.
     */
    private void onFailure(RuntimeException failure, boolean isRejection) {
        stop.onFailure();
        boolean isUnavailable = failure.getClass().getName().endsWith(".EJBComponentUnavailableException");
        if ((isRejection || isUnavailable) && stop.awaitRetry()) {
            failures.report("server has rejected a delivery", failure);
        }
        if (isUnavailable || stop.isRequested()) {
            Backpressure.onBlocked();
        }
    }

    private boolean canCommit() {
        return transactions != null && transactions.getTransactionStatus() == Status.STATUS_ACTIVE;
    }

    /** Without a transaction, an exception makes the client redeliver. The server has logged the bean's exception. */
    private void deliverWithoutTransaction(Message message) {
        try {
            ((MessageListener) endpoint).onMessage(message);
        } catch (RuntimeException e) {
            onFailure(e, false);
            throw new MdbRedeliveryException("bean failed: cause=" + e.getMessage());
        }
    }

    /** Retries until the server begins a transaction: requeuing the message would count as a failed delivery. */
    private void begin() {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        while (true) {
            try {
                endpoint.beforeDelivery(ON_MESSAGE);
                return;
            } catch (NoSuchMethodException | ResourceException | RuntimeException e) {
                failures.report("server cannot begin a transaction", e);
                Thread.currentThread().setContextClassLoader(loader);
            }
            if (!stop.awaitRetry()) {
                Backpressure.onBlocked();
                throw new MdbRedeliveryException("bean is being stopped");
            }
            renewEndpoint();
            if (wasEnlisted) {
                // The rollback of the failed attempt requeues the message, so the bean would get it twice.
                Backpressure.onBlocked();
                throw new MdbRedeliveryException("server has abandoned the transaction");
            }
        }
    }

    private void renewEndpoint() {
        try {
            MessageEndpoint former = endpoint;
            endpoint = endpoints.createEndpoint(resource);
            former.release();
        } catch (UnavailableException | RuntimeException e) {
            // A second kind of report would alternate with that of begin(), and defeat the throttling of both.
            LOG.debug("endpoint was not renewed: bean={} cause={}", failures.bean(), e.getMessage());
        }
    }

    /**
     * A server rolls back if the bean fails, but not always if it rejects the call itself, as WildFly does while it
     * undeploys the bean. It would then commit, which acknowledges a message that nobody has processed.
     */
    private void end(boolean hasReturned) {
        try {
            if (!hasReturned && canCommit()) {
                transactions.setRollbackOnly();
            }
        } catch (IllegalStateException e) {
            // The transaction has just timed out, which rolls it back as well.
        }
        afterDelivery();
    }

    private void afterDelivery() {
        try {
            endpoint.afterDelivery();
        } catch (ResourceException | RuntimeException e) {
            failures.report("delivery transaction failed", e);
        }
    }
}
