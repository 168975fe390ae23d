#Signature file v4.1
#Version 1.0

CLSS public final io.epona.broker.BrokerBuilder
meth public io.epona.broker.BrokerBuilder amqpDetachOnAckTimeout(boolean)
meth public io.epona.broker.BrokerBuilder amqpIdleTimeout(java.time.Duration)
meth public io.epona.broker.BrokerBuilder amqpPort(int)
meth public io.epona.broker.BrokerBuilder anonymous(boolean)
meth public io.epona.broker.BrokerBuilder budgets(io.epona.broker.settings.Budgets)
meth public io.epona.broker.BrokerBuilder busyPollUs(int)
meth public io.epona.broker.BrokerBuilder compactionFactor(int)
meth public io.epona.broker.BrokerBuilder dataDirectory(java.nio.file.Path)
meth public io.epona.broker.BrokerBuilder destinations(io.epona.broker.settings.DestinationSettings)
meth public io.epona.broker.BrokerBuilder directoryLogins(io.epona.broker.users.DirectorySettings)
meth public io.epona.broker.BrokerBuilder durability(io.epona.protocol.Durability)
meth public io.epona.broker.BrokerBuilder gatewayKeepAlive(java.time.Duration)
meth public io.epona.broker.BrokerBuilder host(java.lang.String)
meth public io.epona.broker.BrokerBuilder inMemory()
meth public io.epona.broker.BrokerBuilder journal(java.util.function.UnaryOperator<io.epona.journal.JournalConfig$Builder>)
meth public io.epona.broker.BrokerBuilder limits(io.epona.broker.settings.Limits)
meth public io.epona.broker.BrokerBuilder port(int)
meth public io.epona.broker.BrokerBuilder queueCache(long)
meth public io.epona.broker.BrokerBuilder quotas(java.nio.file.Path)
meth public io.epona.broker.BrokerBuilder reloadCheck(java.util.function.Supplier<java.lang.String>)
meth public io.epona.broker.BrokerBuilder resumeGraceMs(int)
meth public io.epona.broker.BrokerBuilder rights(java.nio.file.Path)
meth public io.epona.broker.BrokerBuilder scrubRate(long)
meth public io.epona.broker.BrokerBuilder shardRequired(boolean)
meth public io.epona.broker.BrokerBuilder site(io.epona.broker.settings.SiteSettings)
meth public io.epona.broker.BrokerBuilder siteLink(int,io.epona.broker.settings.SiteEndpoint)
meth public io.epona.broker.BrokerBuilder siteSettingHashes(java.util.Map<java.lang.String,java.lang.Integer>)
meth public io.epona.broker.BrokerBuilder sortDelay(java.time.Duration)
meth public io.epona.broker.BrokerBuilder stompIdleTimeout(java.time.Duration)
meth public io.epona.broker.BrokerBuilder stompOrigins(java.util.List<java.lang.String>)
meth public io.epona.broker.BrokerBuilder stompPort(int)
meth public io.epona.broker.BrokerBuilder tls(io.epona.protocol.tls.ServerTls)
meth public io.epona.broker.BrokerBuilder tls(io.epona.protocol.tls.ServerTls,int)
meth public io.epona.broker.BrokerBuilder transactionOutcomeRetention(java.time.Duration)
meth public io.epona.broker.BrokerBuilder transactionTimeout(java.time.Duration)
meth public io.epona.broker.BrokerBuilder users(java.nio.file.Path)
meth public io.epona.broker.BrokerBuilder verifySender(boolean)
meth public io.epona.broker.BrokerBuilder vmName(java.lang.String)
meth public io.epona.broker.BrokerBuilder withoutTcp()
meth public io.epona.broker.EponaBroker start() throws io.epona.broker.BrokerStartException
supr java.lang.Object

