package io.epona.ra;

import io.epona.jms.EponaRuntime;
import io.epona.jms.PoolableXAContext;
import io.epona.ra.config.AdapterPropertyValues;
import io.epona.ra.config.ConnectionParameters;
import io.epona.ra.outbound.EponaManagedConnection;
import io.epona.ra.outbound.PooledConnectionMetaData;
import io.epona.ra.outbound.PooledConnectionName;
import io.epona.ra.outbound.UnpooledConnectionAllocator;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.JMSSecurityRuntimeException;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.ConnectionManager;
import jakarta.resource.spi.ConnectionRequestInfo;
import jakarta.resource.spi.InvalidPropertyException;
import jakarta.resource.spi.ManagedConnection;
import jakarta.resource.spi.ManagedConnectionFactory;
import jakarta.resource.spi.ResourceAdapter;
import jakarta.resource.spi.ResourceAdapterAssociation;
import jakarta.resource.spi.SecurityException;
import jakarta.resource.spi.ValidatingManagedConnectionFactory;
import jakarta.resource.spi.security.PasswordCredential;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.io.PrintWriter;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import javax.naming.InitialContext;
import javax.naming.NamingException;
import javax.security.auth.Subject;

/**
 * Creates the connections that a server pools, and the connection factory that applications look up. Unset properties
 * default to those of the resource adapter.
 *
 * <p>The server sets the properties first; thread-safe after that.
 */
