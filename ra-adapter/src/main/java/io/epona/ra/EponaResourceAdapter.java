package io.epona.ra;

import io.epona.jms.EponaRuntime;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The adapter as a whole: its properties are the defaults of all connections and beans. None has to be set for a broker
 * with default settings on the same machine.
 *
 * <p>The server sets the properties before it calls {@link #start}; after that, for any thread.
 */
public final class EponaResourceAdapter implements ResourceAdapter, AccountSource {
    private static final Logger LOG = LoggerFactory.getLogger(EponaResourceAdapter.class);

    private String url;
    private String userName;
    private String password;
    private volatile TransactionSynchronizationRegistry transactions;
    private final Map<Bean, Activation> beans = new ConcurrentHashMap<>();
    /**
     * Ends what a server forgets: while a module is taken down, WildFly's recovery may open one more connection, which nobody
     * closes.
     */
    private final EponaRuntime runtime = new EponaRuntime();

    private final BeanResources beanResources = new BeanResources();
    private final Recovery recovery = new Recovery(runtime);
    private final Faults recoveryFaults = new Faults("any");

    /** By which the server names a bean. */
    private record Bean(MessageEndpointFactory endpoints, ActivationSpec spec) {}

    /** The connection URI, null for a broker with default settings on this machine. */
    public String getUrl() {
        return url;
    }

    /** Sets the connection URI. */
    public void setUrl(String newUrl) {
        url = newUrl;
    }

    /** The user of connections for which nobody names one. */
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
    public Account account() {
        return new Account(url, userName, password);
    }

    /** What all connections of the adapter share, and end with. */
    EponaRuntime runtime() {
        return runtime;
    }

    BeanResources beanResources() {
        return beanResources;
    }

    /** Null unless the adapter runs. */
    TransactionSynchronizationRegistry transactions() {
        return transactions;
    }

    @Override
    public void start(BootstrapContext server) {
        transactions = server.getTransactionSynchronizationRegistry();
    }

    @Override
    public void stop() {
        beans.values().forEach(Activation::stop);
        beans.clear();
        recovery.close();
        transactions = null;
        try {
            runtime.close();
        } catch (JMSException e) {
            LOG.debug("a connection that the server has left open did not close well", e);
        }
    }

    /** Resolves the bean's JNDI names and connects in the background: the broker need not be running. */
    @Override
    public void endpointActivation(MessageEndpointFactory endpoints, ActivationSpec spec) throws ResourceException {
        if (!(spec instanceof EponaActivationSpec own)) {
            throw new NotSupportedException("activation spec is not Epona's: class=" + spec);
        }
        BeanDeclaration declared = BeanDeclaration.of(endpoints);
        ActivationCheck.checkDeclared(declared, own);
        own.validate();
        Activation bean = new Activation(this, endpoints, own, declared);
        bean.resolve();
        beans.put(new Bean(endpoints, own), bean);
        bean.start();
    }

    /** Blocks until the bean has done with the messages that it works on. */
    @Override
    public void endpointDeactivation(MessageEndpointFactory endpoints, ActivationSpec spec) {
        Activation bean = beans.remove(new Bean(endpoints, spec));
        if (bean != null) {
            bean.stop();
        }
    }

    /** One for each broker and user that the beans have. A broker that is away has none until the server asks again. */
    @Override
    public XAResource[] getXAResources(ActivationSpec[] specs) throws ResourceException {
        Set<Account> accounts = new LinkedHashSet<>();
        for (ActivationSpec spec : specs) {
            accounts.add(accountOf(spec).withClientId(null));
        }
        List<XAResource> resources = new ArrayList<>();
        for (Account account : accounts) {
            try {
                resources.add(recovery.resource(account));
            } catch (JMSRuntimeException e) {
                recoveryFaults.add("transactions in doubt have to wait", e);
            }
        }
        return resources.toArray(XAResource[]::new);
    }

    private Account accountOf(ActivationSpec spec) throws ResourceException {
        try {
            return ((EponaActivationSpec) spec).accountWithin(this);
        } catch (NamingException | ClassCastException e) {
            throw new ResourceException("activation spec names no broker: cause=" + e.getMessage(), e);
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof EponaResourceAdapter that && account().equals(that.account());
    }

    @Override
    public int hashCode() {
        return Objects.hash(url, userName);
    }
}