CLSS public final io.epona.broker.BrokerNode
intf java.lang.AutoCloseable
meth public boolean awaitStart() throws java.lang.InterruptedException
meth public boolean isClustered()
meth public boolean isStalled(long)
meth public io.epona.broker.replica.BatchId batchId()
meth public java.util.Optional<io.epona.broker.EponaBroker> serving()
meth public java.util.Optional<io.epona.broker.replica.ClusterView> view()
meth public java.util.Optional<io.epona.broker.site.SiteStatus> siteStatus()
meth public java.util.Optional<io.epona.broker.users.Users> users()
meth public java.util.Optional<io.epona.journal.timing.DurationHistogram> syncTimes()
meth public java.util.Optional<java.lang.Throwable> failure()
meth public static io.epona.broker.BrokerNode start(io.epona.broker.BrokerBuilder,io.epona.broker.replica.Agreement,java.util.function.Consumer<io.epona.broker.EponaBroker>)
meth public static io.epona.broker.BrokerNode start(io.epona.broker.BrokerBuilder,java.util.function.Consumer<io.epona.broker.EponaBroker>)
meth public void awaitEnd() throws java.lang.InterruptedException
meth public void close()
supr java.lang.Object

CLSS public final io.epona.broker.BrokerStartException
innr public final static !enum Reason
meth public io.epona.broker.BrokerStartException$Reason reason()
supr java.lang.Exception

CLSS public final static !enum io.epona.broker.BrokerStartException$Reason
 outer io.epona.broker.BrokerStartException
fld public final static io.epona.broker.BrokerStartException$Reason ADDRESS_NOT_AVAILABLE
fld public final static io.epona.broker.BrokerStartException$Reason DIRECTORY_IN_USE
fld public final static io.epona.broker.BrokerStartException$Reason DIRECTORY_NOT_USABLE
fld public final static io.epona.broker.BrokerStartException$Reason INVALID_SETTING
fld public final static io.epona.broker.BrokerStartException$Reason JOURNAL_DAMAGED
meth public static io.epona.broker.BrokerStartException$Reason valueOf(java.lang.String)
meth public static io.epona.broker.BrokerStartException$Reason[] values()
supr java.lang.Enum<io.epona.broker.BrokerStartException$Reason>

CLSS public final io.epona.broker.EponaBroker
intf java.lang.AutoCloseable
meth public boolean isClosed()
meth public boolean isWaitingForDiskSpace()
meth public boolean responds(long)
meth public int amqpPort()
meth public int port()
meth public int stompPort()
meth public io.epona.broker.users.Users users()
meth public io.epona.protocol.shard.SupervisedShard supervisedShard()
meth public java.lang.String monitorVmUri()
meth public java.lang.String uri()
meth public java.lang.String vmUri()
meth public java.util.Optional<java.lang.String> tlsUri()
meth public java.util.Optional<java.lang.Throwable> failure()
meth public java.util.Optional<java.nio.file.Path> dataDirectory()
meth public static io.epona.broker.BrokerBuilder builder()
meth public void awaitEnd() throws java.lang.InterruptedException
meth public void close()
meth public void reload()
meth public void sampleMetrics(java.time.Duration)
supr java.lang.Object

CLSS abstract interface io.epona.broker.package-info

CLSS public final io.epona.broker.settings.Addressing
cons public init(io.epona.broker.settings.Addressing$Kind,io.epona.broker.settings.Addressing$ForeignSyntax)
fld public final static io.epona.broker.settings.Addressing DEFAULT
innr public final static !enum ForeignSyntax
innr public final static !enum Kind
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.epona.broker.settings.Addressing$ForeignSyntax foreignSyntax()
meth public io.epona.broker.settings.Addressing$Kind kind()
supr java.lang.Record

CLSS public final static !enum io.epona.broker.settings.Addressing$ForeignSyntax
 outer io.epona.broker.settings.Addressing
fld public final static io.epona.broker.settings.Addressing$ForeignSyntax ALLOW
fld public final static io.epona.broker.settings.Addressing$ForeignSyntax REJECT
fld public final static io.epona.broker.settings.Addressing$ForeignSyntax WARN
meth public static io.epona.broker.settings.Addressing$ForeignSyntax valueOf(java.lang.String)
meth public static io.epona.broker.settings.Addressing$ForeignSyntax[] values()
supr java.lang.Enum<io.epona.broker.settings.Addressing$ForeignSyntax>

CLSS public final static !enum io.epona.broker.settings.Addressing$Kind
 outer io.epona.broker.settings.Addressing
