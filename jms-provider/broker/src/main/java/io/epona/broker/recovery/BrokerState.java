package io.epona.broker.recovery;

import io.epona.broker.agent.CoreSettings;
import io.epona.broker.delivery.Publisher;
import io.epona.broker.delivery.Stores;
import io.epona.broker.destination.Destinations;
import io.epona.broker.destination.Policies;
import io.epona.broker.destination.Targets;
import io.epona.broker.history.History;
import io.epona.broker.queue.Deadlines;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.schedule.Schedules;
import io.epona.broker.store.DamageReports;
import io.epona.broker.store.EffectWriter;
import io.epona.broker.store.LogReferences;
import io.epona.broker.store.MessageMemory;
import io.epona.broker.store.Producers;
import io.epona.broker.store.Recorded;
import io.epona.broker.transaction.BranchStore;
import io.epona.broker.transaction.LargeTransactions;
import io.epona.journal.Journal;
import io.epona.journal.JournalSegment.References;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.concurrent.EpochClock;

/** The broker's state apart from clients. It is stored in the journal and rebuilt by recovery. */
public record BrokerState(
        Stores stores,
        Producers producers,
        Destinations destinations,
        Publisher publisher,
        LargeTransactions large,
        BranchStore branches,
        Schedules schedules,
        History history) {
    /**
     * Creates an empty state.
     *
     * @param onWork called when a queue may have messages to deliver
     * @param deadlines the timers for messages
     */
    public static BrokerState begin(
            CoreSettings settings,
            Policies policies,
            Deadlines deadlines,
            Consumer<MessageQueue> onWork,
            EpochClock clock) {
        EffectWriter effects = new EffectWriter(settings.durability());
        MessageMemory memory = new MessageMemory(settings.limits().memory());
        LogReferences references = new LogReferences();
        boolean isAutoCreated = settings.destinations().isAutoCreated();
        Targets targets = new Targets(policies, clock);
        Destinations destinations = new Destinations(effects, onWork, deadlines, policies, targets, isAutoCreated);
        Publisher publisher = new Publisher(destinations, effects, memory, references, settings.isDurable(), clock);
        History history = new History(effects, publisher::lastNumber, settings.isDurable());
        LargeTransactions large = new LargeTransactions(effects, references, history);
        return new BrokerState(
                new Stores(effects, references, memory, new DamageReports()),
                new Producers(),
                destinations,
                publisher,
                large,
                new BranchStore(settings, memory, large, clock),
                new Schedules(),
                history);
    }

    /**
     * Called after recovery: retains the records that the state refers to, and directs further changes to the journal.
     */
    public void open(Journal journal) {
        stores.effects().open(journal);
        history.open(journal);
        retainAll(journal);
    }

    /** Counts the references of the recovered messages to the log. */
    void retainAll(References log) {
        stores.references().open(log);
        destinations.durableQueues().forEach(stores.references()::retainAll);
        large.retainAll();
    }

    public EffectWriter effects() {
        return stores.effects();
    }

    /** The parts that compaction must rewrite before it drops a segment, in dependency order. */
    public List<Recorded> recorded() {
        return List.of(effects().format(), destinations.records(), producers, large, branches, schedules, history);
    }
}
