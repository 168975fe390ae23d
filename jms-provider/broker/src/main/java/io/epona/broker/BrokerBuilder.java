package io.epona.broker;

import io.epona.broker.BrokerStartException.Reason;
import io.epona.broker.agent.CoreSettings;
import io.epona.broker.replica.Replica;
import io.epona.broker.settings.Budgets;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.journal.DurabilityLevel;
import io.epona.journal.JournalConfig;
import io.epona.protocol.Durability;
import io.epona.protocol.Protocol;
import io.epona.protocol.tls.ServerTls;
import io.epona.protocol.transport.ThreadTraces;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The settings of an {@link EponaBroker}. Not thread-safe. */
public final class BrokerBuilder {
    private static final long DEFAULT_SCRUB_RATE = 4 * 1024 * 1024;

    private static final int MAX_PORT = 65_535;

    private Path directory;
    private boolean isInMemory;
    private String host = "127.0.0.1";
    private int port = Protocol.DEFAULT_PORT;
    private boolean usesTcp = true;
    private ServerTls tls;
    private Integer tlsPort;
    private String vmName;
    private Durability durability = Durability.FSYNC;
    private DestinationSettings destinations = DestinationSettings.DEFAULT;
    private Limits limits = Limits.defaults();
    private Budgets budgets;
    private int resumeGraceMs = CoreSettings.DEFAULT_GRACE_MS;
    private Path users;
    private Path rights;
    private Boolean isAnonymousAllowed;
    private CoreSettings.Transactions transactions = CoreSettings.Transactions.DEFAULT;
    private long scrubRate = DEFAULT_SCRUB_RATE;
    private UnaryOperator<JournalConfig.Builder> journalSettings = UnaryOperator.identity();
    private Replica replica;

    BrokerBuilder() {}

    /** Keeps everything in this directory, which is created if need be. */
    public BrokerBuilder dataDirectory(Path dataDirectory) {
        directory = dataDirectory;
        return this;
    }

    /** Keeps nothing on disk: what is in the broker ends with it. */
    public BrokerBuilder inMemory() {
        isInMemory = true;
        return this;
    }

    /** The host name or address to listen on; 127.0.0.1 by default. */
    public BrokerBuilder host(String hostName) {
        host = hostName;
        return this;
    }

    /** The port to listen on; 7667 by default, 0 for any that is free. */
    public BrokerBuilder port(int portNumber) {
        port = portNumber;
        return this;
    }

    /** Has the port speak TLS, and nothing else. */
    public BrokerBuilder tls(ServerTls settings) {
        tls = settings;
        return this;
    }

    /** Listens on a further port, 0 for any that is free, and speaks TLS there; the other one goes on without. */
    public BrokerBuilder tls(ServerTls settings, int portNumber) {
        tlsPort = portNumber;
        return tls(settings);
    }

    /** Serves clients of this JVM only. */
    public BrokerBuilder withoutTcp() {
        usesTcp = false;
        return this;
    }

    /** Serves clients of this JVM under {@code vm://name}, too. */
    public BrokerBuilder vmName(String name) {
        vmName = name;
        return this;
    }

    /**
     * Starts a broker; on return clients can connect.
     *
     * @throws BrokerStartException if it cannot start; nothing of it is left then
     */
    public EponaBroker start() throws BrokerStartException {
        boolean isBare = ThreadTraces.areNone();
        try {
            return startChecked();
        } finally {
            ThreadTraces.clear(isBare);
        }
    }

    private EponaBroker startChecked() throws BrokerStartException {
        if (isInMemory == (directory != null)) {
            throw invalid("choose either a data directory or inMemory: dataDirectory=" + directory);
        }
        if (isInMemory && replica != null) {
            throw invalid("a node of a cluster needs a data directory");
        }
        for (int each : tlsPort == null ? new int[] {port} : new int[] {port, tlsPort}) {
            if (each < 0 || each > MAX_PORT) {
                throw invalid("port not allowed: port=" + each + " allowed=0.." + MAX_PORT);
            }
        }
        if (resumeGraceMs < 0) {
            throw invalid("resume grace must not be negative: resumeGraceMs=" + resumeGraceMs);
        }
        if (transactions.timeoutMs() <= 0 || transactions.outcomeRetentionMs() <= 0) {
            throw invalid("times of transactions must be positive: timeoutMs=" + transactions.timeoutMs()
                    + " outcomeRetentionMs=" + transactions.outcomeRetentionMs());
        }
        if (!usesTcp && vmName == null) {
            throw invalid("a broker without TCP needs a vmName");
        }
        if (!usesTcp && tls != null) {
            throw invalid("a broker without TCP cannot speak TLS");
        }
        if (!isInMemory) {
            try {
                journalConfig();
            } catch (IllegalArgumentException e) {
                throw new BrokerStartException(Reason.INVALID_SETTING, e.getMessage(), e);
            }
        }
        return EponaBroker.start(this);
    }

    private static BrokerStartException invalid(String message) {
        return new BrokerStartException(Reason.INVALID_SETTING, message);
    }

    /** What sends, commits and acknowledgements wait for, unless a message asks for another level; FSYNC by default. */
    public BrokerBuilder durability(Durability level) {
        durability = level;
        return this;
    }