fld public final static io.epona.broker.settings.Addressing$Kind AUTO
fld public final static io.epona.broker.settings.Addressing$Kind QUEUE
fld public final static io.epona.broker.settings.Addressing$Kind TOPIC
meth public static io.epona.broker.settings.Addressing$Kind valueOf(java.lang.String)
meth public static io.epona.broker.settings.Addressing$Kind[] values()
supr java.lang.Enum<io.epona.broker.settings.Addressing$Kind>

CLSS public final io.epona.broker.settings.AutoDeletion
cons public init(long)
fld public final static io.epona.broker.settings.AutoDeletion DEFAULT
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long afterMs()
supr java.lang.Record

CLSS public final io.epona.broker.settings.Budgets
cons public init(long,long,int)
fld public final static io.epona.broker.settings.Budgets UNLIMITED
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int openFiles()
meth public int sockets(boolean)
meth public io.epona.broker.settings.Budgets withHeap(long)
meth public long directMemory()
meth public long heap()
meth public long journalBuffers()
meth public long socketBuffers()
meth public static io.epona.broker.settings.Budgets ofProcess()
supr java.lang.Record

CLSS public final io.epona.broker.settings.ConsumerLimits
cons public init(double,long)
fld public final static io.epona.broker.settings.ConsumerLimits NONE
meth public double deliveryRate()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long ackTimeoutMs()
supr java.lang.Record

CLSS public final io.epona.broker.settings.DeliveryPolicy
cons public init(int,long,double,long,double,java.lang.String,java.lang.String)
fld public final static double MAX_BACKOFF = 100.0
fld public final static int MAX_DELIVERIES = 65535
fld public final static io.epona.broker.settings.DeliveryPolicy DEFAULT
fld public final static long MAX_DELAY_MS = 31536000000
meth public double redeliveryBackoff()
meth public double redeliveryJitter()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int maxDeliveries()
meth public io.epona.broker.settings.DeliveryPolicy withDeadLetterQueue(java.lang.String)
meth public io.epona.broker.settings.DeliveryPolicy withExpiryQueue(java.lang.String)
meth public io.epona.broker.settings.DeliveryPolicy withMaxDeliveries(int)
meth public io.epona.broker.settings.DeliveryPolicy withMaxRedeliveryDelayMs(long)
meth public io.epona.broker.settings.DeliveryPolicy withRedeliveryBackoff(double)
meth public io.epona.broker.settings.DeliveryPolicy withRedeliveryDelayMs(long)
meth public io.epona.broker.settings.DeliveryPolicy withRedeliveryJitter(double)
meth public java.lang.String deadLetterQueue()
meth public java.lang.String deadLetterQueueOf(java.lang.String)
meth public java.lang.String expiryQueue()
meth public java.lang.String expiryQueueOf(java.lang.String)
meth public long maxRedeliveryDelayMs()
meth public long redeliveryDelayMs()
meth public long redeliveryDelayMs(int,double)
meth public static java.lang.String queueOf(java.lang.String,java.lang.String)
supr java.lang.Record

CLSS public final io.epona.broker.settings.DestinationLimits
cons public init(long,long,long,io.epona.broker.settings.DestinationLimits$AtLimit)
fld public final static io.epona.broker.settings.DestinationLimits NONE
fld public final static long MAX_COUNT = 1125899906842624
innr public final static !enum AtLimit
meth public boolean isAny()
meth public boolean isForOldest()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.epona.broker.settings.DestinationLimits$AtLimit atLimit()
meth public long maxAgeMs()
meth public long maxBytes()
meth public long maxMessages()
supr java.lang.Record

CLSS public final static !enum io.epona.broker.settings.DestinationLimits$AtLimit
 outer io.epona.broker.settings.DestinationLimits
fld public final static io.epona.broker.settings.DestinationLimits$AtLimit BLOCK
fld public final static io.epona.broker.settings.DestinationLimits$AtLimit DEAD_LETTER
fld public final static io.epona.broker.settings.DestinationLimits$AtLimit DROP_OLDEST
fld public final static io.epona.broker.settings.DestinationLimits$AtLimit REFUSE
meth public java.lang.String label()
meth public static io.epona.broker.settings.DestinationLimits$AtLimit valueOf(java.lang.String)
meth public static io.epona.broker.settings.DestinationLimits$AtLimit[] values()
meth public static java.util.Optional<io.epona.broker.settings.DestinationLimits$AtLimit> named(java.lang.String)
supr java.lang.Enum<io.epona.broker.settings.DestinationLimits$AtLimit>

