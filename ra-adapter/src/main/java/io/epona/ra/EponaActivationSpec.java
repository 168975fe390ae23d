package io.epona.ra;

import io.epona.jms.EponaConnectionFactory;
import io.epona.ra.config.AdapterPropertyValues;
import io.epona.ra.config.ConnectionParameters;
import io.epona.ra.config.ConnectionParametersSource;
import io.epona.ra.inbound.MdbDestination;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.ActivationSpec;
import jakarta.resource.spi.InvalidPropertyException;
import jakarta.resource.spi.ResourceAdapter;
import java.io.Serializable;
import javax.naming.NamingException;

/**
 * The activation properties of a message-driven bean. The server sets them, then calls {@link #validate}; thread-safe
 * after that.
 */
public final class EponaActivationSpec implements ActivationSpec, Serializable {
    /** The default number of concurrent deliveries. */
    public static final int DEFAULT_SESSIONS = 15;
    /** The default prefetch. With 1, no message waits behind a busy session while another session is idle. */
    public static final int DEFAULT_BATCH = 1;

    private static final long serialVersionUID = 1L;

    private transient ResourceAdapter adapter;
    /** Kept from the activation: the recovery thread cannot see the application's JNDI names. */
    private transient volatile ConnectionParametersSource factory;

    private String destination;
    private String destinationLookup;
    private String destinationType;
    private String connectionFactoryLookup;
    private String messageSelector;
    private String acknowledgeMode;
    private String subscriptionDurability;
    private String subscriptionName;
    private String clientId;
    private String url;
    private String userName;
    private String password;
    private Integer maxSessions;
    private Integer batch;
    private Boolean sharedSubscription;
    private Integer maxDeliveries;
    private Long redeliveryDelayMs;
    private String deadLetterQueue;
    private Boolean useJndi;
    private Boolean shareSubscriptions;
    private String subscriptionScope;

    /** @throws InvalidPropertyException naming the invalid property, or the two that contradict each other */
    @Override
    public void validate() throws InvalidPropertyException {
        ActivationSpecValidator.check(this);
    }

    @Override
    public ResourceAdapter getResourceAdapter() {
        return adapter;
    }

    @Override
    public void setResourceAdapter(ResourceAdapter newAdapter) throws ResourceException {
        if (!(newAdapter instanceof ConnectionParametersSource)) {
            throw new ResourceException("resource adapter is not Epona's: class=" + newAdapter);
        }
        adapter = newAdapter;
    }

    /** An unshared subscription has one session, so that the bean receives each message once. */
    int sessionCount(boolean isTopic) {
        return isTopic && !isShared() ? 1 : maxSessions == null ? DEFAULT_SESSIONS : maxSessions;
    }

    /** A window of 1 would ask for the next message only after the delivery, which costs a round trip. */
    int prefetch() {
        int messages = batch == null ? DEFAULT_BATCH : batch;
        return messages == 1 ? 2 : messages;
    }

    /** The URI and credentials that are set on this bean itself. */
    ConnectionParameters ownParameters() {
        ConnectionParameters configured = new ConnectionParameters(url, userName, password);
        return adapter == null
                ? configured
                : configured.withoutInherited(((ConnectionParametersSource) adapter).parameters());
    }

    /** Resolves {@code connectionFactoryLookup}, if it is set. */
    void lookUpFactory() throws NamingException, InvalidPropertyException {
        if (AdapterPropertyValues.isEmpty(connectionFactoryLookup)) {
            return;
        }
        Object found = MdbDestination.lookUp("connection factory", connectionFactoryLookup);
        if (found instanceof EponaConnectionFactory unmanaged) {
            factory = () -> ConnectionParameters.of(unmanaged);
        } else if (found instanceof ConnectionParametersSource own) {
            factory = own;
        } else {
            throw new InvalidPropertyException("not a connection factory of Epona: name one of Epona's adapter:"
                    + " connectionFactoryLookup=" + connectionFactoryLookup + " class="
                    + found.getClass().getName());
        }
    }

    /** The effective URI and credentials: the bean's, else its connection factory's, else the adapter's. */
    ConnectionParameters effectiveParameters(ConnectionParametersSource parent)
            throws NamingException, InvalidPropertyException {
        if (factory == null) {
            lookUpFactory();
        }
        ConnectionParameters own =
                factory == null ? ownParameters() : ownParameters().withDefaults(factory.parameters());
        return own.withDefaults(parent.parameters()).withLocalDefault();
    }

    /** The client id of the bean's connection, or null. */
    String connectionClientId() {
        return AdapterPropertyValues.isEmpty(clientId) || isSharedAmongServers() ? null : clientId;
    }

