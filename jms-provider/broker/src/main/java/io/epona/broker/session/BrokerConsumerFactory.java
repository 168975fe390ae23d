package io.epona.broker.session;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.destination.SelectorTextParser;
import io.epona.broker.destination.SubscriptionDefinition;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.delivery.DeliveryRateLimiter;
import io.epona.broker.destination.delivery.DeliveryReader;
import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.destination.delivery.ExpiredMessageHandler;
import io.epona.broker.destination.delivery.RedeliveryHandler;
import io.epona.broker.destination.delivery.SelectorFilterFactory;
import io.epona.broker.destination.flow.ConsumerBackpressure;
import io.epona.broker.destination.policy.DestinationAuthorizer;
import io.epona.broker.history.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.history.search.MessageHistoryReader;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.PendingGroupReleases;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.message.queue.ReclaimedMessageLocks;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.runtime.MessageStageLatencies;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.storage.effect.DestinationOrigin;
import io.epona.broker.transaction.xa.XaBranchAssociations;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.broker.users.Quota;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.shard.DefinitionChange;
import io.epona.protocol.text.StartPosition;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.List;
import org.agrona.concurrent.EpochClock;
import io.epona.broker.destination.delivery.DeliveryTrace;
import io.epona.broker.session.outbound.BrokerFrameEncoder;

/** Creates the {@link BrokerConsumer}s of all connections. Event loop only. */
public final class BrokerConsumerFactory {
    private final DeliveryScheduler deliveries;
    private final DeliveryReader reader;
    private final DeliveryTrace trace;
    private final MessageStageLatencies stages;
    private final DeliveryRateLimiter rates;
    private final RedeliveryHandler redelivery;
    private final ExpiredMessageHandler expiry;
    private final ConsumerBackpressure backpressure;
    private final BrokerFrameEncoder frames;
    private final EpochClock clock;

    public BrokerConsumerFactory(DeliveryScheduler deliveries, DeliveryReader reader, DeliveryTrace trace, MessageStageLatencies stages, DeliveryRateLimiter rates, RedeliveryHandler redelivery, ExpiredMessageHandler expiry, ConsumerBackpressure backpressure, BrokerFrameEncoder frames, EpochClock clock) {
        this.deliveries = deliveries;
        this.reader = reader;
        this.trace = trace;
        this.stages = stages;
        this.rates = rates;
        this.redelivery = redelivery;
        this.expiry = expiry;
        this.backpressure = backpressure;
        this.frames = frames;
        this.clock = clock;
    }

    BrokerConsumer create(BrokerConnection connection, BrokerSession session, int number, ConsumerSource source) {
        DeliveryWriter writer = new DeliveryWriter(connection, number, deliveries, reader, trace, frames);
        return new BrokerConsumer(session, connection, number, source, clock.time(), deliveries, stages, rates, redelivery, expiry, writer, backpressure);
    }
}
