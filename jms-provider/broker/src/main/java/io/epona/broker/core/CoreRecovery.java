package io.epona.broker.core;

import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.recovery.BrokerRecovery;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.settings.SiteSettings;
import io.epona.broker.site.SiteAgent;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteState;
import io.epona.broker.storage.site.SiteStore;
import io.epona.journal.Journal;
import io.epona.journal.JournalOpenException;
import io.epona.logging.AsyncLogger;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.agrona.concurrent.EpochClock;

/**
 * The state of a core whose journal has been read, but which has not started. A standby stays at this stage, and
 * applies the primary's records as if recovery went on. Confined to the thread that starts the broker.
 */
public final class CoreRecovery {
    private static final AsyncLogger LOGGER = AsyncLogger.of(CoreRecovery.class);

    final CoreSettings settings;
    final EpochClock clock;
    final DeadlineHeap<QueueEntryChunk> deadlines = new DeadlineHeap<>();
    final BrokerState state;
    final BrokerRecovery handler;
    final Journal journal;

    /** During recovery there are no consumers to deliver to. */
    private Consumer<MessageQueue> onWork = _ -> {};

    /** Null for a broker without a second site. */
    private SiteAgent site;

    /** Opens and reads the journal, which the caller closes. */
    public CoreRecovery(CoreSettings settings, BrokerCore.JournalOpener opener, EpochClock clock)
            throws JournalOpenException {
        this.settings = settings;
        this.clock = clock;
        state = BrokerState.empty(
                settings,
                new DestinationPolicyResolver(settings.destinations()),
                deadlines,
                queue -> onWork.accept(queue),
                clock);
        handler = new BrokerRecovery(state);
        journal = opener.open(handler);
    }

    /** Whether no broker has written to the journal yet. */
    public boolean isEmpty() {
        return !handler.hasEffects();
    }

    /**
     * Gives the broker a second site. The core may be built once the agent's phase is {@code SERVING}. See
     * {@link SiteAgent} for the parameters.
     */
    public SiteAgent openSite(
            SiteSettings siteSettings, IntSupplier commonVersion, LongSupplier nanoTime, LongSupplier randomIds)
            throws JournalOpenException {
        site = new SiteAgent(
                siteSettings,
                journal,
                state.shards(),
                state.effects(),
                state.branches(),
                state.history(),
                state.site(),
                handler,
                commonVersion,
                clock,
                nanoTime,
                randomIds);
        return site;
    }

    Optional<SiteAgent> site() {
        return Optional.ofNullable(site);
    }

    SiteStore siteStore() {
        return state.site();
    }

    /**
     * @throws JournalOpenException if the journal is a standby's or a fenced site's, whose messages the primary
     *     delivers
     */
    void finish() throws JournalOpenException {
        SiteState siteState = state.siteState();
        SiteRole role = siteState.role();
        if (!role.isWritable()) {
            throw new JournalOpenException(
                    "this is the journal of a site that is not the primary; start it with its site settings: role="
                            + role.label(),
                    null);
        }
        if (role == SiteRole.PRIMARY && site == null) {
            LOGGER.warn(
                    "this primary runs without its site settings, so it is neither replicated nor fenced: epoch={}",
                    siteState.epoch().number());
            state.site().setMarkWriter(() -> state.site().continueMarks(clock.time(), journal));
            if (state.site().endsAtSeal()) {
                // The next incarnation must not assume that the shard has been down since.
                state.site().continueMarks(clock.time(), journal);
            }
        }
        handler.finish(clock.time());
        state.numbers().skipIfClockWentBack();
        state.open(journal);
        // These queues cannot be consumed, but compaction must stall rather than drop their messages.
        handler.unknownQueues().forEach(state.references()::retainAll);
    }

    /** Sets the listener that is called when a queue may have messages to deliver. */
    void onWork(Consumer<MessageQueue> listener) {
        onWork = listener;
    }
}
