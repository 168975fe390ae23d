package io.epona.broker.core;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.delivery.DeadLetterMover;
import io.epona.broker.destination.delivery.DeliveryRateLimiter;
import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.destination.delivery.DeliveryTrace;
import io.epona.broker.destination.delivery.ExpiredMessageHandler;
import io.epona.broker.destination.delivery.MessageBrowser;
import io.epona.broker.destination.delivery.MessageRemover;
import io.epona.broker.destination.delivery.MovingKeyHolds;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.destination.delivery.RedeliveryHandler;
import io.epona.broker.destination.delivery.SelectorFilterFactory;
import io.epona.broker.destination.delivery.StorageReleaser;
import io.epona.broker.destination.flow.ProducerThrottle;
import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.MessageStageLatencies;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.journal.Journal;
import org.agrona.concurrent.EpochClock;

/** Wires the components that read, deliver, requeue and remove queued messages. Only the core's wiring uses it. */
final class DeliveryComponents {
    final QueuedMessageReader reader;
    final MessageRemover removal;
    final DeliveryStatistics statistics;
    final MovingKeyHolds holds;
    final ExpiredMessageHandler expiry;
    final RedeliveryHandler redelivery;
    final MessageStageLatencies stages;
    final DeliveryRateLimiter rates;
    final SelectorFilterFactory filters;
    final MessageBrowser browser;
    final DeadLetterMover deadLetters;
    final DeliveryScheduler scheduler;

    DeliveryComponents(
            BrokerState state,
            IndexedJournal indexedJournal,
            StorageReleaser storage,
            ProducerThrottle throttle,
            BrokerEventLoop loop,
            EpochClock clock) {
        Journal journal = indexedJournal.journal();
        JournalEffectWriter effects = state.effects();
        DestinationRegistry destinations = state.destinations();
        DestinationPolicyResolver policies = destinations.policies();
        this.reader = state.newReader(journal);
        this.removal = new MessageRemover(effects, storage, state.memory());
        this.statistics = new DeliveryStatistics(new DeliveryTrace(journal, clock, policies));
        this.deadLetters = new DeadLetterMover(
                journal, effects, destinations, state.router(), removal, throttle, statistics, reader);
        this.holds = new MovingKeyHolds(policies, reader, loop, clock, this::schedule);
        this.expiry = new ExpiredMessageHandler(deadLetters, removal, effects, holds.arriving());
        this.redelivery =
                new RedeliveryHandler(deadLetters, policies, expiry, removal, state.flags(), effects, clock, loop);
        this.stages = new MessageStageLatencies(journal);
        this.rates = new DeliveryRateLimiter(policies, loop, this::schedule);
        this.filters = new SelectorFilterFactory(indexedJournal, reader);
        this.browser = new MessageBrowser(reader, holds, clock);
        this.scheduler = new DeliveryScheduler(
                journal,
                loop,
                clock,
                policies,
                removal,
                expiry,
                redelivery,
                statistics,
                reader,
                state.origins(),
                holds,
                rates,
                stages);
    }

    private void schedule(MessageQueue queue) {
        scheduler.schedule(queue);
    }
}