    /**
     * A client id is exclusive, so among servers it can only qualify the subscription's name, as it does in Artemis.
     */
    String subscriptionNameOr(String beanName) {
        String name = AdapterPropertyValues.isEmpty(subscriptionName) ? beanName : subscriptionName;
        return isSharedAmongServers() && !AdapterPropertyValues.isEmpty(clientId) ? clientId + "." + name : name;
    }

    private boolean isSharedAmongServers() {
        return Boolean.TRUE.equals(shareSubscriptions) && !AdapterPropertyValues.isEmpty(subscriptionName)
                || AdapterPropertyValues.is(subscriptionScope, AdapterPropertyValues.CLUSTER);
    }

    boolean isShared() {
        return Boolean.TRUE.equals(sharedSubscription) || isSharedAmongServers();
    }

    boolean isDurable() {
        return AdapterPropertyValues.is(subscriptionDurability, AdapterPropertyValues.DURABLE);
    }

    /** Other providers' ways to share a subscription are ignored for a queue, as they are there. */
    boolean needsTopic() {
        return isDurable() || Boolean.TRUE.equals(sharedSubscription);
    }

    boolean isTopic() {
        return AdapterPropertyValues.is(destinationType, AdapterPropertyValues.TOPIC);
    }

    /** The JNDI name of the queue or topic or, if none is bound there, its name at the broker. */
    public String getDestination() {
        return destination;
    }

    /** See {@link #getDestination}. */
    public void setDestination(String newDestination) {
        destination = newDestination;
    }

    /** The name of the queue or topic in the server's JNDI; takes precedence over {@code destination}. */
    public String getDestinationLookup() {
        return destinationLookup;
    }

    /** See {@link #getDestinationLookup}. */
    public void setDestinationLookup(String newDestinationLookup) {
        destinationLookup = newDestinationLookup;
    }

    /** {@code jakarta.jms.Queue}, which is the default, or {@code jakarta.jms.Topic}. */
    public String getDestinationType() {
        return destinationType;
    }

    /** See {@link #getDestinationType}. */
    public void setDestinationType(String newDestinationType) {
        destinationType = newDestinationType;
    }

    /** The JNDI name of an Epona connection factory, whose broker and user the bean uses. */
    public String getConnectionFactoryLookup() {
        return connectionFactoryLookup;
    }

    /** See {@link #getConnectionFactoryLookup}. */
    public void setConnectionFactoryLookup(String newConnectionFactoryLookup) {
        connectionFactoryLookup = newConnectionFactoryLookup;
    }

    /** The message selector; null for all messages. */
    public String getMessageSelector() {
        return messageSelector;
    }

    /** See {@link #getMessageSelector}. */
    public void setMessageSelector(String newMessageSelector) {
        messageSelector = newMessageSelector;
    }

    /** {@code Auto-acknowledge}, the default, or {@code Dups-ok-acknowledge}; ignored in a transaction. */
    public String getAcknowledgeMode() {
        return acknowledgeMode;
    }

    /** See {@link #getAcknowledgeMode}. */
    public void setAcknowledgeMode(String newAcknowledgeMode) {
        acknowledgeMode = newAcknowledgeMode;
    }

    /** {@code Durable} or, by default, {@code NonDurable}. */
    public String getSubscriptionDurability() {
        return subscriptionDurability;
    }

    /** See {@link #getSubscriptionDurability}. */
    public void setSubscriptionDurability(String newSubscriptionDurability) {
        subscriptionDurability = newSubscriptionDurability;
    }

    /** The name of a durable or shared subscription. */
    public String getSubscriptionName() {
        return subscriptionName;
    }

    /** See {@link #getSubscriptionName}. */
    public void setSubscriptionName(String newSubscriptionName) {
        subscriptionName = newSubscriptionName;
    }

    /** The JMS client id, which no other connection can have at the same time. */
    public String getClientId() {
        return clientId;
    }

    /** See {@link #getClientId}. */
    public void setClientId(String newClientId) {
        clientId = newClientId;
    }

    /** The connection URI, null for that of the resource adapter. */
    public String getUrl() {
        return url;
    }

    /** See {@link #getUrl}. */
    public void setUrl(String newUrl) {
        url = newUrl;
    }

    /** The user, null for that of the resource adapter. */
    public String getUserName() {
        return userName;
    }

    /** See {@link #getUserName}. */
    public void setUserName(String newUserName) {
        userName = newUserName;
    }

    /** The user's password. */
    public String getPassword() {
        return password;
    }

    /** See {@link #getPassword}. */
    public void setPassword(String newPassword) {
        password = newPassword;
    }

    /** The maximum number of concurrent deliveries; {@value #DEFAULT_SESSIONS} unless set. */
    public Integer getMaxSessions() {
        return maxSessions;
    }

    /** See {@link #getMaxSessions}. */
    public void setMaxSessions(Integer newMaxSessions) {
        maxSessions = newMaxSessions;
    }

