package io.epona.tools.inspect;

import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.message.queue.QueueMemorySettings;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.broker.users.Users;
import io.epona.protocol.Durability;

/**
 * The state into which a tool recovers a journal, and its page file. Tools do not know the broker's configuration, so
 * it has the default settings. Its clock stands at 0.
 */
public final class OfflineBrokerState implements AutoCloseable {
    /** Longer than any configured retention, so that every transaction outcome in the log is recovered. */
    private static final long OUTCOME_RETENTION_MS = Long.MAX_VALUE / 2;

    private final ToolPageFile pageFile = new ToolPageFile(ToolPageFile.directories());
    private final BrokerState state;

    /** Creates an empty state. */
    public OfflineBrokerState() {
        CoreSettings settings = new CoreSettings(
                Limits.defaults(),
                CoreSettings.DEFAULT_GRACE_MS,
                true,
                Durability.FSYNC,
                DestinationSettings.DEFAULT,
                Users.none(),
                new CoreSettings.XaSettings(CoreSettings.XaSettings.DEFAULT.timeoutMs(), OUTCOME_RETENTION_MS));
        state = BrokerState.empty(
                settings.with(pagedTo(pageFile)),
                new DestinationPolicyResolver(settings.destinations()),
                new DeadlineHeap<>(),
                _ -> {},
                () -> 0);
    }

    /** The queue cache that a broker with this heap has by default. */
    static QueueMemorySettings pagedTo(ToolPageFile pageFile) {
        return QueueMemorySettings.of(0, Runtime.getRuntime().maxMemory() / 2, pageFile);
    }

    public BrokerState state() {
        return state;
    }

    /** Deletes the page file. The queues can no longer be read. */
    @Override
    public void close() {
        pageFile.close();
    }
}