CLSS public final io.epona.broker.settings.DestinationProperties
cons public init(java.util.SortedMap<java.lang.String,java.lang.String>)
fld public final static io.epona.broker.settings.DestinationProperties NONE
meth public boolean isEmpty()
meth public boolean isExclusive()
meth public boolean isPausedForReceivers()
meth public boolean isPausedForSenders()
meth public boolean saysTrace()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.epona.broker.settings.Addressing over(io.epona.broker.settings.Addressing)
meth public io.epona.broker.settings.AutoDeletion over(io.epona.broker.settings.AutoDeletion)
meth public io.epona.broker.settings.ConsumerLimits over(io.epona.broker.settings.ConsumerLimits)
meth public io.epona.broker.settings.DeliveryPolicy over(io.epona.broker.settings.DeliveryPolicy)
meth public io.epona.broker.settings.DestinationLimits over(io.epona.broker.settings.DestinationLimits)
meth public io.epona.broker.settings.DestinationProperties with(java.util.Map<java.lang.String,java.lang.String>)
meth public io.epona.broker.settings.DuplicateDetection over(io.epona.broker.settings.DuplicateDetection)
meth public io.epona.broker.settings.MessageGrouping over(io.epona.broker.settings.MessageGrouping)
meth public io.epona.broker.settings.Retention over(io.epona.broker.settings.Retention)
meth public io.epona.broker.settings.Tracking over(io.epona.broker.settings.Tracking)
meth public java.lang.String lastValueKey()
meth public java.lang.String pauseReason()
meth public java.lang.String paused()
meth public java.util.SortedMap<java.lang.String,io.epona.broker.settings.Route> routes()
meth public java.util.SortedMap<java.lang.String,java.lang.String> values()
meth public static boolean isSameValue(java.lang.String,java.lang.String,java.lang.String)
supr java.lang.Record

CLSS public final io.epona.broker.settings.DestinationSettings
cons public init(boolean,java.util.List<io.epona.broker.settings.DestinationSettings$Rule>)
fld public final static io.epona.broker.settings.DestinationSettings DEFAULT
fld public final static java.lang.String QUARANTINE_QUEUE = "epona.quarantine"
innr public final static Rule
meth public boolean isAutoCreated()
meth public boolean isForDeadLetters(java.lang.String)
meth public boolean isOwnDeadLetterQueue(java.lang.String)
meth public boolean setsDeliveryLimit(java.lang.String)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.epona.broker.settings.Addressing addressing(java.lang.String)
meth public io.epona.broker.settings.AutoDeletion autoDeletion(java.lang.String)
meth public io.epona.broker.settings.ConsumerLimits consumerLimits(java.lang.String)
meth public io.epona.broker.settings.DeliveryPolicy policy(java.lang.String)
meth public io.epona.broker.settings.DestinationLimits limits(java.lang.String)
meth public io.epona.broker.settings.DestinationSettings autoCreated(boolean)
meth public io.epona.broker.settings.DestinationSettings with(io.epona.broker.settings.DestinationSettings$Rule)
meth public io.epona.broker.settings.DestinationSettings with(java.lang.String,io.epona.broker.settings.DeliveryPolicy)
meth public io.epona.broker.settings.DestinationSettings with(java.lang.String,io.epona.broker.settings.DeliveryPolicy,io.epona.broker.settings.DestinationLimits)
meth public io.epona.broker.settings.DestinationSettings with(java.lang.String,io.epona.broker.settings.DeliveryPolicy,io.epona.broker.settings.DestinationLimits,io.epona.broker.settings.Retention)
meth public io.epona.broker.settings.DestinationSettings with(java.lang.String,io.epona.broker.settings.DeliveryPolicy,io.epona.broker.settings.DestinationLimits,io.epona.broker.settings.Retention,io.epona.broker.settings.Tracking)
meth public io.epona.broker.settings.DuplicateDetection duplicateDetection(java.lang.String)
meth public io.epona.broker.settings.MessageGrouping grouping(java.lang.String)
meth public io.epona.broker.settings.Retention retention(java.lang.String)
meth public io.epona.broker.settings.Tracking tracking(java.lang.String)
meth public java.util.List<io.epona.broker.settings.DestinationSettings$Rule> rules()
meth public java.util.Optional<java.lang.String> patternOf(java.lang.String)
supr java.lang.Record

