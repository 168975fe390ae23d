#Signature file v4.1
#Version 1.0

CLSS public abstract interface io.epona.jms.destination.ConfiguredDestination
intf jakarta.jms.Destination
meth public abstract io.epona.jms.destination.EponaDestination destination()
meth public static jakarta.jms.Destination resolve(jakarta.jms.Destination) throws jakarta.jms.JMSException

CLSS public final io.epona.ra.AdministeredQueue
cons public init()
intf io.epona.jms.destination.ConfiguredDestination
intf jakarta.jms.Queue
intf java.io.Serializable
meth public boolean equals(java.lang.Object)
meth public int hashCode()
meth public io.epona.jms.destination.EponaQueue destination()
meth public java.lang.String getDestinationName()
meth public java.lang.String getName()
meth public java.lang.String getQueueName()
meth public java.lang.String toString()
meth public void setDestinationName(java.lang.String)
meth public void setName(java.lang.String)
supr java.lang.Object

CLSS public final io.epona.ra.AdministeredTopic
cons public init()
intf io.epona.jms.destination.ConfiguredDestination
intf jakarta.jms.Topic
intf java.io.Serializable
meth public boolean equals(java.lang.Object)
meth public int hashCode()
meth public io.epona.jms.destination.EponaTopic destination()
meth public java.lang.String getDestinationName()
meth public java.lang.String getName()
meth public java.lang.String getTopicName()
meth public java.lang.String toString()
meth public void setDestinationName(java.lang.String)
meth public void setName(java.lang.String)
supr java.lang.Object

CLSS public final io.epona.ra.Definitions
meth public static java.lang.Object connectionFactory(java.lang.Object,java.util.Map<java.lang.String,java.lang.Object>)
meth public static java.lang.Object destination(java.lang.Object,java.util.Map<java.lang.String,java.lang.Object>)
supr java.lang.Object

CLSS public final io.epona.ra.EponaActivationSpec
cons public init()
fld public final static int DEFAULT_BATCH = 1
fld public final static int DEFAULT_SESSIONS = 15
intf jakarta.resource.spi.ActivationSpec
intf java.io.Serializable
meth public jakarta.resource.spi.ResourceAdapter getResourceAdapter()
meth public java.lang.Boolean getShareSubscriptions()
meth public java.lang.Boolean getSharedSubscription()
meth public java.lang.Boolean getUseJNDI()
meth public java.lang.Boolean getUseJndi()
meth public java.lang.Integer getBatch()
meth public java.lang.Integer getEndpointPoolMaxSize()
meth public java.lang.Integer getMaxDeliveries()
meth public java.lang.Integer getMaxSession()
meth public java.lang.Integer getMaxSessions()
meth public java.lang.Integer getMaximumRedeliveries()
meth public java.lang.Long getInitialRedeliveryDelay()
meth public java.lang.Long getRedeliveryDelayMs()
meth public java.lang.String getAcknowledgeMode()
meth public java.lang.String getClientID()
meth public java.lang.String getClientId()
meth public java.lang.String getConnectionFactoryLookup()
meth public java.lang.String getDeadLetterQueue()
meth public java.lang.String getDestination()
meth public java.lang.String getDestinationLookup()
meth public java.lang.String getDestinationType()
meth public java.lang.String getMessageSelector()
meth public java.lang.String getPassword()
meth public java.lang.String getSubscriptionDurability()
meth public java.lang.String getSubscriptionName()
meth public java.lang.String getSubscriptionScope()
meth public java.lang.String getUrl()
meth public java.lang.String getUser()
meth public java.lang.String getUserName()
meth public void setAcknowledgeMode(java.lang.String)
meth public void setBatch(java.lang.Integer)
meth public void setClientID(java.lang.String)
meth public void setClientId(java.lang.String)
meth public void setConnectionFactoryLookup(java.lang.String)
meth public void setDeadLetterQueue(java.lang.String)
meth public void setDestination(java.lang.String)
meth public void setDestinationLookup(java.lang.String)
meth public void setDestinationType(java.lang.String)
meth public void setEndpointPoolMaxSize(java.lang.Integer)
meth public void setInitialRedeliveryDelay(java.lang.Long)
meth public void setMaxDeliveries(java.lang.Integer)
meth public void setMaxSession(java.lang.Integer)
meth public void setMaxSessions(java.lang.Integer)
meth public void setMaximumRedeliveries(java.lang.Integer)
meth public void setMessageSelector(java.lang.String)
meth public void setPassword(java.lang.String)
meth public void setRedeliveryDelayMs(java.lang.Long)
meth public void setResourceAdapter(jakarta.resource.spi.ResourceAdapter) throws jakarta.resource.ResourceException
meth public void setShareSubscriptions(java.lang.Boolean)
meth public void setSharedSubscription(java.lang.Boolean)
meth public void setSubscriptionDurability(java.lang.String)
meth public void setSubscriptionName(java.lang.String)
meth public void setSubscriptionScope(java.lang.String)
meth public void setUrl(java.lang.String)
meth public void setUseJNDI(java.lang.Boolean)
meth public void setUseJndi(java.lang.Boolean)
meth public void setUser(java.lang.String)
meth public void setUserName(java.lang.String)
meth public void validate() throws jakarta.resource.spi.InvalidPropertyException
supr java.lang.Object

