package io.epona.broker.core;

import io.epona.broker.agent.BrokerLoop;
import io.epona.broker.agent.Confirmations;
import io.epona.broker.agent.CoreSettings;
import io.epona.broker.agent.Gathering;
import io.epona.broker.agent.Throttle;
import io.epona.broker.delivery.BacklogIndexer;
import io.epona.broker.delivery.Deliveries;
import io.epona.broker.delivery.DueMessages;
import io.epona.broker.delivery.Overflow;
import io.epona.broker.delivery.Publisher;
import io.epona.broker.destination.Destinations;
import io.epona.broker.session.Pace;
import io.epona.broker.session.Service;
import io.epona.broker.store.EffectWriter;
import io.epona.broker.store.Producers;
import io.epona.journal.Journal;
import org.agrona.concurrent.EpochClock;

/**
 * The work that ends each iteration of the event loop, in its required order: flush effects to the journal, confirm what
 * is durable, dispatch messages, release backpressure and do some maintenance. Event loop only.
 */
final class DutyCycle {
    /**
     * With at most this many pending confirmations and nothing to deliver, the event loop may flush the journal itself.
     */
    private static final int FEW_WAITING = 2;

    /** How long effects that no client waits for, such as acknowledgements, may stay unflushed. */
    private static final int PATIENCE_MS = 5;

    /** The maximum number of producers expired in one duty cycle. */
    private static final int FORGET_LIMIT = 1_000;

    private final CoreSettings settings;
    private final BrokerLoop loop;
    private final EpochClock clock;
    private final Journal journal;
    private final EffectWriter effects;
    private final Publisher publisher;
    private final Producers producers;
    private final Destinations destinations;
    private final Confirmations confirmations;
    private final Deliveries deliveries;
    private final Throttle throttle;
    private final Pace pace;
    private final BacklogIndexer backlogIndexer;
    private final DueMessages dueMessages;
    private final Overflow overflow;
    private final JournalMaintenance maintenance;
    private final Gathering gathering;
    private boolean isWriteScheduled;

    DutyCycle(
            Service service,
            Journal journal,
            BacklogIndexer backlogIndexer,
            DueMessages dueMessages,
            Overflow overflow,
            JournalMaintenance maintenance,
            EpochClock clock) {
        this.settings = service.settings();
        this.loop = service.loop();
        this.clock = clock;
        this.journal = journal;
        this.effects = service.state().effects();
        this.publisher = service.state().publisher();
        this.producers = service.state().producers();
        this.destinations = service.state().destinations();
        this.confirmations = service.confirmations();
        this.deliveries = service.deliveries();
        this.throttle = service.throttle();
        this.pace = service.pace();
        this.backlogIndexer = backlogIndexer;
        this.dueMessages = dueMessages;
        this.overflow = overflow;
        this.maintenance = maintenance;
        this.gathering = new Gathering(confirmations, loop);
    }

    void run() {
        publisher.endCycle();
        // Index before expiry and before each dispatch: a new last value replaces the old one even if it leaves the
        // queue at once.
        backlogIndexer.run();
        dueMessages.release();
        int waitingCount = confirmations.count();
        // Confirm before dispatching: deliveries keep the event loop busy, and often the sender's socket too.
        confirm();
        if (deliveries.isLong()) {
            loop.flush();
        }
        if (confirmations.count() > FEW_WAITING) {
            // Let the disk work during the dispatch.
            journal.flush(effects.takeDemand());
        }
        long handedOut = deliveries.handedOutCount();
        boolean isTold = confirmations.takeToldAhead();
        backlogIndexer.run();
        boolean isBusy = deliveries.dispatch()
                || isTold
                || deliveries.handedOutCount() != handedOut
                || waitingCount > FEW_WAITING;
        boolean mayWait = mayWait(isBusy);
        if (isBusy && !mayWait) {
            journal.flush(effects.takeDemand());
        } else if (!mayWait && journal.flushHere(effects.takeDemand())) {
            deliveries.onDurable();
        }
        confirm();
        throttle.reopen();
        pace.release();
        if (destinations.targets().release()) {
            loop.requestCycle();
        }
        if (backlogIndexer.run() | deliveries.dispatch() | overflow.run()) {
            loop.requestCycle();
        }
        forgetProducers();
        maintenance.step();
        if (!mayWait) {
            // Dispatch may have removed expired messages, and compaction may have copied some.
            journal.flush(effects.takeDemand());
        }
        dueMessages.arm();
    }

    private void confirm() {
        if (confirmations.release(journal.durablePosition())) {
            gathering.onAnswered();
        }
    }

    /** Whether the flush may be delayed, so that the pending effects share an fsync with later ones. */
    private boolean mayWait(boolean isBusy) {
        if (effects.areAllPatient() && confirmations.count() == 0) {
            if (!isWriteScheduled) {
                isWriteScheduled = true;
                loop.schedule(PATIENCE_MS, this::writePatient);
            }
            return true;
        }
        if (!isBusy && effects.isAnyUrgent() && gathering.isWorthwhile()) {
            // The event loop reads the sockets before it runs this task.
            loop.schedule(0, () -> {});
            return true;
        }
        return false;
    }

    private void writePatient() {
        isWriteScheduled = false;
        journal.flush(effects.takeDemand());
    }

    /** Expires the sequences of producers whose clients were lost too long ago to resume. */
    private void forgetProducers() {
        long untilMs = clock.time() - settings.transactions().producerRetentionMs();
        if (!producers.forgetAbandoned(untilMs, effects, FORGET_LIMIT)) {
            loop.requestCycle();
        }
    }
}