CLSS public final static io.epona.broker.settings.DestinationSettings$Rule
 outer io.epona.broker.settings.DestinationSettings
cons public init(io.epona.broker.settings.NamePattern,io.epona.broker.settings.DeliveryPolicy)
cons public init(io.epona.broker.settings.NamePattern,io.epona.broker.settings.DeliveryPolicy,io.epona.broker.settings.DestinationLimits,io.epona.broker.settings.Retention)
cons public init(io.epona.broker.settings.NamePattern,io.epona.broker.settings.DeliveryPolicy,io.epona.broker.settings.DestinationLimits,io.epona.broker.settings.Retention,io.epona.broker.settings.Tracking)
cons public init(io.epona.broker.settings.NamePattern,io.epona.broker.settings.DeliveryPolicy,io.epona.broker.settings.DestinationLimits,io.epona.broker.settings.Retention,io.epona.broker.settings.Tracking,io.epona.broker.settings.DuplicateDetection)
cons public init(io.epona.broker.settings.NamePattern,io.epona.broker.settings.DeliveryPolicy,io.epona.broker.settings.DestinationLimits,io.epona.broker.settings.Retention,io.epona.broker.settings.Tracking,io.epona.broker.settings.DuplicateDetection,io.epona.broker.settings.Addressing,io.epona.broker.settings.AutoDeletion)
cons public init(io.epona.broker.settings.NamePattern,io.epona.broker.settings.DeliveryPolicy,io.epona.broker.settings.DestinationLimits,io.epona.broker.settings.Retention,io.epona.broker.settings.Tracking,io.epona.broker.settings.DuplicateDetection,io.epona.broker.settings.Addressing,io.epona.broker.settings.AutoDeletion,io.epona.broker.settings.ConsumerLimits)
cons public init(io.epona.broker.settings.NamePattern,io.epona.broker.settings.DeliveryPolicy,io.epona.broker.settings.DestinationLimits,io.epona.broker.settings.Retention,io.epona.broker.settings.Tracking,io.epona.broker.settings.DuplicateDetection,io.epona.broker.settings.Addressing,io.epona.broker.settings.AutoDeletion,io.epona.broker.settings.ConsumerLimits,io.epona.broker.settings.MessageGrouping)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.epona.broker.settings.Addressing addressing()
meth public io.epona.broker.settings.AutoDeletion autoDeletion()
meth public io.epona.broker.settings.ConsumerLimits consumerLimits()
meth public io.epona.broker.settings.DeliveryPolicy policy()
meth public io.epona.broker.settings.DestinationLimits limits()
meth public io.epona.broker.settings.DestinationSettings$Rule with(io.epona.broker.settings.Addressing)
meth public io.epona.broker.settings.DestinationSettings$Rule with(io.epona.broker.settings.AutoDeletion)
meth public io.epona.broker.settings.DestinationSettings$Rule with(io.epona.broker.settings.ConsumerLimits)
meth public io.epona.broker.settings.DestinationSettings$Rule with(io.epona.broker.settings.MessageGrouping)
meth public io.epona.broker.settings.DuplicateDetection duplicateDetection()
meth public io.epona.broker.settings.MessageGrouping grouping()
meth public io.epona.broker.settings.NamePattern pattern()
meth public io.epona.broker.settings.Retention retention()
meth public io.epona.broker.settings.Tracking tracking()
supr java.lang.Record

CLSS public final io.epona.broker.settings.DuplicateDetection
cons public init(int,java.lang.String)
fld public final static io.epona.broker.settings.DuplicateDetection DEFAULT
meth public boolean isOn()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int window()
meth public java.lang.String idKey()
supr java.lang.Record

