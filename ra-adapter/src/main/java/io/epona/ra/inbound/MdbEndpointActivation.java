package io.epona.ra.inbound;

import io.epona.jms.EponaRuntime;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.loop.SharedDaemonThreadFactory;
import io.epona.ra.config.ConnectionParameters;
import io.epona.ra.recovery.MdbXaResourceFactory;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.XAConnection;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.InvalidPropertyException;
import jakarta.resource.spi.UnavailableException;
import jakarta.resource.spi.endpoint.MessageEndpoint;
import jakarta.resource.spi.endpoint.MessageEndpointFactory;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import javax.naming.NamingException;
import javax.transaction.xa.XAResource;

/**
 * The activation of one message-driven bean, from deployment to undeployment: a connection with one session for each
 * concurrent delivery. Failures are retried indefinitely, so the broker may start after the server, or restart.
 *
 * <p>It connects on its own threads, which exit once it is connected. A thread of the server's pool would leak the
 * class loader of an undeployed adapter: WildFly's threads retain their last task until they get another.
 *
 * <p>Thread-safe. The lock is held while connecting, so {@link #stop} waits for an attempt in progress.
 */
public final class MdbEndpointActivation {
    private static final AsyncLogger LOG = AsyncLogger.of(MdbEndpointActivation.class);
    /** How often an unbound {@code destination} is looked up again: a server deploys its archives in parallel. */
    private static final int LOOKUP_RETRIES = 30;
    /** Fewer for a durable subscription, because it waits for them. */
    private static final int DURABLE_LOOKUP_RETRIES = 5;

    private final EponaRuntime runtime;
    private final MdbXaResourceFactory xaResources;
    private final TransactionSynchronizationRegistry transactions;
    private final MessageEndpointFactory endpoints;
    private final MdbActivationConfig config;
    private final MdbMetadata declared;
    private final String name;
    /** The server's context class loader for this bean, needed for its JNDI lookups. */
    private final ClassLoader contextClassLoader = Thread.currentThread().getContextClassLoader();

    private final MdbDeliveryFailureLog failures;
    private final MdbRedeliverySettings redelivery;
    private final MdbStopSignal stop = new MdbStopSignal(this::stopIfUndeployed);
    private final List<MdbDeliverySession> sessions = new ArrayList<>();
    private XAConnection connection;
    private MdbDestination destination;
    private UnaryOperator<XAResource> resources;
    private boolean isOpening;
    private int lookupsLeft;
    private volatile boolean hasHadSession;

    public MdbEndpointActivation(
            EponaRuntime runtime,
            MdbXaResourceFactory xaResources,
            TransactionSynchronizationRegistry transactions,
            MessageEndpointFactory endpoints,
            MdbActivationConfig config,
            MdbMetadata declared) {
        this.runtime = runtime;
        this.xaResources = xaResources;
        this.transactions = transactions;
        this.endpoints = endpoints;
        this.config = config;
        this.declared = declared;
        name = declared.name();
        failures = new MdbDeliveryFailureLog(name);
        redelivery = new MdbRedeliverySettings(name, config);
        lookupsLeft = config.isDurable() ? DURABLE_LOOKUP_RETRIES : LOOKUP_RETRIES;
    }

    /**
     * Looks up the bean's names on the thread of {@code endpointActivation}, the only one that is sure to have the
     * bean's naming context. A name that is not bound yet is looked up again, and reported, while connecting.
     *
     * @throws InvalidPropertyException if the configuration is wrong in a way that waiting cannot fix
     */
    public synchronized void resolve() throws InvalidPropertyException {
        try {
            destination = MdbDestination.of(config, declared);
        } catch (NamingException e) {
            LOG.debug("destination is not bound yet: bean={}", name, e);
        }
        try {
            config.lookUpFactory();
            config.connectionParameters().xaFactory(runtime);
        } catch (NamingException e) {
            LOG.debug("connection factory is not bound yet: bean={}", name, e);
        } catch (IllegalArgumentException | JMSRuntimeException e) {
            throw new InvalidPropertyException(
                    "correct url or userName of the bean or the resource adapter: " + e.getMessage(), e);
        }
    }

    /** Connects in the background. At most one thread retries at a time. */
    public synchronized void start() {
        if (!isOpening) {
            isOpening = true;
            runInNewThread(this::openWithRetries);
        }
    }

    private void runInNewThread(Runnable task) {
        Thread thread = SharedDaemonThreadFactory.newThread(task, "epona-bean " + name);
        thread.setContextClassLoader(contextClassLoader);
        thread.start();
    }

    private void openWithRetries() {
        boolean isDone;
        do {
            isDone = open();
        } while (!isDone && stop.awaitRetry());
    }

    /** @return true if no retry is needed */
    private synchronized boolean open() {
        isOpening = !stop.isRequested() && !tryOpen();
        return !isOpening;
    }

