#Signature file v4.1
#Version 1.0

CLSS public abstract io.epona.jms.ConnectionFactoryBean
meth public abstract java.lang.String getClientId()
meth public abstract java.lang.String getPassword()
meth public abstract java.lang.String getUrl()
meth public abstract java.lang.String getUserName()
meth public abstract javax.net.ssl.SSLContext getSslContext()
meth public abstract void setClientId(java.lang.String)
meth public abstract void setPassword(java.lang.String)
meth public abstract void setSslContext(javax.net.ssl.SSLContext)
meth public abstract void setUrl(java.lang.String)
meth public abstract void setUserName(java.lang.String)
meth public final java.lang.String getBrokerURL()
meth public final java.lang.String getBrokerUrl()
meth public final java.lang.String getClientID()
meth public final java.lang.String getUri()
meth public final java.lang.String getUser()
meth public final java.lang.String getUsername()
meth public final void setBrokerURL(java.lang.String)
meth public final void setBrokerUrl(java.lang.String)
meth public final void setClientID(java.lang.String)
meth public final void setUri(java.lang.String)
meth public final void setUser(java.lang.String)
meth public final void setUsername(java.lang.String)
supr java.lang.Object

CLSS public final io.epona.jms.EponaConnectionFactory
cons public init()
cons public init(java.lang.String)
cons public init(java.lang.String,java.lang.String,java.lang.String)
intf jakarta.jms.ConnectionFactory
intf jakarta.jms.QueueConnectionFactory
intf jakarta.jms.TopicConnectionFactory
intf java.io.Serializable
intf javax.naming.Referenceable
meth public io.epona.jms.EponaConnectionFactory with(io.epona.jms.EponaRuntime)
meth public jakarta.jms.Connection createConnection() throws jakarta.jms.JMSException
meth public jakarta.jms.Connection createConnection(java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public jakarta.jms.JMSContext createContext()
meth public jakarta.jms.JMSContext createContext(int)
meth public jakarta.jms.JMSContext createContext(java.lang.String,java.lang.String)
meth public jakarta.jms.JMSContext createContext(java.lang.String,java.lang.String,int)
meth public jakarta.jms.QueueConnection createQueueConnection() throws jakarta.jms.JMSException
meth public jakarta.jms.QueueConnection createQueueConnection(java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public jakarta.jms.TopicConnection createTopicConnection() throws jakarta.jms.JMSException
meth public jakarta.jms.TopicConnection createTopicConnection(java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public java.lang.String getClientId()
meth public java.lang.String getPassword()
meth public java.lang.String getUrl()
meth public java.lang.String getUserName()
meth public java.lang.String toString()
meth public java.lang.String uri()
meth public javax.naming.Reference getReference()
meth public javax.net.ssl.SSLContext getSslContext()
meth public void setClientId(java.lang.String)
meth public void setPassword(java.lang.String)
meth public void setSslContext(javax.net.ssl.SSLContext)
meth public void setUrl(java.lang.String)
meth public void setUserName(java.lang.String)
supr io.epona.jms.ConnectionFactoryBean

CLSS public final io.epona.jms.EponaJms
fld public final static int INDIVIDUAL_ACKNOWLEDGE = 101
meth public static boolean isConnected(jakarta.jms.Connection)
meth public static boolean isStored(jakarta.jms.Connection,jakarta.jms.Message) throws jakarta.jms.JMSException
meth public static boolean isStored(jakarta.jms.Connection,java.lang.String) throws jakarta.jms.JMSException
meth public static jakarta.jms.Topic beginningAt(jakarta.jms.Topic,java.lang.String) throws jakarta.jms.JMSException
meth public static long warningCount(jakarta.jms.Connection)
supr java.lang.Object

CLSS public final io.epona.jms.EponaRuntime
cons public init()
intf java.lang.AutoCloseable
meth public void close() throws jakarta.jms.JMSException
supr java.lang.Object

CLSS public final io.epona.jms.EponaXAConnectionFactory
cons public init()
cons public init(java.lang.String)
cons public init(java.lang.String,java.lang.String,java.lang.String)
intf jakarta.jms.XAConnectionFactory
intf jakarta.jms.XAQueueConnectionFactory
intf jakarta.jms.XATopicConnectionFactory
intf java.io.Serializable
intf javax.naming.Referenceable
meth public io.epona.jms.EponaXAConnectionFactory with(io.epona.jms.EponaRuntime)
meth public io.epona.jms.PoolableXAContext createXAContext()
meth public io.epona.jms.PoolableXAContext createXAContext(java.lang.String,java.lang.String)
meth public jakarta.jms.Connection createConnection() throws jakarta.jms.JMSException
meth public jakarta.jms.Connection createConnection(java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public jakarta.jms.JMSContext createContext()
meth public jakarta.jms.JMSContext createContext(int)
meth public jakarta.jms.JMSContext createContext(java.lang.String,java.lang.String)
meth public jakarta.jms.JMSContext createContext(java.lang.String,java.lang.String,int)
meth public jakarta.jms.QueueConnection createQueueConnection() throws jakarta.jms.JMSException
meth public jakarta.jms.QueueConnection createQueueConnection(java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public jakarta.jms.TopicConnection createTopicConnection() throws jakarta.jms.JMSException
meth public jakarta.jms.TopicConnection createTopicConnection(java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public jakarta.jms.XAConnection createXAConnection() throws jakarta.jms.JMSException
meth public jakarta.jms.XAConnection createXAConnection(java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public jakarta.jms.XAQueueConnection createXAQueueConnection() throws jakarta.jms.JMSException
meth public jakarta.jms.XAQueueConnection createXAQueueConnection(java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public jakarta.jms.XATopicConnection createXATopicConnection() throws jakarta.jms.JMSException
meth public jakarta.jms.XATopicConnection createXATopicConnection(java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public java.lang.String getClientId()
meth public java.lang.String getPassword()
meth public java.lang.String getUrl()
meth public java.lang.String getUserName()
meth public java.lang.String toString()
meth public java.lang.String uri()
meth public javax.naming.Reference getReference()
meth public javax.net.ssl.SSLContext getSslContext()
meth public void setClientId(java.lang.String)
meth public void setPassword(java.lang.String)
meth public void setSslContext(javax.net.ssl.SSLContext)
meth public void setUrl(java.lang.String)
meth public void setUserName(java.lang.String)
supr io.epona.jms.ConnectionFactoryBean

CLSS public abstract interface io.epona.jms.PoolableXAContext
intf jakarta.jms.XAJMSContext
meth public abstract boolean hasFailed()
meth public void forgetEndedBranch()

CLSS public final io.epona.jms.admin.DeadLettersReturned
cons public init(long,long,long)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long count()
meth public long leftInFlight()
meth public long leftWithoutOrigin()
supr java.lang.Record

CLSS public final io.epona.jms.admin.DelayedMessages
meth public io.epona.jms.admin.MessagesHandled cancel(java.lang.String,long,java.util.function.LongConsumer) throws jakarta.jms.JMSException
meth public io.epona.jms.admin.MessagesHandled reschedule(java.lang.String,java.time.Instant,long,java.util.function.LongConsumer) throws jakarta.jms.JMSException
meth public void forEach(java.util.function.Consumer<java.util.Map<java.lang.String,java.lang.Object>>) throws jakarta.jms.JMSException
supr java.lang.Object

CLSS public final io.epona.jms.admin.DestinationInfo
cons public init(boolean,java.lang.String,long,long,long,long,long,long,java.util.Map<java.lang.String,java.lang.String>)
meth public boolean isQueue()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String name()
meth public java.lang.String pauseReason()
meth public java.lang.String paused()
meth public java.util.Map<java.lang.String,java.lang.String> properties()
meth public long bytes()
meth public long consumers()
meth public long delayed()
meth public long inFlight()
meth public long messages()
meth public long subscriptions()
supr java.lang.Record

CLSS public final io.epona.jms.admin.DurableSubscriptionInfo
cons public init(java.lang.String,java.lang.String,java.lang.String,java.lang.String,boolean,boolean,long,io.epona.jms.admin.DurableSubscriptionInfo$Backlog)
innr public final static Backlog
meth public boolean isNoLocal()
meth public boolean isShared()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.epona.jms.admin.DurableSubscriptionInfo$Backlog backlog()
meth public java.lang.String clientId()
meth public java.lang.String name()
meth public java.lang.String selector()
meth public java.lang.String topic()
meth public long consumers()
supr java.lang.Record

CLSS public final static io.epona.jms.admin.DurableSubscriptionInfo$Backlog
 outer io.epona.jms.admin.DurableSubscriptionInfo
cons public init(long,long,long,long,long,boolean)
meth public boolean isCatchingUp()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long bytes()
meth public long delayed()
meth public long inFlight()
meth public long messages()
meth public long oldestMs()
supr java.lang.Record

CLSS public final io.epona.jms.admin.DurableSubscriptions
meth public io.epona.jms.admin.DurableSubscriptionInfo find(java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public io.epona.jms.admin.MessageCount count(java.lang.String,java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public io.epona.jms.admin.MessagesHandled purge(java.lang.String,java.lang.String,java.lang.String,long,java.util.function.LongConsumer) throws jakarta.jms.JMSException
meth public io.epona.jms.admin.MessagesHandled purgeUpTo(java.lang.String,java.lang.String,java.lang.String,long,long) throws jakarta.jms.JMSException
meth public java.util.Enumeration<jakarta.jms.Message> browse(java.lang.String,java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public java.util.List<io.epona.jms.admin.DurableSubscriptionInfo> list(java.lang.String) throws jakarta.jms.JMSException
meth public long delete(java.lang.String,java.lang.String,boolean) throws jakarta.jms.JMSException
meth public void forEach(java.lang.String,java.util.function.Consumer<io.epona.jms.admin.DurableSubscriptionInfo>) throws jakarta.jms.JMSException
supr java.lang.Object

CLSS public final io.epona.jms.admin.EponaAdmin
fld public final static long NO_LIMIT = 9223372036854775807
intf java.lang.AutoCloseable
meth public io.epona.jms.admin.DeadLettersReturned returnDeadLetters(java.lang.String,java.lang.String,long,java.util.function.LongConsumer) throws jakarta.jms.JMSException
meth public io.epona.jms.admin.DelayedMessages delayed(java.lang.String) throws jakarta.jms.JMSException
meth public io.epona.jms.admin.DestinationInfo queue(java.lang.String) throws jakarta.jms.JMSException
meth public io.epona.jms.admin.DestinationInfo topic(java.lang.String) throws jakarta.jms.JMSException
meth public io.epona.jms.admin.DurableSubscriptions durableSubscriptions()
meth public io.epona.jms.admin.MessageCount count(java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public io.epona.jms.admin.MessagesHandled move(java.lang.String,java.lang.String,java.lang.String,long,java.util.function.LongConsumer) throws jakarta.jms.JMSException
meth public io.epona.jms.admin.MessagesHandled purge(java.lang.String,java.lang.String,long,java.util.function.LongConsumer) throws jakarta.jms.JMSException
meth public io.epona.jms.admin.MessagesHandled purgeUpTo(java.lang.String,java.lang.String,long,long) throws jakarta.jms.JMSException
meth public io.epona.jms.admin.NamedReplay namedReplay(java.lang.String,io.epona.jms.admin.Replay) throws jakarta.jms.JMSException
meth public io.epona.jms.admin.Shards shards()
meth public java.util.List<io.epona.jms.admin.DestinationInfo> destinations(java.lang.String) throws jakarta.jms.JMSException
meth public java.util.List<io.epona.jms.admin.SubscriptionInfo> subscriptions(java.lang.String) throws jakarta.jms.JMSException
meth public long beginReplay(io.epona.jms.admin.Replay) throws jakarta.jms.JMSException
meth public long continueReplay(io.epona.jms.admin.Replay,long,java.util.function.LongConsumer) throws jakarta.jms.JMSException
meth public long deleteQueue(java.lang.String,boolean) throws jakarta.jms.JMSException
meth public long deleteTopic(java.lang.String,boolean) throws jakarta.jms.JMSException
meth public long replay(io.epona.jms.admin.Replay,java.util.function.LongConsumer) throws jakarta.jms.JMSException
meth public static io.epona.jms.admin.EponaAdmin connect(java.lang.String) throws jakarta.jms.JMSException
meth public static io.epona.jms.admin.EponaAdmin connect(java.lang.String,java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public void allowPartialResults(java.util.function.Consumer<java.util.List<java.lang.Integer>>)
meth public void changeMembers(long,java.lang.String) throws jakarta.jms.JMSException
meth public void close()
meth public void closeConnection(java.lang.String) throws jakarta.jms.JMSException
meth public void createQueue(java.lang.String) throws jakarta.jms.JMSException
meth public void createSchedule(io.epona.jms.admin.Schedule) throws jakarta.jms.JMSException
meth public void createTopic(java.lang.String) throws jakarta.jms.JMSException
meth public void deleteSchedule(java.lang.String) throws jakarta.jms.JMSException
meth public void forEachDestination(java.lang.String,java.util.function.Consumer<io.epona.jms.admin.DestinationInfo>) throws jakarta.jms.JMSException
meth public void forEachRow(java.lang.String,java.lang.String,java.util.function.Consumer<java.util.Map<java.lang.String,java.lang.Object>>) throws jakarta.jms.JMSException
meth public void pauseQueue(java.lang.String,io.epona.jms.admin.Paused,java.lang.String) throws jakarta.jms.JMSException
meth public void pauseTopic(java.lang.String,io.epona.jms.admin.Paused,java.lang.String) throws jakarta.jms.JMSException
meth public void reload() throws jakarta.jms.JMSException
meth public void resumeQueue(java.lang.String) throws jakarta.jms.JMSException
meth public void resumeTopic(java.lang.String) throws jakarta.jms.JMSException
meth public void seek(java.lang.String,java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public void setQueueProperties(java.lang.String,boolean,java.util.Map<java.lang.String,java.lang.String>) throws jakarta.jms.JMSException
meth public void setTopicProperties(java.lang.String,boolean,java.util.Map<java.lang.String,java.lang.String>) throws jakarta.jms.JMSException
meth public void stepDown(long) throws jakarta.jms.JMSException
supr java.lang.Object

CLSS public final io.epona.jms.admin.MessageCount
cons public init(long,long,long)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long inFlight()
meth public long lastMessage()
meth public long messages()
supr java.lang.Record

CLSS public final io.epona.jms.admin.MessagesHandled
cons public init(long,long)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long count()
meth public long leftInFlight()
supr java.lang.Record

CLSS public final io.epona.jms.admin.MoveOptions
cons public init(java.time.Duration,boolean,java.util.function.Consumer<java.lang.String>)
fld public final static io.epona.jms.admin.MoveOptions DEFAULT
meth public boolean isForced()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.time.Duration timeout()
meth public java.util.function.Consumer<java.lang.String> progress()
supr java.lang.Record

CLSS public final io.epona.jms.admin.NamedReplay
innr public final static Start
meth public io.epona.jms.admin.NamedReplay$Start begin() throws jakarta.jms.JMSException
meth public long finish(long,java.util.function.LongConsumer) throws jakarta.jms.JMSException
meth public void forget() throws jakarta.jms.JMSException
supr java.lang.Object

CLSS public final static io.epona.jms.admin.NamedReplay$Start
 outer io.epona.jms.admin.NamedReplay
cons public init(long,boolean)
meth public boolean isResumed()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long number()
supr java.lang.Record

CLSS public final !enum io.epona.jms.admin.Paused
fld public final static io.epona.jms.admin.Paused BOTH
fld public final static io.epona.jms.admin.Paused RECEIVERS
fld public final static io.epona.jms.admin.Paused SENDERS
meth public java.lang.String label()
meth public static io.epona.jms.admin.Paused valueOf(java.lang.String)
meth public static io.epona.jms.admin.Paused[] values()
supr java.lang.Enum<io.epona.jms.admin.Paused>

CLSS public final io.epona.jms.admin.Replay
cons public init(boolean,java.lang.String,java.time.Instant,java.time.Instant,java.lang.String,java.lang.String)
meth public boolean isOfQueue()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.epona.jms.admin.Replay into(java.lang.String)
meth public io.epona.jms.admin.Replay selecting(java.lang.String)
meth public io.epona.jms.admin.Replay until(java.time.Instant)
meth public java.lang.String selector()
meth public java.lang.String source()
meth public java.lang.String target()
meth public java.time.Instant from()
meth public java.time.Instant to()
meth public static io.epona.jms.admin.Replay ofQueue(java.lang.String,java.time.Instant)
meth public static io.epona.jms.admin.Replay ofTopic(java.lang.String,java.time.Instant,java.lang.String)
supr java.lang.Record

CLSS public final io.epona.jms.admin.Schedule
cons public init(java.lang.String,java.lang.String,java.time.ZoneId,java.lang.String,java.lang.String)
cons public init(java.lang.String,java.lang.String,java.time.ZoneId,java.lang.String,java.lang.String,java.util.Map<java.lang.String,java.lang.String>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String body()
meth public java.lang.String cron()
meth public java.lang.String destination()
meth public java.lang.String name()
meth public java.time.ZoneId zone()
meth public java.util.Map<java.lang.String,java.lang.String> properties()
supr java.lang.Record

CLSS public final io.epona.jms.admin.ShardStatus
cons public init(long,java.util.List<io.epona.jms.admin.ShardStatus$Shard>,java.util.List<io.epona.jms.admin.ShardStatus$Rule>,java.util.List<java.lang.String>)
innr public final static Rule
innr public final static Shard
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<io.epona.jms.admin.ShardStatus$Rule> rules()
meth public java.util.List<io.epona.jms.admin.ShardStatus$Shard> shards()
meth public java.util.List<java.lang.String> blockers()
meth public long version()
supr java.lang.Record

CLSS public final static io.epona.jms.admin.ShardStatus$Rule
 outer io.epona.jms.admin.ShardStatus
cons public init(java.lang.String,java.util.List<java.lang.Integer>,boolean,java.lang.String)
meth public boolean isUnordered()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String destinations()
meth public java.lang.String move()
meth public java.util.List<java.lang.Integer> shards()
supr java.lang.Record

CLSS public final static io.epona.jms.admin.ShardStatus$Shard
 outer io.epona.jms.admin.ShardStatus
cons public init(int,java.lang.String,boolean,long,long,long)
meth public boolean isReachable()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int number()
meth public java.lang.String address()
meth public long inDoubt()
meth public long messages()
meth public long version()
supr java.lang.Record

CLSS public final io.epona.jms.admin.Shards
innr public final static CheckResult
innr public final static DefinitionDifference
meth public boolean isReachable(int)
meth public int add(java.lang.String,io.epona.jms.admin.MoveOptions) throws jakarta.jms.JMSException
meth public io.epona.jms.admin.ShardStatus status() throws jakarta.jms.JMSException
meth public io.epona.jms.admin.ShardStatus$Rule cancel(io.epona.jms.admin.MoveOptions) throws jakarta.jms.JMSException
meth public io.epona.jms.admin.Shards allowingCutOff()
meth public io.epona.jms.admin.Shards$CheckResult checkAdd(java.lang.String) throws jakarta.jms.JMSException
meth public io.epona.jms.admin.Shards$CheckResult checkDrain(int) throws jakarta.jms.JMSException
meth public io.epona.jms.admin.Shards$CheckResult checkMove(java.lang.String,java.util.Collection<java.lang.Integer>,boolean) throws jakarta.jms.JMSException
meth public java.util.Enumeration<jakarta.jms.Message> browse(java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public java.util.List<io.epona.jms.admin.Shards$DefinitionDifference> definitionDifferences() throws jakarta.jms.JMSException
meth public java.util.SortedMap<java.lang.Integer,java.lang.String> addresses()
meth public void drain(int,io.epona.jms.admin.MoveOptions) throws jakarta.jms.JMSException
meth public void forEachRow(int,java.lang.String,java.lang.String,java.util.function.Consumer<java.util.Map<java.lang.String,java.lang.Object>>) throws jakarta.jms.JMSException
meth public void move(java.lang.String,java.util.Collection<java.lang.Integer>,boolean,io.epona.jms.admin.MoveOptions) throws jakarta.jms.JMSException
meth public void readdress(java.util.Map<java.lang.Integer,java.lang.String>) throws jakarta.jms.JMSException
meth public void replace(int,io.epona.jms.admin.MoveOptions) throws jakarta.jms.JMSException
meth public void resume(io.epona.jms.admin.MoveOptions) throws jakarta.jms.JMSException
supr java.lang.Object

CLSS public final static io.epona.jms.admin.Shards$CheckResult
 outer io.epona.jms.admin.Shards
cons public init(java.util.List<java.lang.String>,java.util.List<java.lang.String>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<java.lang.String> refusals()
meth public java.util.List<java.lang.String> warnings()
supr java.lang.Record

CLSS public final static io.epona.jms.admin.Shards$DefinitionDifference
 outer io.epona.jms.admin.Shards
cons public init(java.lang.String,boolean)
meth public boolean missesMessages()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String description()
supr java.lang.Record

CLSS public final io.epona.jms.admin.SubscriptionInfo
cons public init(java.lang.String,java.lang.String,long,long,long,long)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String clientId()
meth public java.lang.String name()
meth public long bytes()
meth public long consumers()
meth public long inFlight()
meth public long messages()
supr java.lang.Record

CLSS abstract interface io.epona.jms.admin.package-info

CLSS public final io.epona.jms.check.CheckSettings
cons public init(java.lang.String,java.lang.String,java.lang.String,java.lang.String,int,int,boolean)
meth public boolean isDeadLettered()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int askAfterSeconds()
meth public int maxChecks()
meth public io.epona.jms.check.CheckSettings as(java.lang.String,java.lang.String)
meth public io.epona.jms.check.CheckSettings askingAfter(int)
meth public io.epona.jms.check.CheckSettings givingUpAfter(int,boolean)
meth public java.lang.String group()
meth public java.lang.String password()
meth public java.lang.String uri()
meth public java.lang.String userName()
meth public static io.epona.jms.check.CheckSettings of(java.lang.String,java.lang.String)
supr java.lang.Record

CLSS public final io.epona.jms.check.CheckedTransaction
meth public java.lang.String id()
meth public void commit() throws jakarta.jms.JMSException
meth public void rollBack() throws jakarta.jms.JMSException
supr java.lang.Object

CLSS public final io.epona.jms.check.CheckedTransactions
innr public abstract interface static Sending
intf java.lang.AutoCloseable
meth public io.epona.jms.check.CheckedTransaction prepare(java.lang.String,io.epona.jms.check.CheckedTransactions$Sending) throws jakarta.jms.JMSException
meth public static io.epona.jms.check.CheckedTransactions open(io.epona.jms.check.CheckSettings,io.epona.jms.check.TransactionChecker) throws jakarta.jms.JMSException
meth public void close() throws jakarta.jms.JMSException
supr java.lang.Object

CLSS public abstract interface static io.epona.jms.check.CheckedTransactions$Sending
 outer io.epona.jms.check.CheckedTransactions
 anno 0 java.lang.FunctionalInterface()
meth public abstract void send(jakarta.jms.Session) throws jakarta.jms.JMSException

CLSS public final io.epona.jms.check.IdTable
cons public init(java.lang.String)
meth public boolean add(java.sql.Connection,java.lang.String) throws java.sql.SQLException
meth public int removeBefore(java.sql.Connection,java.time.Instant) throws java.sql.SQLException
meth public io.epona.jms.check.TransactionChecker$Outcome outcome(java.sql.Connection,java.lang.String) throws java.sql.SQLException
meth public void create(java.sql.Connection) throws java.sql.SQLException
supr java.lang.Object

CLSS public abstract interface io.epona.jms.check.TransactionChecker
 anno 0 java.lang.FunctionalInterface()
innr public final static !enum Outcome
meth public abstract io.epona.jms.check.TransactionChecker$Outcome check(java.lang.String) throws java.lang.Exception

CLSS public final static !enum io.epona.jms.check.TransactionChecker$Outcome
 outer io.epona.jms.check.TransactionChecker
fld public final static io.epona.jms.check.TransactionChecker$Outcome COMMITTED
fld public final static io.epona.jms.check.TransactionChecker$Outcome ROLLED_BACK
fld public final static io.epona.jms.check.TransactionChecker$Outcome UNKNOWN
meth public static io.epona.jms.check.TransactionChecker$Outcome valueOf(java.lang.String)
meth public static io.epona.jms.check.TransactionChecker$Outcome[] values()
supr java.lang.Enum<io.epona.jms.check.TransactionChecker$Outcome>

CLSS abstract interface io.epona.jms.check.package-info

CLSS public abstract interface io.epona.jms.destination.ConfiguredDestination
intf jakarta.jms.Destination
meth public abstract io.epona.jms.destination.EponaDestination destination()
meth public static jakarta.jms.Destination resolve(jakarta.jms.Destination) throws jakarta.jms.JMSException

CLSS public abstract io.epona.jms.destination.EponaDestination
intf jakarta.jms.Destination
intf java.io.Serializable
intf javax.naming.Referenceable
meth public abstract boolean isQueue()
meth public boolean isDeleted()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String name()
meth public final java.lang.String toString()
meth public final javax.naming.Reference getReference()
meth public static io.epona.jms.destination.EponaDestination parse(java.lang.String)
supr java.lang.Object

CLSS public io.epona.jms.destination.EponaQueue
cons public init(java.lang.String)
intf jakarta.jms.Queue
meth public final boolean isQueue()
meth public final java.lang.String getQueueName()
supr io.epona.jms.destination.EponaDestination

CLSS public final io.epona.jms.destination.EponaTemporaryQueue
cons public init(java.lang.String,io.epona.jms.destination.TemporaryOwner)
intf jakarta.jms.TemporaryQueue
meth public boolean isDeleted()
meth public void delete() throws jakarta.jms.JMSException
supr io.epona.jms.destination.EponaQueue

CLSS public final io.epona.jms.destination.EponaTemporaryTopic
cons public init(java.lang.String,io.epona.jms.destination.TemporaryOwner)
intf jakarta.jms.TemporaryTopic
meth public boolean isDeleted()
meth public void delete() throws jakarta.jms.JMSException
supr io.epona.jms.destination.EponaTopic

CLSS public io.epona.jms.destination.EponaTopic
cons public init(java.lang.String)
intf jakarta.jms.Topic
meth public final boolean isPattern()
meth public final boolean isQueue()
meth public final io.epona.jms.destination.EponaTopic from(java.lang.String)
meth public final io.epona.protocol.text.StartPosition startPosition()
meth public final java.lang.String getTopicName()
meth public static io.epona.jms.destination.EponaTopic named(java.lang.String)
supr io.epona.jms.destination.EponaDestination

CLSS public abstract interface io.epona.jms.destination.TemporaryOwner
meth public abstract boolean isAlive(io.epona.jms.destination.EponaDestination)
meth public abstract void delete(io.epona.jms.destination.EponaDestination) throws jakarta.jms.JMSException

CLSS abstract interface io.epona.jms.destination.package-info

CLSS public final io.epona.jms.jndi.EponaInitialContextFactory
cons public init()
intf javax.naming.spi.InitialContextFactory
meth public javax.naming.Context getInitialContext(java.util.Hashtable<?,?>) throws javax.naming.NamingException
supr java.lang.Object

CLSS public final io.epona.jms.jndi.EponaObjectFactory
cons public init()
intf javax.naming.spi.ObjectFactory
meth public java.lang.Object getObjectInstance(java.lang.Object,javax.naming.Name,javax.naming.Context,java.util.Hashtable<?,?>) throws javax.naming.NamingException
supr java.lang.Object

CLSS abstract interface io.epona.jms.jndi.package-info

CLSS abstract interface io.epona.jms.package-info

CLSS public abstract interface jakarta.jms.ConnectionFactory
meth public abstract jakarta.jms.Connection createConnection() throws jakarta.jms.JMSException
meth public abstract jakarta.jms.Connection createConnection(java.lang.String,java.lang.String) throws jakarta.jms.JMSException
meth public abstract jakarta.jms.JMSContext createContext()
meth public abstract jakarta.jms.JMSContext createContext(int)
meth public abstract jakarta.jms.JMSContext createContext(java.lang.String,java.lang.String)
meth public abstract jakarta.jms.JMSContext createContext(java.lang.String,java.lang.String,int)

CLSS public abstract interface jakarta.jms.Destination

CLSS public abstract interface jakarta.jms.JMSContext
fld public final static int AUTO_ACKNOWLEDGE = 1
fld public final static int CLIENT_ACKNOWLEDGE = 2
fld public final static int DUPS_OK_ACKNOWLEDGE = 3
fld public final static int SESSION_TRANSACTED = 0
intf java.lang.AutoCloseable
meth public abstract boolean getAutoStart()
meth public abstract boolean getTransacted()
meth public abstract int getSessionMode()
meth public abstract jakarta.jms.BytesMessage createBytesMessage()
meth public abstract jakarta.jms.ConnectionMetaData getMetaData()
meth public abstract jakarta.jms.ExceptionListener getExceptionListener()
meth public abstract jakarta.jms.JMSConsumer createConsumer(jakarta.jms.Destination)
meth public abstract jakarta.jms.JMSConsumer createConsumer(jakarta.jms.Destination,java.lang.String)
meth public abstract jakarta.jms.JMSConsumer createConsumer(jakarta.jms.Destination,java.lang.String,boolean)
meth public abstract jakarta.jms.JMSConsumer createDurableConsumer(jakarta.jms.Topic,java.lang.String)
meth public abstract jakarta.jms.JMSConsumer createDurableConsumer(jakarta.jms.Topic,java.lang.String,java.lang.String,boolean)
meth public abstract jakarta.jms.JMSConsumer createSharedConsumer(jakarta.jms.Topic,java.lang.String)
meth public abstract jakarta.jms.JMSConsumer createSharedConsumer(jakarta.jms.Topic,java.lang.String,java.lang.String)
meth public abstract jakarta.jms.JMSConsumer createSharedDurableConsumer(jakarta.jms.Topic,java.lang.String)
meth public abstract jakarta.jms.JMSConsumer createSharedDurableConsumer(jakarta.jms.Topic,java.lang.String,java.lang.String)
meth public abstract jakarta.jms.JMSContext createContext(int)
meth public abstract jakarta.jms.JMSProducer createProducer()
meth public abstract jakarta.jms.MapMessage createMapMessage()
meth public abstract jakarta.jms.Message createMessage()
meth public abstract jakarta.jms.ObjectMessage createObjectMessage()
meth public abstract jakarta.jms.ObjectMessage createObjectMessage(java.io.Serializable)
meth public abstract jakarta.jms.Queue createQueue(java.lang.String)
meth public abstract jakarta.jms.QueueBrowser createBrowser(jakarta.jms.Queue)
meth public abstract jakarta.jms.QueueBrowser createBrowser(jakarta.jms.Queue,java.lang.String)
meth public abstract jakarta.jms.StreamMessage createStreamMessage()
meth public abstract jakarta.jms.TemporaryQueue createTemporaryQueue()
meth public abstract jakarta.jms.TemporaryTopic createTemporaryTopic()
meth public abstract jakarta.jms.TextMessage createTextMessage()
meth public abstract jakarta.jms.TextMessage createTextMessage(java.lang.String)
meth public abstract jakarta.jms.Topic createTopic(java.lang.String)
meth public abstract java.lang.String getClientID()
meth public abstract void acknowledge()
meth public abstract void close()
meth public abstract void commit()
meth public abstract void recover()
meth public abstract void rollback()
meth public abstract void setAutoStart(boolean)
meth public abstract void setClientID(java.lang.String)
meth public abstract void setExceptionListener(jakarta.jms.ExceptionListener)
meth public abstract void start()
meth public abstract void stop()
meth public abstract void unsubscribe(java.lang.String)

CLSS public abstract interface jakarta.jms.Queue
intf jakarta.jms.Destination
meth public abstract java.lang.String getQueueName() throws jakarta.jms.JMSException
meth public abstract java.lang.String toString()

CLSS public abstract interface jakarta.jms.QueueConnectionFactory
intf jakarta.jms.ConnectionFactory
meth public abstract jakarta.jms.QueueConnection createQueueConnection() throws jakarta.jms.JMSException
meth public abstract jakarta.jms.QueueConnection createQueueConnection(java.lang.String,java.lang.String) throws jakarta.jms.JMSException

CLSS public abstract interface jakarta.jms.TemporaryQueue
intf jakarta.jms.Queue
meth public abstract void delete() throws jakarta.jms.JMSException

CLSS public abstract interface jakarta.jms.TemporaryTopic
intf jakarta.jms.Topic
meth public abstract void delete() throws jakarta.jms.JMSException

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

CLSS public abstract interface jakarta.jms.XAJMSContext
intf jakarta.jms.JMSContext
meth public abstract boolean getTransacted()
meth public abstract jakarta.jms.JMSContext getContext()
meth public abstract javax.transaction.xa.XAResource getXAResource()
meth public abstract void commit()
meth public abstract void rollback()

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

CLSS public abstract interface java.io.Serializable

CLSS public abstract interface java.lang.AutoCloseable
meth public abstract void close() throws java.lang.Exception

CLSS public abstract interface java.lang.Comparable<%0 extends java.lang.Object>
meth public abstract int compareTo({java.lang.Comparable%0})

CLSS public abstract java.lang.Enum<%0 extends java.lang.Enum<{java.lang.Enum%0}>>
cons protected init(java.lang.String,int)
innr public final static EnumDesc
intf java.io.Serializable
intf java.lang.Comparable<{java.lang.Enum%0}>
intf java.lang.constant.Constable
meth protected final java.lang.Object clone() throws java.lang.CloneNotSupportedException
meth protected final void finalize()
meth public final boolean equals(java.lang.Object)
meth public final int compareTo({java.lang.Enum%0})
meth public final int hashCode()
meth public final int ordinal()
meth public final java.lang.Class<{java.lang.Enum%0}> getDeclaringClass()
meth public final java.lang.String name()
meth public final java.util.Optional<java.lang.Enum$EnumDesc<{java.lang.Enum%0}>> describeConstable()
meth public java.lang.String toString()
meth public static <%0 extends java.lang.Enum<{%%0}>> {%%0} valueOf(java.lang.Class<{%%0}>,java.lang.String)
supr java.lang.Object

CLSS public abstract interface !annotation java.lang.FunctionalInterface
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[TYPE])
intf java.lang.annotation.Annotation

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

CLSS public abstract java.lang.Record
cons protected init()
meth public abstract boolean equals(java.lang.Object)
meth public abstract int hashCode()
meth public abstract java.lang.String toString()
supr java.lang.Object

CLSS public abstract interface java.lang.annotation.Annotation
meth public abstract boolean equals(java.lang.Object)
meth public abstract int hashCode()
meth public abstract java.lang.Class<? extends java.lang.annotation.Annotation> annotationType()
meth public abstract java.lang.String toString()

CLSS public abstract interface !annotation java.lang.annotation.Documented
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[ANNOTATION_TYPE])
intf java.lang.annotation.Annotation

CLSS public abstract interface !annotation java.lang.annotation.Retention
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[ANNOTATION_TYPE])
intf java.lang.annotation.Annotation
meth public abstract java.lang.annotation.RetentionPolicy value()

CLSS public abstract interface !annotation java.lang.annotation.Target
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[ANNOTATION_TYPE])
intf java.lang.annotation.Annotation
meth public abstract java.lang.annotation.ElementType[] value()

CLSS public abstract interface java.lang.constant.Constable
meth public abstract java.util.Optional<? extends java.lang.constant.ConstantDesc> describeConstable()

CLSS public abstract interface javax.naming.Referenceable
meth public abstract javax.naming.Reference getReference() throws javax.naming.NamingException

CLSS public abstract interface javax.naming.spi.InitialContextFactory
meth public abstract javax.naming.Context getInitialContext(java.util.Hashtable<?,?>) throws javax.naming.NamingException

CLSS public abstract interface javax.naming.spi.ObjectFactory
meth public abstract java.lang.Object getObjectInstance(java.lang.Object,javax.naming.Name,javax.naming.Context,java.util.Hashtable<?,?>) throws java.lang.Exception