CLSS public final io.epona.broker.settings.Limits
cons public init(long,long,long,int)
cons public init(long,long,long,int,int)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int connections()
meth public int messageSize()
meth public int outcomes()
meth public io.epona.broker.settings.Limits withMessageSize(int)
meth public io.epona.broker.settings.Limits withTransaction(long)
meth public long memory()
meth public long producerWindow()
meth public long transaction()
meth public long transactionMemory(boolean)
meth public static io.epona.broker.settings.Limits defaults()
supr java.lang.Record

CLSS public final io.epona.broker.settings.MessageGrouping
cons public init(boolean)
fld public final static io.epona.broker.settings.MessageGrouping DEFAULT
meth public boolean isSticky()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
supr java.lang.Record

CLSS public final io.epona.broker.settings.NamePattern
meth public boolean covers(java.lang.String)
meth public boolean matches(java.lang.String)
meth public boolean overlaps(java.lang.String)
meth public java.lang.String text()
meth public java.lang.String toString()
meth public static boolean isPattern(java.lang.String)
meth public static io.epona.broker.settings.NamePattern of(java.lang.String)
supr java.lang.Object

CLSS public final io.epona.broker.settings.ProcessLimits
meth public static long maxDirectMemory()
meth public static long maxOpenFiles()
supr java.lang.Object

CLSS public final io.epona.broker.settings.Retention
cons public init(long,long)
fld public final static io.epona.broker.settings.Retention NONE
meth public boolean isAny()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long bytes()
meth public long ms()
supr java.lang.Record

CLSS public final io.epona.broker.settings.Route
cons public init(boolean,java.util.List<io.epona.broker.settings.Route$Target>,java.lang.String)
fld public final static int MAX_COUNT = 40
fld public final static java.lang.String KEY_PREFIX = "route."
innr public final static Target
meth public boolean isDivert()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public java.lang.String selector()
meth public java.lang.String toString()
meth public java.util.List<io.epona.broker.settings.Route$Target> targets()
meth public static boolean isKey(java.lang.String)
meth public static io.epona.broker.settings.Route parse(java.lang.String,java.lang.String)
supr java.lang.Record

CLSS public final static io.epona.broker.settings.Route$Target
 outer io.epona.broker.settings.Route
cons public init(java.lang.String,boolean)
meth public boolean isQueue()
meth public boolean isTemplate()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public java.lang.String name()
meth public java.lang.String nameFor(java.lang.String)
meth public java.lang.String toString()
meth public static io.epona.broker.settings.Route$Target parse(java.lang.String)
supr java.lang.Record

CLSS public final io.epona.broker.settings.SiteEndpoint
cons public init(java.util.List<io.epona.protocol.EponaUri$Host>,io.epona.protocol.tls.ClientTls,io.epona.protocol.LoginMechanism,java.lang.String,io.epona.broker.settings.SiteEndpoint$PasswordSource)
fld public final static int DEFAULT_PORT = 7666
innr public abstract interface static PasswordSource
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public io.epona.broker.settings.SiteEndpoint withLogin(java.lang.String,io.epona.broker.settings.SiteEndpoint$PasswordSource)
meth public io.epona.broker.settings.SiteEndpoint withTls(io.epona.protocol.tls.ClientTls)
meth public io.epona.broker.settings.SiteEndpoint$PasswordSource password()
meth public io.epona.protocol.LoginMechanism mechanism()
meth public io.epona.protocol.tls.ClientTls tls()
meth public java.lang.String toString()
meth public java.lang.String user()
meth public java.util.List<io.epona.protocol.EponaUri$Host> addresses()
meth public static io.epona.broker.settings.SiteEndpoint of(java.lang.String)
meth public static java.lang.String format(io.epona.protocol.EponaUri$Host)
supr java.lang.Record

CLSS public abstract interface static io.epona.broker.settings.SiteEndpoint$PasswordSource
 outer io.epona.broker.settings.SiteEndpoint
 anno 0 java.lang.FunctionalInterface()
meth public abstract java.lang.String read() throws java.io.IOException

CLSS public final io.epona.broker.settings.SiteSettings
cons public init(boolean,long,long)
fld public final static io.epona.broker.settings.SiteSettings DEFAULT
meth public boolean startsAsStandby()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long historyMs()
meth public long maxLagBytes()
supr java.lang.Record