    /** The prefetch of each session, in messages; {@value #DEFAULT_BATCH} unless set here or in the URI. */
    public Integer getBatch() {
        return batch;
    }

    /** See {@link #getBatch}. */
    public void setBatch(Integer newBatch) {
        batch = newBatch;
    }

    /** Whether several sessions, and beans with the same subscription name, share the topic's messages. */
    public Boolean getSharedSubscription() {
        return sharedSubscription;
    }

    /** See {@link #getSharedSubscription}. */
    public void setSharedSubscription(Boolean newSharedSubscription) {
        sharedSubscription = newSharedSubscription;
    }

    /** Delivery attempts before a message is dead-lettered; null keeps the destination's setting. */
    public Integer getMaxDeliveries() {
        return maxDeliveries;
    }

    /** See {@link #getMaxDeliveries}. */
    public void setMaxDeliveries(Integer newMaxDeliveries) {
        maxDeliveries = newMaxDeliveries;
    }

    /** The delay before a redelivery; null keeps the destination's setting. */
    public Long getRedeliveryDelayMs() {
        return redeliveryDelayMs;
    }

    /** See {@link #getRedeliveryDelayMs}. */
    public void setRedeliveryDelayMs(Long newRedeliveryDelayMs) {
        redeliveryDelayMs = newRedeliveryDelayMs;
    }

    /** The dead-letter queue; null keeps the destination's setting. */
    public String getDeadLetterQueue() {
        return deadLetterQueue;
    }

    /** See {@link #getDeadLetterQueue}. */
    public void setDeadLetterQueue(String newDeadLetterQueue) {
        deadLetterQueue = newDeadLetterQueue;
    }

    /** Whether {@code destination} is looked up in JNDI first; true unless set. */
    public Boolean getUseJNDI() {
        return useJndi;
    }

    /** See {@link #getUseJNDI}. */
    public void setUseJNDI(Boolean newUseJndi) {
        useJndi = newUseJndi;
    }

    /** ActiveMQ Classic's name for {@link #getUseJNDI}. */
    public Boolean getUseJndi() {
        return useJndi;
    }

    /** See {@link #getUseJndi}. */
    public void setUseJndi(Boolean newUseJndi) {
        useJndi = newUseJndi;
    }

    /** Artemis's property: a named subscription is shared, also among servers that have the same client id. */
    public Boolean getShareSubscriptions() {
        return shareSubscriptions;
    }

    /** See {@link #getShareSubscriptions}. */
    public void setShareSubscriptions(Boolean newShareSubscriptions) {
        shareSubscriptions = newShareSubscriptions;
    }

    /** Open MQ's property: {@code Cluster} shares a subscription named after the bean, {@code Instance} does not. */
    public String getSubscriptionScope() {
        return subscriptionScope;
    }

    /** See {@link #getSubscriptionScope}. */
    public void setSubscriptionScope(String newSubscriptionScope) {
        subscriptionScope = newSubscriptionScope;
    }

    /** Artemis's name for {@link #getClientId}. */
    public String getClientID() {
        return clientId;
    }

    /** See {@link #getClientID}. */
    public void setClientID(String newClientId) {
        clientId = newClientId;
    }

    /** Artemis's name for {@link #getUserName}. */
    public String getUser() {
        return userName;
    }

    /** See {@link #getUser}. */
    public void setUser(String newUserName) {
        userName = newUserName;
    }

    /** Artemis's name for {@link #getMaxSessions}. */
    public Integer getMaxSession() {
        return maxSessions;
    }

    /** See {@link #getMaxSession}. */
    public void setMaxSession(Integer newMaxSessions) {
        maxSessions = newMaxSessions;
    }

    /** Open MQ's name for {@link #getMaxSessions}. */
    public Integer getEndpointPoolMaxSize() {
        return maxSessions;
    }

    /** See {@link #getEndpointPoolMaxSize}. */
    public void setEndpointPoolMaxSize(Integer newMaxSessions) {
        maxSessions = newMaxSessions;
    }

    /** ActiveMQ Classic's name for {@link #getRedeliveryDelayMs}. */
    public Long getInitialRedeliveryDelay() {
        return redeliveryDelayMs;
    }

    /** See {@link #getInitialRedeliveryDelay}. */
    public void setInitialRedeliveryDelay(Long newRedeliveryDelayMs) {
        redeliveryDelayMs = newRedeliveryDelayMs;
    }

    /** ActiveMQ Classic's property: one less than {@link #getMaxDeliveries}, so -1 means no limit. */
    public Integer getMaximumRedeliveries() {
        return maxDeliveries == null ? null : maxDeliveries - 1;
    }

    /** See {@link #getMaximumRedeliveries}. */
    public void setMaximumRedeliveries(Integer redeliveries) {
        maxDeliveries = redeliveries == null ? null : redeliveries + 1;
    }
}
