package io.epona.broker.core;

import io.epona.broker.admin.handover.HandoverProgress;
import io.epona.broker.admin.handover.HandoverSource;
import io.epona.broker.admin.handover.HandoverTarget;
import io.epona.broker.admin.handover.HoldConcession;
import io.epona.broker.admin.handover.HoldDeadline;
import io.epona.broker.admin.handover.HoldRelease;
import io.epona.broker.admin.handover.HoldSurvey;
import io.epona.broker.admin.handover.OpenWork;
import io.epona.broker.admin.handover.ScheduleHandover;
import io.epona.broker.admin.handover.TransferStore;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.destination.delivery.MessageRemover;
import io.epona.broker.destination.delivery.MovingKeyHolds;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.flow.ProducerThrottle;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.destination.schedule.CronScheduler;
import io.epona.broker.history.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.session.DeliveryRecall;
import io.epona.broker.session.ShardConnections;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.transaction.SendKeyReader;
import io.epona.broker.transaction.UndecidedIds;
import io.epona.broker.transaction.xa.XaBranchAssociations;
import java.util.concurrent.Executor;
import org.agrona.concurrent.EpochClock;

/** Wires the parts that move messages between shards, and those that keep the holds of a move short. */
final class HandoverComponents {
    final HandoverSource source;
    final HandoverTarget target;
    final HandoverProgress progress;
    final HoldDeadline deadline;

    /** @param whenDurable runs a task once everything appended so far is durable */
    HandoverComponents(
            BrokerState state,
            DeliveryScheduler deliveries,
            QueuedMessageReader reader,
            MessageRemover removal,
            DeliveryStatistics statistics,
            MovingKeyHolds holds,
            SubscriptionCatchUpCoordinator catchUp,
            CronScheduler scheduler,
            ProducerThrottle throttle,
            XaBranchAssociations branches,
            ShardConnections connections,
            DeliveryRecall recall,
            Executor whenDurable,
            BrokerEventLoop loop,
            EpochClock clock,
            int frameLimit) {
        DestinationRegistry destinations = state.destinations();
        ShardMembership shards = state.shards();
        JournalEffectWriter effects = state.effects();
        MessageNumberSequence numbers = state.numbers();
        SentMessageRouter router = state.router();
        SendKeyReader keys = new SendKeyReader(destinations, router.parser());
        UndecidedIds ids = new UndecidedIds(destinations, router, reader);
        OpenWork work = new OpenWork(destinations, connections, state.branches(), keys, ids);
        HoldSurvey survey = new HoldSurvey(destinations.policies(), work, deliveries, reader, holds, catchUp, loop);
        ScheduleHandover schedules = new ScheduleHandover(shards, effects, numbers, scheduler, throttle.heap());
        this.source = new HandoverSource(
                destinations,
                effects,
                numbers,
                state.bodies(),
                reader,
                removal,
                statistics,
                catchUp,
                schedules,
                work,
                recall,
                survey,
                loop,
                frameLimit);
        this.progress = new HandoverProgress(source, work, shards, connections, state.branches(), loop);

        TransferStore store = new TransferStore(
                destinations, effects, numbers, state.bodies(), state.references(), router, throttle.heap(), catchUp);
        HoldRelease release = new HoldRelease(shards, work, deliveries, holds);
        this.target = new HandoverTarget(destinations, effects, state.bodies(), store, release, schedules);

        HoldConcession concession =
                new HoldConcession(shards, work, connections, survey, branches, numbers, whenDurable, loop, clock);
        this.deadline =
                new HoldDeadline(shards, work, connections, survey, concession, deliveries, holds, effects, loop);
    }
}