CLSS public final io.epona.broker.settings.Tracking
cons public init(java.util.List<java.lang.String>,io.epona.broker.settings.Tracking$Trace)
fld public final static io.epona.broker.settings.Tracking DEFAULT
innr public final static !enum Trace
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.epona.broker.settings.Tracking$Trace trace()
meth public java.util.List<java.lang.String> indexedProperties()
meth public static boolean areNames(java.lang.String)
meth public static io.epona.broker.settings.Tracking of(java.lang.String,java.lang.String)
supr java.lang.Record

CLSS public final static !enum io.epona.broker.settings.Tracking$Trace
 outer io.epona.broker.settings.Tracking
fld public final static io.epona.broker.settings.Tracking$Trace OFF
fld public final static io.epona.broker.settings.Tracking$Trace ON
fld public final static io.epona.broker.settings.Tracking$Trace SAMPLED
meth public java.lang.String label()
meth public static io.epona.broker.settings.Tracking$Trace valueOf(java.lang.String)
meth public static io.epona.broker.settings.Tracking$Trace[] values()
meth public static java.util.List<java.lang.String> labels()
supr java.lang.Enum<io.epona.broker.settings.Tracking$Trace>

CLSS abstract interface io.epona.broker.settings.package-info

CLSS public final io.epona.broker.users.DirectorySettings
cons public init(io.epona.broker.users.UserDirectory,io.epona.broker.users.UserDirectory,java.util.Map<java.lang.String,java.util.Set<java.lang.String>>,java.time.Duration)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.epona.broker.users.UserDirectory ldap()
meth public io.epona.broker.users.UserDirectory oidc()
meth public java.time.Duration cacheTime()
meth public java.util.Map<java.lang.String,java.util.Set<java.lang.String>> rolesByGroup()
meth public static java.util.Optional<javax.naming.ldap.LdapName> dnOf(java.lang.String)
supr java.lang.Record

CLSS public final io.epona.broker.users.LoginRefusedException
cons public init(java.lang.String)
supr java.lang.Exception

CLSS public abstract interface io.epona.broker.users.UserDirectory
 anno 0 java.lang.FunctionalInterface()
innr public final static Account
meth public abstract io.epona.broker.users.UserDirectory$Account authenticate(java.lang.String,java.lang.String) throws io.epona.broker.users.LoginRefusedException,java.io.IOException

CLSS public final static io.epona.broker.users.UserDirectory$Account
 outer io.epona.broker.users.UserDirectory
cons public init(java.lang.String,java.util.Set<java.lang.String>)
cons public init(java.lang.String,java.util.Set<java.lang.String>,java.util.Map<java.lang.String,java.lang.String>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String name()
meth public java.util.Map<java.lang.String,java.lang.String> groupsByDn()
meth public java.util.Set<java.lang.String> groups()
supr java.lang.Record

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

CLSS public java.lang.Exception
cons protected init(java.lang.String,java.lang.Throwable,boolean,boolean)
cons public init()
cons public init(java.lang.String)
cons public init(java.lang.String,java.lang.Throwable)
cons public init(java.lang.Throwable)
supr java.lang.Throwable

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

CLSS public java.lang.Throwable
cons protected init(java.lang.String,java.lang.Throwable,boolean,boolean)
cons public init()
cons public init(java.lang.String)
cons public init(java.lang.String,java.lang.Throwable)
cons public init(java.lang.Throwable)
intf java.io.Serializable
meth public final java.lang.Throwable[] getSuppressed()
meth public final void addSuppressed(java.lang.Throwable)
meth public java.lang.StackTraceElement[] getStackTrace()
meth public java.lang.String getLocalizedMessage()
meth public java.lang.String getMessage()
meth public java.lang.String toString()
meth public java.lang.Throwable fillInStackTrace()
meth public java.lang.Throwable getCause()
meth public java.lang.Throwable initCause(java.lang.Throwable)
meth public void printStackTrace()
meth public void printStackTrace(java.io.PrintStream)
meth public void printStackTrace(java.io.PrintWriter)
meth public void setStackTrace(java.lang.StackTraceElement[])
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

