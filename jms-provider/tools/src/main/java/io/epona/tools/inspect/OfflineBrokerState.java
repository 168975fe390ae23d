package io.epona.tools.inspect;

import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.message.page.TemporaryScratchFile;
import io.epona.broker.message.queue.QueueMemorySettings;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.broker.users.Users;
import io.epona.protocol.Durability;
import java.nio.file.Path;

/** Creates the state into which tools recover a journal. They do not know the broker's configuration. */
public final class OfflineBrokerState {
    /** Longer than any configured retention, so that every transaction outcome in the log is recovered. */
    private static final long OUTCOME_RETENTION_MS = Long.MAX_VALUE / 2;

    private OfflineBrokerState() {}

    /**
     * An empty state with default settings, whose clock stands at 0. A large backlog is paged to the temporary directory, since
     * the journal may be read-only. That file is deleted when the state is collected or the process exits.
     */
    public static BrokerState empty() {
        CoreSettings settings = new CoreSettings(
                Limits.defaults(),
                CoreSettings.DEFAULT_GRACE_MS,
                true,
                Durability.FSYNC,
                DestinationSettings.DEFAULT,
                Users.none(),
                new CoreSettings.XaSettings(CoreSettings.XaSettings.DEFAULT.timeoutMs(), OUTCOME_RETENTION_MS));
        TemporaryScratchFile pageFile = new TemporaryScratchFile(Path.of(System.getProperty("java.io.tmpdir")));
        return BrokerState.empty(
                settings.with(QueueMemorySettings.of(0, Runtime.getRuntime().maxMemory() / 2, pageFile)),
                new DestinationPolicyResolver(settings.destinations()),
                new DeadlineHeap<>(),
                queue -> {},
                () -> 0);
    }
}