CLSS public io.epona.ra.EponaManagedConnectionFactory
cons public init()
intf jakarta.resource.spi.ManagedConnectionFactory
intf jakarta.resource.spi.ResourceAdapterAssociation
intf jakarta.resource.spi.ValidatingManagedConnectionFactory
meth public boolean equals(java.lang.Object)
meth public int hashCode()
meth public jakarta.resource.spi.ManagedConnection createManagedConnection(javax.security.auth.Subject,jakarta.resource.spi.ConnectionRequestInfo) throws jakarta.resource.ResourceException
meth public jakarta.resource.spi.ManagedConnection matchManagedConnections(java.util.Set,javax.security.auth.Subject,jakarta.resource.spi.ConnectionRequestInfo) throws jakarta.resource.ResourceException
meth public jakarta.resource.spi.ResourceAdapter getResourceAdapter()
meth public java.io.PrintWriter getLogWriter()
meth public java.lang.Boolean getHonorSessionMode()
meth public java.lang.Object createConnectionFactory() throws jakarta.resource.ResourceException
meth public java.lang.Object createConnectionFactory(jakarta.resource.spi.ConnectionManager) throws jakarta.resource.ResourceException
meth public java.lang.String getClientId()
meth public java.lang.String getPassword()
meth public java.lang.String getUrl()
meth public java.lang.String getUserName()
meth public java.util.Set getInvalidConnections(java.util.Set)
meth public void setClientId(java.lang.String)
meth public void setHonorSessionMode(java.lang.Boolean)
meth public void setLogWriter(java.io.PrintWriter)
meth public void setPassword(java.lang.String)
meth public void setResourceAdapter(jakarta.resource.spi.ResourceAdapter) throws jakarta.resource.ResourceException
meth public void setUrl(java.lang.String)
meth public void setUserName(java.lang.String)
supr java.lang.Object

CLSS public final io.epona.ra.EponaManagedQueueConnectionFactory
cons public init()
supr io.epona.ra.EponaManagedConnectionFactory

CLSS public final io.epona.ra.EponaManagedTopicConnectionFactory
cons public init()
supr io.epona.ra.EponaManagedConnectionFactory

CLSS public final io.epona.ra.EponaResourceAdapter
cons public init()
intf io.epona.ra.config.ConnectionParametersSource
intf jakarta.resource.spi.ResourceAdapter
meth public boolean equals(java.lang.Object)
meth public int hashCode()
meth public io.epona.ra.config.ConnectionParameters parameters()
meth public java.lang.String getPassword()
meth public java.lang.String getUrl()
meth public java.lang.String getUserName()
meth public javax.transaction.xa.XAResource[] getXAResources(jakarta.resource.spi.ActivationSpec[]) throws jakarta.resource.ResourceException
meth public void endpointActivation(jakarta.resource.spi.endpoint.MessageEndpointFactory,jakarta.resource.spi.ActivationSpec) throws jakarta.resource.ResourceException
meth public void endpointDeactivation(jakarta.resource.spi.endpoint.MessageEndpointFactory,jakarta.resource.spi.ActivationSpec)
meth public void setPassword(java.lang.String)
meth public void setUrl(java.lang.String)
meth public void setUserName(java.lang.String)
meth public void start(jakarta.resource.spi.BootstrapContext)
meth public void stop()
supr java.lang.Object