    /** How queues and topics behave: whether they are created on first use, what becomes of messages that come back. */
    public BrokerBuilder destinations(DestinationSettings settings) {
        destinations = settings;
        return this;
    }

    /** How much the broker keeps and how many it serves; in doubt {@link Limits#defaults()}. */
    public BrokerBuilder limits(Limits newLimits) {
        limits = newLimits;
        return this;
    }

    /**
     * How much of the process the broker may use; {@link Budgets#ofProcess()} by default. Set less if the application needs
     * more than a third of the heap, or runs several brokers.
     */
    public BrokerBuilder budgets(Budgets newBudgets) {
        budgets = newBudgets;
        return this;
    }

    /** By default the heap budget grows by what {@link Limits#memory()} exceeds its own default. */
    Budgets budgets() {
        if (budgets != null) {
            return budgets;
        }
        Budgets process = Budgets.ofProcess();
        long memory = Math.min(limits.memory(), Runtime.getRuntime().maxMemory());
        return process.withHeap(
                process.heap() + Math.max(0, memory - Limits.defaults().memory()));
    }

    /** How long what a lost connection holds is kept for it; 5,000 ms by default. */
    public BrokerBuilder resumeGraceMs(int graceMs) {
        resumeGraceMs = graceMs;
        return this;
    }

    Limits limits() {
        return limits;
    }

    int resumeGraceMs() {
        return resumeGraceMs;
    }

    /**
     * Serves the users in this file, who prove that they know their passwords; it is read again when it changes. Without one, everybody
     * is served and may do everything.
     */
    public BrokerBuilder users(Path file) {
        users = file;
        return this;
    }

    /**
     * Has the rules in this file say which role may do what where; a broker with users only. Without one, everybody may send
     * and receive everywhere, and the role {@code admin} administers.
     */
    public BrokerBuilder rights(Path file) {
        rights = file;
        return this;
    }

    /**
     * Whether a broker with users also serves clients without one, who may send and receive. By default it does not; a broker
     * without users always does. If that one can be reached from other machines, it warns, unless this says that it is meant.
     */
    public BrokerBuilder anonymous(boolean isAllowed) {
        isAnonymousAllowed = isAllowed;
        return this;
    }

    Optional<Path> users() {
        return Optional.ofNullable(users);
    }

    Optional<Path> rights() {
        return Optional.ofNullable(rights);
    }

    Optional<Boolean> anonymous() {
        return Optional.ofNullable(isAnonymousAllowed);
    }

    /**
     * How long a branch of a distributed transaction may take until it is prepared, if its client asks for nothing else;
     * five minutes by default. Then it is rolled back.
     */
    public BrokerBuilder transactionTimeout(Duration timeout) {
        transactions = new CoreSettings.Transactions(timeout.toMillis(), transactions.outcomeRetentionMs());
        return this;
    }

    /**
     * How long the broker knows how a branch of a distributed transaction ended, to be asked again; an hour by default. As
     * long, but for two minutes at least, it knows what clients had sent and committed that were lost.
     */
    public BrokerBuilder transactionOutcomeRetention(Duration retention) {
        transactions = new CoreSettings.Transactions(transactions.timeoutMs(), retention.toMillis());
        return this;
    }

    CoreSettings.Transactions transactions() {
        return transactions;
    }

    DestinationSettings destinations() {
        return destinations;
    }

    Durability durability() {
        return durability;
    }

    /** How many bytes of the journal the daily scrub checks per second at most; 0 turns it off. The default is 4 MiB. */
    public BrokerBuilder scrubRate(long bytesPerSecond) {
        if (bytesPerSecond < 0) {
            throw new IllegalArgumentException("scrub rate is negative: bytesPerSecond=" + bytesPerSecond);
        }
        scrubRate = bytesPerSecond;
        return this;
    }

    long scrubRate() {
        return scrubRate;
    }

    /**
     * Changes settings of the journal: lengths of segments and buffers, spare segments.
     *
     * <p>A value out of its range is refused by {@link #start()}.
     */
    public BrokerBuilder journal(UnaryOperator<JournalConfig.Builder> settings) {
        journalSettings = settings;
        return this;
    }

    /** Serves only while this node leads its cluster: the start waits for that. */
    BrokerBuilder replica(Replica node) {
        replica = node;
        return this;
    }

    /** Null for a broker that is alone. */
    Replica replica() {
        return replica;
    }

    JournalConfig journalConfig() {
        JournalConfig.Builder builder = journalSettings.apply(JournalConfig.builder(directory.resolve("journal"))
                .level(durability == Durability.FSYNC ? DurabilityLevel.FSYNC : DurabilityLevel.OS));
        JournalConfig wanted = builder.build();
        long share = budgets().journalBuffers();
        return builder.saturationLength((int) Math.min(wanted.saturationLength(), share))
                .hotTailLength((int) Math.min(wanted.hotTailLength(), share))
                .build();
    }

    boolean isDurable() {
        return !isInMemory;
    }

    Path directory() {
        return directory;
    }

    String host() {
        return host;
    }

    int port() {
        return port;
    }

    boolean usesTcp() {
        return usesTcp;
    }

    Optional<ServerTls> tls() {
        return Optional.ofNullable(tls);
    }

    /** Empty if TLS has no port of its own. */
    Optional<Integer> tlsPort() {
        return Optional.ofNullable(tlsPort);
    }

    String vmName() {
        return vmName;
    }
}
