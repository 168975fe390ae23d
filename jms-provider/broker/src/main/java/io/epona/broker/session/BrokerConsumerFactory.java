package io.epona.broker.session;

import io.epona.broker.destination.SelectorTextParser;
import io.epona.broker.destination.delivery.DeliveryRateLimiter;
import io.epona.broker.destination.delivery.DeliveryReader;
import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.delivery.DeliveryTrace;
import io.epona.broker.destination.delivery.ExpiredMessageHandler;
import io.epona.broker.destination.delivery.RedeliveryHandler;
import io.epona.broker.destination.flow.ConsumerBackpressure;
import io.epona.broker.runtime.MessageStageLatencies;
import io.epona.broker.session.Predecessors.Selection;
import io.epona.broker.session.outbound.BrokerFrameEncoder;
import org.agrona.concurrent.EpochClock;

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

    public BrokerConsumerFactory(
            DeliveryScheduler deliveries,
            DeliveryReader reader,
            DeliveryTrace trace,
            MessageStageLatencies stages,
            DeliveryRateLimiter rates,
            RedeliveryHandler redelivery,
            ExpiredMessageHandler expiry,
            ConsumerBackpressure backpressure,
            BrokerFrameEncoder frames,
            EpochClock clock) {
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

    BrokerConsumer create(
            BrokerConnection connection,
            BrokerSession session,
            int number,
            ConsumerSource source,
            Predecessors predecessors) {
        Selection selection = new Selection(source.queue(), SelectorTextParser.text(source.selector()));
        DeliveryWriter writer = new DeliveryWriter(
                connection.socket(), connection::describeClient, number, deliveries, reader, trace, frames);
        return new BrokerConsumer(
                session,
                connection,
                number,
                source,
                new PredecessorWait(predecessors, selection),
                clock.time(),
                deliveries,
                stages,
                rates,
                redelivery,
                expiry,
                writer,
                backpressure);
    }
}