    private boolean tryOpen() {
        try {
            if (destination == null || isAwaitingBinding()) {
                lookUpAgain();
            }
            if (isAwaitingBinding() && config.isDurable()) {
                // Subscribing to the wrong topic would replace the subscription, and delete its messages.
                return false;
            }
            if (connection == null) {
                connect();
            }
            while (sessions.size() < destination.sessionCount()) {
                addSession();
            }
            failures.reportResumed();
            return !isAwaitingBinding();
        } catch (UnavailableException e) {
            if (sessions.isEmpty()) {
                failures.report("server has no instance of the bean", e);
            }
        } catch (JMSException | ResourceException | NamingException | RuntimeException e) {
            if (e instanceof ResourceAllocationException && !sessions.isEmpty()) {
                failures.report("bean has fewer sessions than maxSessions", e);
            } else {
                failures.report("bean gets no messages", e);
                close();
            }
        }
        return false;
    }

    private boolean isAwaitingBinding() {
        return destination.isUnbound() && lookupsLeft > 0;
    }

    private void lookUpAgain() throws NamingException, ResourceException {
        lookupsLeft--;
        destination =
                MdbDestination.hasScopedName(config, declared) ? lookUpInBean() : MdbDestination.of(config, declared);
        if (!destination.isUnbound()) {
            close();
        }
    }

    /**
     * GlassFish binds an application client's {@code java:app} names after it has activated the beans. An empty
     * delivery gives this thread the bean's naming context there.
     */
    private MdbDestination lookUpInBean() throws NamingException, ResourceException {
        MessageEndpoint endpoint = endpoints.createEndpoint(null);
        try {
            endpoint.beforeDelivery(MdbDeliverySession.ON_MESSAGE);
            try {
                return MdbDestination.of(config, declared);
            } finally {
                endpoint.afterDelivery();
            }
        } catch (NoSuchMethodException e) {
            throw new ResourceException("bean is not a MessageListener", e);
        } finally {
            endpoint.release();
        }
    }

    private void connect() throws JMSException, NamingException, InvalidPropertyException {
        ConnectionParameters common = config.connectionParameters();
        String clientId = config.connectionClientId();
        ConnectionParameters parameters = clientId == null ? common : common.withClientId(clientId);
        redelivery.apply(common.withClientId(null), destination.destination());
        resources = xaResources.wrapperFor(common, endpoints.getClass().getClassLoader());
        connection = parameters
                .withPrefetch(config.prefetch())
                .withConnectionName(name)
                .withWarnings()
                .xaFactory(runtime)
                .createXAConnection();
        XAConnection connected = connection;
        connection.setExceptionListener(failure -> {
            // The subscriber receives again, and a new connection would only make it miss more.
            if (!ErrorCode.SUBSCRIPTION_INTERRUPTED.label().equals(failure.getErrorCode())) {
                runInNewThread(() -> reopen(connected, failure));
            }
        });
        connection.start();
    }

    private void addSession() throws JMSException, ResourceException, NamingException {
        sessions.add(
                MdbDeliverySession.open(connection, destination, endpoints, transactions, stop, failures, resources));
        hasHadSession = true;
        if (sessions.size() == 1) {
            LOG.info(
                    "bean is connected: bean={} destination={} {}",
                    name,
                    destination.destination(),
                    config.connectionParameters());
        }
    }

    /** Reconnects after the client has reported a failed connection or consumer, or a forced promotion. */
    private synchronized void reopen(XAConnection failed, JMSException failure) {
        if (connection == failed && !stop.isRequested()) {
            failures.report("bean gets no messages", failure);
            close();
            start();
        }
    }

    /** Stops in the background after a {@link GlassFishUndeployment}, and returns whether the bean is stopping. */
    public boolean stopIfUndeployed() {
        if (hasHadSession && !stop.isRequested() && GlassFishUndeployment.hasHappened(endpoints)) {
            stop.request();
            LOG.info("bean was undeployed: bean={}", name);
            runInNewThread(this::stop);
        }
        return stop.isRequested();
    }

    /** Like {@link #stop}, at the server's request. Warns if the server will not activate the bean again. */
    public void deactivate() {
        stop();
        if (GlassFishUndeployment.leavesBeanDeployed(endpoints)) {
            LOG.warn(
                    "bean gets no more messages, because the server has stopped the resource adapter, as it does when"
                            + " url or another property changes; restart the server: bean={}",
                    name);
        }
    }

    /** Blocks until deliveries in progress have completed. */
    public void stop() {
        stop.request();
        synchronized (this) {
            close();
        }
    }

    private void close() {
        try {
            if (connection != null) {
                connection.close();
            }
        } catch (JMSException e) {
            LOG.debug("connection did not close cleanly, it has probably failed: bean={}", name, e);
        }
        connection = null;
        sessions.forEach(MdbDeliverySession::release);
        sessions.clear();
    }
}
