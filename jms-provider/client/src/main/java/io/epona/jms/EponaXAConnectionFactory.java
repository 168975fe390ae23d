package io.epona.jms;

import io.epona.jms.facade.EponaConnection;
import io.epona.jms.facade.EponaXAContext;
import io.epona.jms.facade.MessagingDomain;
import io.epona.jms.facade.UncheckedJmsCalls;
import io.epona.jms.link.Credentials;
import io.epona.protocol.EponaUri;
import jakarta.jms.Connection;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.QueueConnection;
import jakarta.jms.TopicConnection;
import jakarta.jms.XAConnection;
import jakarta.jms.XAConnectionFactory;
import jakarta.jms.XAQueueConnection;
import jakarta.jms.XAQueueConnectionFactory;
import jakarta.jms.XATopicConnection;
import jakarta.jms.XATopicConnectionFactory;
import java.io.Serializable;
import javax.naming.Reference;
import javax.naming.Referenceable;
import javax.net.ssl.SSLContext;

/**
 * Creates connections whose sessions take part in XA transactions. It is a separate class from {@link
 * EponaConnectionFactory} so that an application server that inspects a factory's interfaces never confuses the two;
 * otherwise it behaves the same.
 *
 * <p>Thread-safe.
 */
public final class EponaXAConnectionFactory extends ConnectionFactoryBean
        implements XAConnectionFactory,
                XAQueueConnectionFactory,
                XATopicConnectionFactory,
                Referenceable,
                Serializable {
    private static final long serialVersionUID = 1L;

    private final EponaConnectionFactory plain;

    /** Creates a factory for a local broker with default settings. */
    public EponaXAConnectionFactory() {
        this(EponaUri.DEFAULT);
    }

    /**
     * Creates a factory for the brokers that the URI names.
     *
     * @throws IllegalArgumentException with code {@code EPONA-1014} if the URI is invalid
     */
    public EponaXAConnectionFactory(String uri) {
        plain = new EponaConnectionFactory(uri);
    }

    /**
     * Creates a factory for the brokers that the URI names, with a default user. The credentials are not serialized.
     *
     * @throws IllegalArgumentException with code {@code EPONA-1014} if the URI is invalid
     * @throws jakarta.jms.JMSSecurityRuntimeException if the user name is too long
     */
    public EponaXAConnectionFactory(String uri, String userName, String password) {
        plain = new EponaConnectionFactory(uri, userName, password);
    }

    private EponaXAConnectionFactory(EponaConnectionFactory plain) {
        this.plain = plain;
    }

    /** See {@link EponaConnectionFactory#with}. */
    public EponaXAConnectionFactory with(EponaRuntime ownRuntime) {
        return new EponaXAConnectionFactory(plain.with(ownRuntime));
    }

    /** The connection URI. */
    public String uri() {
        return plain.uri();
    }

    @Override
    public String getUrl() {
        return plain.getUrl();
    }

    @Override
    public void setUrl(String url) {
        plain.setUrl(url);
    }

    @Override
    public String getUserName() {
        return plain.getUserName();
    }

    @Override
    public void setUserName(String userName) {
        plain.setUserName(userName);
    }

    @Override
    public String getPassword() {
        return plain.getPassword();
    }

    @Override
    public void setPassword(String password) {
        plain.setPassword(password);
    }

    @Override
    public String getClientId() {
        return plain.getClientId();
    }

    @Override
    public void setClientId(String clientId) {
        plain.setClientId(clientId);
    }

    @Override
    public SSLContext getSslContext() {
        return plain.getSslContext();
    }

    @Override
    public void setSslContext(SSLContext sslContext) {
        plain.setSslContext(sslContext);
    }

    /** A reference with the URI and the client id, but without credentials. */
    @Override
    public Reference getReference() {
        return plain.reference(getClass());
    }

    @Override
    public XAConnection createXAConnection() throws JMSException {
        return plain.openXa(plain.defaultCredentials(), MessagingDomain.ANY);
    }

    @Override
    public XAConnection createXAConnection(String userName, String password) throws JMSException {
        return plain.openXa(Credentials.of(userName, password), MessagingDomain.ANY);
    }

    @Override
    public XAQueueConnection createXAQueueConnection() throws JMSException {
        return plain.openXa(plain.defaultCredentials(), MessagingDomain.QUEUES);
    }

    @Override
    public XAQueueConnection createXAQueueConnection(String userName, String password) throws JMSException {
        return plain.openXa(Credentials.of(userName, password), MessagingDomain.QUEUES);
    }

    @Override
    public XATopicConnection createXATopicConnection() throws JMSException {
        return plain.openXa(plain.defaultCredentials(), MessagingDomain.TOPICS);
    }

    @Override
    public XATopicConnection createXATopicConnection(String userName, String password) throws JMSException {
        return plain.openXa(Credentials.of(userName, password), MessagingDomain.TOPICS);
    }

    @Override
    public PoolableXAContext createXAContext() {
        return UncheckedJmsCalls.get(() -> context(plain.createConnection()));
    }

    @Override
    public PoolableXAContext createXAContext(String userName, String password) {
        return UncheckedJmsCalls.get(() -> context(plain.createConnection(userName, password)));
    }

    @Override
    public Connection createConnection() throws JMSException {
        return plain.createConnection();
    }

    @Override
    public Connection createConnection(String userName, String password) throws JMSException {
        return plain.createConnection(userName, password);
    }

    @Override
    public QueueConnection createQueueConnection() throws JMSException {
        return plain.createQueueConnection();
    }

    @Override
    public QueueConnection createQueueConnection(String userName, String password) throws JMSException {
        return plain.createQueueConnection(userName, password);
    }

    @Override
    public TopicConnection createTopicConnection() throws JMSException {
        return plain.createTopicConnection();
    }

    @Override
    public TopicConnection createTopicConnection(String userName, String password) throws JMSException {
        return plain.createTopicConnection(userName, password);
    }

    @Override
    public JMSContext createContext() {
        return plain.createContext();
    }

    @Override
    public JMSContext createContext(String userName, String password) {
        return plain.createContext(userName, password);
    }

    @Override
    public JMSContext createContext(String userName, String password, int sessionMode) {
        return plain.createContext(userName, password, sessionMode);
    }

    @Override
    public JMSContext createContext(int sessionMode) {
        return plain.createContext(sessionMode);
    }

    private static PoolableXAContext context(Connection connection) {
        return new PoolableContext((EponaConnection) connection);
    }

    private static final class PoolableContext extends EponaXAContext implements PoolableXAContext {
        PoolableContext(EponaConnection connection) {
            super(connection);
        }
    }

    @Override
    public String toString() {
        return "EponaXAConnectionFactory{uri=" + uri() + "}";
    }
}