CLSS public final io.epona.ra.ServerConnectionFactory
intf io.epona.ra.config.ConnectionParametersSource
intf jakarta.jms.ConnectionFactory
intf jakarta.jms.QueueConnectionFactory
intf jakarta.jms.TopicConnectionFactory
intf jakarta.jms.XAConnectionFactory
intf jakarta.jms.XAQueueConnectionFactory
intf jakarta.jms.XATopicConnectionFactory
intf jakarta.resource.Referenceable
intf java.io.Serializable
meth public io.epona.ra.config.ConnectionParameters parameters()
meth public jakarta.jms.Connection createConnection()
meth public jakarta.jms.Connection createConnection(java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public jakarta.jms.JMSContext createContext()
meth public jakarta.jms.JMSContext createContext(int)
meth public jakarta.jms.JMSContext createContext(java.lang.String,java.lang.String)
meth public jakarta.jms.JMSContext createContext(java.lang.String,java.lang.String,int)
meth public jakarta.jms.QueueConnection createQueueConnection()
meth public jakarta.jms.QueueConnection createQueueConnection(java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public jakarta.jms.TopicConnection createTopicConnection()
meth public jakarta.jms.TopicConnection createTopicConnection(java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public jakarta.jms.XAConnection createXAConnection()
meth public jakarta.jms.XAConnection createXAConnection(java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public jakarta.jms.XAJMSContext createXAContext()
meth public jakarta.jms.XAJMSContext createXAContext(java.lang.String,java.lang.String)
meth public jakarta.jms.XAQueueConnection createXAQueueConnection()
meth public jakarta.jms.XAQueueConnection createXAQueueConnection(java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public jakarta.jms.XATopicConnection createXATopicConnection()
meth public jakarta.jms.XATopicConnection createXATopicConnection(java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public javax.naming.Reference getReference()
meth public void setReference(javax.naming.Reference)
supr java.lang.Object

CLSS public abstract interface io.epona.ra.config.ConnectionParametersSource
meth public abstract io.epona.ra.config.ConnectionParameters parameters()

CLSS abstract interface io.epona.ra.package-info

CLSS public abstract interface jakarta.jms.ConnectionFactory
meth public abstract jakarta.jms.Connection createConnection() throws jakarta.jms.JMSException
meth public abstract jakarta.jms.Connection createConnection(java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public abstract jakarta.jms.JMSContext createContext()
meth public abstract jakarta.jms.JMSContext createContext(int)
meth public abstract jakarta.jms.JMSContext createContext(java.lang.String,java.lang.String)
meth public abstract jakarta.jms.JMSContext createContext(java.lang.String,java.lang.String,int)

CLSS public abstract interface jakarta.jms.Destination

CLSS public abstract interface jakarta.jms.Queue
intf jakarta.jms.Destination
meth public abstract java.lang.String getQueueName() throws jakarta.jms.JMSException
meth public abstract java.lang.String toString()

CLSS public abstract interface jakarta.jms.QueueConnectionFactory
intf jakarta.jms.ConnectionFactory
meth public abstract jakarta.jms.QueueConnection createQueueConnection() throws jakarta.jms.JMSException
meth public abstract jakarta.jms.QueueConnection createQueueConnection(java.lang.String,java.lang.String) throws jakarta.jms.JMSException

CLSS public abstract interface jakarta.jms.Topic
intf jakarta.jms.Destination
meth public abstract java.lang.String getTopicName() throws jakarta.jms.JMSException
meth public abstract java.lang.String toString()

CLSS public abstract interface jakarta.jms.TopicConnectionFactory
intf jakarta.jms.ConnectionFactory
meth public abstract jakarta.jms.TopicConnection createTopicConnection() throws jakarta.jms.JMSException
meth public abstract jakarta.jms.TopicConnection createTopicConnection(java.lang.String,java.lang.String) throws jakarta.jms.JMSException

CLSS public abstract interface jakarta.jms.XAConnectionFactory
meth public abstract jakarta.jms.XAConnection createXAConnection() throws jakarta.jms.JMSException
meth public abstract jakarta.jms.XAConnection createXAConnection(java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public abstract jakarta.jms.XAJMSContext createXAContext()
meth public abstract jakarta.jms.XAJMSContext createXAContext(java.lang.String,java.lang.String)

CLSS public abstract interface jakarta.jms.XAQueueConnectionFactory
intf jakarta.jms.QueueConnectionFactory
intf jakarta.jms.XAConnectionFactory
meth public abstract jakarta.jms.XAQueueConnection createXAQueueConnection() throws jakarta.jms.JMSException
meth public abstract jakarta.jms.XAQueueConnection createXAQueueConnection(java.lang.String,java.lang.String) throws jakarta.jms.JMSException

CLSS public abstract interface jakarta.jms.XATopicConnectionFactory
intf jakarta.jms.TopicConnectionFactory
intf jakarta.jms.XAConnectionFactory
meth public abstract jakarta.jms.XATopicConnection createXATopicConnection() throws jakarta.jms.JMSException
meth public abstract jakarta.jms.XATopicConnection createXATopicConnection(java.lang.String,java.lang.String) throws jakarta.jms.JMSException

CLSS public abstract interface jakarta.resource.Referenceable
intf javax.naming.Referenceable
meth public abstract void setReference(javax.naming.Reference)

CLSS public abstract interface jakarta.resource.spi.ActivationSpec
intf jakarta.resource.spi.ResourceAdapterAssociation
meth public abstract void validate() throws jakarta.resource.spi.InvalidPropertyException

CLSS public abstract interface jakarta.resource.spi.ManagedConnectionFactory
intf java.io.Serializable
meth public abstract boolean equals(java.lang.Object)
meth public abstract int hashCode()
meth public abstract jakarta.resource.spi.ManagedConnection createManagedConnection(javax.security.auth.Subject,jakarta.resource.spi.ConnectionRequestInfo) throws jakarta.resource.ResourceException
meth public abstract jakarta.resource.spi.ManagedConnection matchManagedConnections(java.util.Set,javax.security.auth.Subject,jakarta.resource.spi.ConnectionRequestInfo) throws jakarta.resource.ResourceException
meth public abstract java.io.PrintWriter getLogWriter() throws jakarta.resource.ResourceException
meth public abstract java.lang.Object createConnectionFactory() throws jakarta.resource.ResourceException
meth public abstract java.lang.Object createConnectionFactory(jakarta.resource.spi.ConnectionManager) throws jakarta.resource.ResourceException
meth public abstract void setLogWriter(java.io.PrintWriter) throws jakarta.resource.ResourceException

CLSS public abstract interface jakarta.resource.spi.ResourceAdapter
meth public abstract javax.transaction.xa.XAResource[] getXAResources(jakarta.resource.spi.ActivationSpec[]) throws jakarta.resource.ResourceException
meth public abstract void endpointActivation(jakarta.resource.spi.endpoint.MessageEndpointFactory,jakarta.resource.spi.ActivationSpec) throws jakarta.resource.ResourceException
meth public abstract void endpointDeactivation(jakarta.resource.spi.endpoint.MessageEndpointFactory,jakarta.resource.spi.ActivationSpec)
meth public abstract void start(jakarta.resource.spi.BootstrapContext) throws jakarta.resource.spi.ResourceAdapterInternalException
meth public abstract void stop()

CLSS public abstract interface jakarta.resource.spi.ResourceAdapterAssociation
meth public abstract jakarta.resource.spi.ResourceAdapter getResourceAdapter()
meth public abstract void setResourceAdapter(jakarta.resource.spi.ResourceAdapter) throws jakarta.resource.ResourceException

CLSS public abstract interface jakarta.resource.spi.ValidatingManagedConnectionFactory
meth public abstract java.util.Set getInvalidConnections(java.util.Set) throws jakarta.resource.ResourceException

CLSS public abstract interface java.io.Serializable

CLSS public java.lang.Object
cons public init()
meth protected java.lang.Object clone() throws java.lang.CloneNotSupportedException
meth protected void finalize() throws java.lang.Throwable
 anno 0 java.lang.Deprecated(boolean forRemoval=false, java.lang.String since="9")
meth public boolean equals(java.lang.Object)
meth public final java.lang.Class<?> getClass()
meth public final void notify()
meth public final void notifyAll()
meth public final void wait() throws java.lang.InterruptedException
meth public final void wait(long) throws java.lang.InterruptedException
meth public final void wait(long,int) throws java.lang.InterruptedException
meth public int hashCode()
meth public java.lang.String toString()

CLSS public abstract interface javax.naming.Referenceable
meth public abstract javax.naming.Reference getReference() throws javax.naming.NamingException