public class EponaManagedConnectionFactory
        implements ManagedConnectionFactory, ValidatingManagedConnectionFactory, ResourceAdapterAssociation {
    private static final long serialVersionUID = 1L;

    private transient EponaResourceAdapter adapter;
    private String url;
    private String userName;
    private String password;
    private String clientId;
    private Boolean honorSessionMode;
    /** Whether the broker rejected the server's recovery credentials, so that the configured ones are tried first. */
    private transient volatile boolean isRecoveredAsConfigured;

    /** Creates a factory whose properties are not set. */
    public EponaManagedConnectionFactory() {}

    /** The connection URI, null for the resource adapter's. */
    public String getUrl() {
        return url;
    }

    /** Sets the connection URI. */
    public void setUrl(String newUrl) {
        url = newUrl;
    }

    /** The default user, if neither the server nor the application supplies one. */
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

    /** The JMS client id; only one connection can have it, so the pool must not be larger. */
    public String getClientId() {
        return clientId;
    }

    /** Sets the JMS client id. */
    public void setClientId(String newClientId) {
        clientId = newClientId;
    }

    /**
     * Whether sessions have local transactions and client acknowledgement outside a JTA transaction. Otherwise they
     * send and acknowledge at once, as Jakarta EE specifies. Null means false.
     */
    public Boolean getHonorSessionMode() {
        return honorSessionMode;
    }

    /** See {@link #getHonorSessionMode}. */
    public void setHonorSessionMode(Boolean newHonorSessionMode) {
        honorSessionMode = newHonorSessionMode;
    }

    boolean honorsSessionMode() {
        return Boolean.TRUE.equals(honorSessionMode);
    }

    @Override
    public ResourceAdapter getResourceAdapter() {
        return adapter;
    }

    @Override
    public void setResourceAdapter(ResourceAdapter newAdapter) throws ResourceException {
        if (!(newAdapter instanceof EponaResourceAdapter own)) {
            throw new ResourceException("resource adapter is not Epona's: class=" + newAdapter);
        }
        adapter = own;
    }

    /** The effective URI and credentials: this factory's, else the adapter's, else the defaults. */
    ConnectionParameters parameters() {
        ConnectionParameters here = new ConnectionParameters(url, userName, password);
        return (adapter == null ? here : here.withDefaults(adapter.parameters())).withLocalDefault();
    }

    EponaRuntime runtime() {
        return adapter == null ? null : adapter.runtime();
    }

    /** Null outside a server. */
    TransactionSynchronizationRegistry transactions() {
        return adapter == null ? null : adapter.transactions();
    }

    @Override
    public Object createConnectionFactory(ConnectionManager connectionManager) throws ResourceException {
        checkParameters();
        if (isInApplicationClient()) {
            return parametersOf(null, SignOn.NONE).localFactory(runtime());
        } else if (adapter != null) {
            adapter.beanResources().addPool(parameters(), connectionManager);
        }
        return new ServerConnectionFactory(this, connectionManager);
    }

    /** GlassFish runs the adapter in its application client container, where the whole API is allowed. */
    private static boolean isInApplicationClient() {
        try {
            return Boolean.TRUE.equals(InitialContext.doLookup("java:comp/InAppClientContainer"));
        } catch (NamingException e) {
            return false;
        }
    }

    /** For use outside a server: the rules of a server apply, but connections are neither pooled nor enlisted. */
    @Override
    public Object createConnectionFactory() throws ResourceException {
        checkParameters();
        return new ServerConnectionFactory(this, new UnpooledConnectionAllocator());
    }

    private void checkParameters() throws InvalidPropertyException {
        try {
            parameters().xaFactory(runtime());
        } catch (IllegalArgumentException | JMSRuntimeException e) {
            throw new InvalidPropertyException(e.getMessage(), e);
        }
    }

    @Override
    public ManagedConnection createManagedConnection(Subject subject, ConnectionRequestInfo request)
            throws ResourceException {
        ConnectionParameters account = parametersOf(subject, request);
        ConnectionParameters configured = parametersOf(null, request);
        if (request != null || account.equals(configured)) {
            return open(account);
        }
        try {
            return open(isRecoveredAsConfigured ? configured : account);
        } catch (SecurityException e) {
            // Recovery: WildFly requires credentials for it even if the broker has no users.
            ManagedConnection opened = open(isRecoveredAsConfigured ? account : configured);
            isRecoveredAsConfigured = !isRecoveredAsConfigured;
            return opened;
        }
    }

    private ManagedConnection open(ConnectionParameters account) throws ResourceException {
        try {
            return new EponaManagedConnection(
                    account,
                    new PooledConnectionMetaData(account.userName()),
                    () -> connect(account.withConnectionName(PooledConnectionName.name())),
                    resource -> adapter == null ? resource : adapter.retrier().watch(resource, account));
        } catch (JMSSecurityRuntimeException e) {
            throw new SecurityException(e.getMessage(), e);
        } catch (JMSRuntimeException | IllegalArgumentException e) {
            throw new ResourceException("no connection: " + account + " cause=" + e.getMessage(), e);
        }
    }

    /** A connection keeps its creator's context class loader for listeners, and the pool outlives an application. */
    private PoolableXAContext connect(ConnectionParameters account) {
        Thread thread = Thread.currentThread();
        ClassLoader application = thread.getContextClassLoader();
        thread.setContextClassLoader(EponaManagedConnectionFactory.class.getClassLoader());
        PoolableXAContext context = null;
        try {
            context = account.xaFactory(runtime()).createXAContext();
            // This opens the session, which keeps the loader too.
            context.getXAResource();
            return context;
        } catch (JMSRuntimeException e) {
            closeAfter(e, context);
            throw e;
        } finally {
            thread.setContextClassLoader(application);
        }
    }

    private static void closeAfter(JMSRuntimeException failure, PoolableXAContext context) {
        try {
            if (context != null) {
                context.close();
            }
        } catch (JMSRuntimeException e) {
            failure.addSuppressed(e);
        }
    }

    /**
     * The settings for a new connection. A client id is exclusive, so only application connections get it; they always
     * come with a request. A recovery connection has no request, and the server may keep it open indefinitely.
     */
    private ConnectionParameters parametersOf(Subject subject, ConnectionRequestInfo request) throws ResourceException {
        ConnectionParameters account = signOn(subject, request);
        if (request == null) {
            return account.withClientId(null);
        }
        String id = clientIdOf(request);
        return AdapterPropertyValues.isEmpty(id) ? account : account.withClientId(id);
    }

    String clientIdOf(ConnectionRequestInfo request) {
        return request instanceof SignOn signOn && signOn.clientId() != null ? signOn.clientId() : clientId;
    }

    /** Container-managed sign-on passes a subject, the application a request; recovery may pass neither. */
    private ConnectionParameters signOn(Subject subject, ConnectionRequestInfo request) throws ResourceException {
        if (subject != null) {
            for (PasswordCredential credential : subject.getPrivateCredentials(PasswordCredential.class)) {
                if (credential.getManagedConnectionFactory() == null
                        || equals(credential.getManagedConnectionFactory())) {
                    return new ConnectionParameters(
                                    null, credential.getUserName(), new String(credential.getPassword()))
                            .withDefaults(parameters());
                }
            }
        }
        if (request == null) {
            return parameters();
        } else if (request instanceof SignOn signOn) {
            return new ConnectionParameters(null, signOn.userName(), signOn.password()).withDefaults(parameters());
        }
        throw new ResourceException("request is not Epona's: class=" + request.getClass());
    }

    @Override
    @SuppressWarnings("rawtypes")
    public ManagedConnection matchManagedConnections(Set candidates, Subject subject, ConnectionRequestInfo request)
            throws ResourceException {
        ConnectionParameters account = parametersOf(subject, request);
        for (Object candidate : candidates) {
            if (candidate instanceof EponaManagedConnection own && own.isFor(account)) {
                return own;
            }
        }
        return null;
    }

    /** Returns the permanently failed connections; one that is still reconnecting is valid. Does not block. */
    @Override
    @SuppressWarnings("rawtypes")
    public Set getInvalidConnections(Set candidates) {
        Set<Object> invalid = new HashSet<>();
        for (Object candidate : candidates) {
            if (candidate instanceof EponaManagedConnection own && own.hasFailed()) {
                invalid.add(own);
            }
        }
        return invalid;
    }

    @Override
    public void setLogWriter(PrintWriter writer) {
        // The adapter uses the client's logging.
    }

    @Override
    public PrintWriter getLogWriter() {
        return null;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof EponaManagedConnectionFactory that
                && getClass() == that.getClass()
                && honorsSessionMode() == that.honorsSessionMode()
                && Objects.equals(url, that.url)
                && Objects.equals(userName, that.userName)
                && Objects.equals(password, that.password)
                && Objects.equals(clientId, that.clientId)
                && Objects.equals(adapter, that.adapter);
    }

    @Override
    public int hashCode() {
        return Objects.hash(url, userName, clientId);
    }
}
