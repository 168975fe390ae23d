package io.epona.ra;

import io.epona.jms.EponaRuntime;
import io.epona.logging.AsyncLogger;
import io.epona.ra.config.ConnectionParameters;
import io.epona.ra.config.ConnectionParametersSource;
import io.epona.ra.inbound.MdbActivationConfig;
import io.epona.ra.inbound.MdbDeliveryFailureLog;
import io.epona.ra.inbound.MdbEndpointActivation;
import io.epona.ra.inbound.MdbMetadata;
import io.epona.ra.recovery.MdbXaResourceFactory;
import io.epona.ra.recovery.XaDecisionRetrier;
import io.epona.ra.recovery.XaRecoveryConnections;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.resource.NotSupportedException;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.ActivationSpec;
import jakarta.resource.spi.BootstrapContext;
import jakarta.resource.spi.ResourceAdapter;
import jakarta.resource.spi.endpoint.MessageEndpointFactory;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.naming.NamingException;
import javax.transaction.xa.XAResource;

/**
 * The resource adapter. Its properties are the defaults for all connections and beans; a local broker with default
 * settings needs none.
 *
 * <p>The server sets the properties before it calls {@link #start}; thread-safe after that.
 */
public final class EponaResourceAdapter implements ResourceAdapter, ConnectionParametersSource {
    private static final AsyncLogger LOG = AsyncLogger.of(EponaResourceAdapter.class);

    private String url;
    private String userName;
    private String password;
    private volatile TransactionSynchronizationRegistry transactions;
    private final Map<ActivationKey, MdbEndpointActivation> beans = new ConcurrentHashMap<>();
    /**
     * Closes connections that the server leaks: WildFly's recovery may open one during undeployment and never close it.
     */
    private final EponaRuntime runtime = new EponaRuntime();

    private final XaRecoveryConnections recovery = new XaRecoveryConnections(runtime);
    private final XaDecisionRetrier retrier = new XaDecisionRetrier(recovery);
    private final MdbXaResourceFactory beanResources = new MdbXaResourceFactory(retrier);
    private final MdbDeliveryFailureLog recoveryFailures = new MdbDeliveryFailureLog("any");

    /** The pair by which the server identifies an activation. */
    private record ActivationKey(MessageEndpointFactory endpoints, ActivationSpec spec) {}

    /** The connection URI, null for a broker with default settings on this machine. */
    public String getUrl() {
        return url;
    }

    /** Sets the connection URI. */
    public void setUrl(String newUrl) {
        url = newUrl;
    }

    /** The default user of all connections. */
    public String getUserName() {
        return userName;
    }

    /** Sets the user. */
    public void setUserName(String newUserName) {
        userName = newUserName;
    }

    /** The user's password. */
    public String getPassword() {
        return password;
    }

    /** Sets the user's password. */
    public void setPassword(String newPassword) {
        password = newPassword;
    }

    @Override
    public ConnectionParameters parameters() {
        return new ConnectionParameters(url, userName, password);
    }

    /** The client runtime that all connections of the adapter share, and are closed with. */
    EponaRuntime runtime() {
        return runtime;
    }

    XaDecisionRetrier retrier() {
        return retrier;
    }

    MdbXaResourceFactory beanResources() {
        return beanResources;
    }

    /** Null unless the adapter is started. */
    TransactionSynchronizationRegistry transactions() {
        return transactions;
    }

    @Override
    public void start(BootstrapContext server) {
        transactions = server.getTransactionSynchronizationRegistry();
    }

    @Override
    public void stop() {
        beans.values().forEach(MdbEndpointActivation::stop);
        beans.clear();
        retrier.close();
        recovery.close();
        transactions = null;
        try {
            runtime.close();
        } catch (JMSException e) {
            LOG.debug("a connection that the server left open did not close cleanly", e);
        }
    }

    /** Resolves the bean's JNDI names and connects in the background: the broker need not be running. */
    @Override
    public void endpointActivation(MessageEndpointFactory endpoints, ActivationSpec spec) throws ResourceException {
        if (!(spec instanceof EponaActivationSpec own)) {
            throw new NotSupportedException("activation spec is not Epona's: class=" + spec);
        }
        MdbMetadata declared = MdbMetadata.of(endpoints);
        ActivationSpecValidator.checkDeclared(declared, own);
        own.validate();
        MdbActivationConfig config = new ActivationSpecAdapter(own, this);
        MdbEndpointActivation bean =
                new MdbEndpointActivation(runtime, beanResources, transactions, endpoints, config, declared);
        bean.resolve();
        beans.values().removeIf(MdbEndpointActivation::stopIfUndeployed);
        beans.put(new ActivationKey(endpoints, own), bean);
        bean.start();
    }

    /** Blocks until the bean's deliveries in progress have completed. */
    @Override
    public void endpointDeactivation(MessageEndpointFactory endpoints, ActivationSpec spec) {
        MdbEndpointActivation bean = beans.remove(new ActivationKey(endpoints, spec));
        if (bean != null) {
            bean.deactivate();
        }
    }

    /** Returns one XA resource for each distinct broker and user. An unreachable broker is skipped in this pass. */
    @Override
    public XAResource[] getXAResources(ActivationSpec[] specs) throws ResourceException {
        Set<ConnectionParameters> accounts = new LinkedHashSet<>();
        for (ActivationSpec spec : specs) {
            accounts.add(parametersOf(spec).withClientId(null));
        }
        List<XAResource> resources = new ArrayList<>();
        for (ConnectionParameters connectionParameters : accounts) {
            try {
                resources.add(recovery.resource(connectionParameters));
            } catch (JMSRuntimeException e) {
                recoveryFailures.report("recovery of in-doubt transactions is postponed", e);
            }
        }
        return resources.toArray(XAResource[]::new);
    }

    private ConnectionParameters parametersOf(ActivationSpec spec) throws ResourceException {
        try {
            return ((EponaActivationSpec) spec).effectiveParameters(this);
        } catch (NamingException | ClassCastException e) {
            throw new ResourceException("activation spec names no broker: cause=" + e.getMessage(), e);
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof EponaResourceAdapter that && parameters().equals(that.parameters());
    }

    @Override
    public int hashCode() {
        return Objects.hash(url, userName);
    }
}
