package io.epona.broker;

import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.security.reload.UserAndPermissionFiles;
import io.epona.broker.settings.Budgets;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.broker.settings.SiteSettings;
import io.epona.broker.users.DirectoryAuthenticator;
import io.epona.journal.DurabilityLevel;
import io.epona.journal.JournalConfig;
import io.epona.protocol.Durability;
import io.epona.protocol.Protocol;
import io.epona.protocol.tls.ReloadingSslContext;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The settings that a {@link BrokerBuilder} had when its broker or node was started. Checks them, and derives the
 * settings of the broker's parts.
 *
 * @param explicitBudgets null for the default: see {@link #budgets}
 */
record BrokerConfig(
        Storage storage,
        ListenerConfig listeners,
        Access access,
        DestinationSettings destinations,
        Limits limits,
        Budgets explicitBudgets,
        long queueCache,
        int resumeGraceMs,
        int busyPollUs,
        CoreSettings.XaSettings xa,
        List<Supplier<String>> applicationReloadChecks) {
    /** Covers a consumer that is 8,000 messages of 1 KiB behind. Offline tools keep the journal's smaller default. */
    private static final int HOT_TAIL_LENGTH = 16 * 1024 * 1024;

    /**
     * @param directory null if none was set
     * @param site null without a second site
     */
    record Storage(
            Path directory,
            boolean isInMemory,
            boolean isShardRequired,
            Durability durability,
            long scrubRate,
            int compactionFactor,
            long sortDelayMs,
            UnaryOperator<JournalConfig.Builder> journalSettings,
            SiteSettings site,
            Map<String, Integer> siteSettingHashes) {}

    /** Authentication and authorization. A component is null if it was not set. */
    record Access(
            Path users,
            Path rights,
            Path quotas,
            Boolean isAnonymousAllowed,
            DirectoryAuthenticator directoryLogins,
            boolean verifiesSenders) {}

    boolean isDurable() {
        return !storage.isInMemory();
    }

    /** Null for an in-memory broker. */
    Path directory() {
        return storage.directory();
    }

    /** By default the heap budget grows by what {@link Limits#memory()} exceeds its own default. */
    Budgets budgets() {
        if (explicitBudgets != null) {
            return explicitBudgets;
        }
        Budgets process = Budgets.ofProcess();
        long memory = Math.min(limits.memory(), Runtime.getRuntime().maxMemory());
        return process.withHeap(
                process.heap() + Math.max(0, memory - Limits.defaults().memory()));
    }

    JournalConfig journalConfig() {
        DurabilityLevel level = storage.durability() == Durability.FSYNC ? DurabilityLevel.FSYNC : DurabilityLevel.OS;
        JournalConfig.Builder defaults = JournalConfig.builder(directory().resolve("journal"))
                .level(level)
                .hotTailLength(HOT_TAIL_LENGTH);
        JournalConfig.Builder builder = storage.journalSettings().apply(defaults);
        JournalConfig wanted = builder.build();
        long share = budgets().journalBuffers();
        return builder.saturationLength((int) Math.min(wanted.saturationLength(), share))
                .hotTailLength((int) Math.min(wanted.hotTailLength(), share))
                .readCacheLength((int) Math.min(wanted.readCacheLength(), share))
                .build();
    }

    /** @throws IllegalArgumentException if the settings for users and permissions contradict each other */
    Optional<UserAndPermissionFiles> accessFiles() {
        if (access.directoryLogins() != null && listeners.hasPorts() && listeners.tls() == null) {
            throw new IllegalArgumentException("directory logins require TLS, and the broker has no certificate");
        }
        return UserAndPermissionFiles.of(
                Optional.ofNullable(access.users()),
                access.rights(),
                access.quotas(),
                Optional.ofNullable(access.isAnonymousAllowed()),
                access.directoryLogins(),
                access.verifiesSenders());
    }

    /** Whether clients need a login or a certificate, at least for some permissions. */
    boolean checksCredentials() {
        return access.users() != null || listeners.requiresClientCertificates();
    }

    /** Whether the broker is unauthenticated and reachable from other machines without the operator having opted in. */
    boolean isUnintentionallyOpen() {
        InetSocketAddress address = new InetSocketAddress(listeners.host(), 0);
        return listeners.hasPorts()
                && !checksCredentials()
                && access.isAnonymousAllowed() == null
                && !address.isUnresolved()
                && !address.getAddress().isLoopbackAddress();
    }

    /** @param context of the broker's certificate; null for none */
    List<Supplier<String>> reloadChecks(ReloadingSslContext context) {
        List<Supplier<String>> checks = new ArrayList<>(applicationReloadChecks);
        if (context != null) {
            checks.add(context::reloadError);
        }
        return checks;
    }

    /** Rejects settings that are out of range or contradict each other. */
    void check(boolean isNode) throws BrokerStartException {
        if (storage.isInMemory() == (directory() != null)) {
            throw BrokerStartException.invalidSetting(
                    "choose either a data directory or inMemory: dataDirectory=" + directory());
        }
        if (storage.isInMemory() && isNode) {
            throw BrokerStartException.invalidSetting("a node of a cluster needs a data directory");
        }
        if (storage.site() != null && !isNode) {
            throw BrokerStartException.invalidSetting("a broker with a second site must be started as a BrokerNode");
        }
        listeners.check();
        checkDurations();
        checkMemory();
        if (isDurable()) {
            try {
                journalConfig();
            } catch (IllegalArgumentException e) {
                throw BrokerStartException.invalidSetting(e);
            }
        }
    }

    private void checkDurations() throws BrokerStartException {
        if (storage.isShardRequired() && storage.isInMemory()) {
            throw new IllegalArgumentException("a shard needs a data directory: shardRequired=true");
        }
        if (resumeGraceMs < 0) {
            throw BrokerStartException.invalidSetting(
                    "resume grace must not be negative: resumeGraceMs=" + resumeGraceMs);
        }
        if (busyPollUs < 0 || busyPollUs > Protocol.MAX_BUSY_POLL_US) {
            throw BrokerStartException.invalidSetting(
                    "value not allowed: busyPollUs=" + busyPollUs + " allowed=0.." + Protocol.MAX_BUSY_POLL_US);
        }
        if (xa.timeoutMs() <= 0 || xa.outcomeRetentionMs() <= 0) {
            throw BrokerStartException.invalidSetting(
                    "transaction timeout and outcome retention must be positive: timeoutMs=" + xa.timeoutMs()
                            + " outcomeRetentionMs=" + xa.outcomeRetentionMs());
        }
    }

    void checkMemory() throws BrokerStartException {
        int gatewayCount = listeners.gateways().ports().size();
        MessageMemoryCheck.require(limits.messageSize(), budgets(), storage.isInMemory(), gatewayCount);
    }
}
