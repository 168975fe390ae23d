package io.epona.tools.offline;

import io.epona.broker.destination.DestinationCreators;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.destination.SelectorTextParser;
import io.epona.broker.destination.SubscriptionDefinition;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.storage.effect.CronScheduleRecordEncoder;
import io.epona.broker.storage.effect.DestinationOrigin;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.tools.transfer.BrokerDefinitions;
import io.epona.tools.transfer.DefinitionsPlan;
import io.epona.tools.transfer.DestinationDefinition;
import io.epona.tools.transfer.DestinationUri;
import io.epona.tools.transfer.DurableSubscriptionDefinition;
import io.epona.tools.transfer.ExportedBrokerState;
import io.epona.tools.transfer.ExportedProducer;
import io.epona.tools.transfer.InvalidImportException;
import io.epona.tools.transfer.ScheduleDefinition;

/** Journals the destinations, subscriptions and schedules of an import, and their progress. Not thread-safe. */
final class ImportedDefinitionsWriter {
    private final BrokerState state;
    private final DestinationRegistry destinations;
    private final JournalEffectWriter effects;

    /** @param state recovered from the journal that is written */
    ImportedDefinitionsWriter(BrokerState state) {
        this.state = state;
        this.destinations = state.destinations();
        this.effects = state.effects();
    }

    DefinitionsPlan plan(ExportedBrokerState source) {
        return new DefinitionsPlan(BrokerDefinitions.of(state, _ -> true), source.definitions(), false);
    }

    void writeDestinations(ExportedBrokerState source) throws InvalidImportException {
        DefinitionsPlan plan = plan(source);
        for (DestinationDefinition destination : plan.changed(DestinationDefinition.class)) {
            DestinationUri uri = destination.uri();
            int number = destinationNumber(uri, source.creators().getOrDefault(destination, DestinationCreators.NONE));
            DestinationProperties properties =
                    destinations.properties(uri.name(), !uri.isQueue()).with(destination.properties());
            if (!properties.isEmpty()) {
                effects.propertiesSet(number, properties.values());
            }
        }
        for (DurableSubscriptionDefinition subscription : plan.changed(DurableSubscriptionDefinition.class)) {
            subscriptionNumber(subscription, source.creators().getOrDefault(subscription, DestinationCreators.NONE));
        }
    }

    /** The number of a queue or topic, which is created if it is missing. */
    int destinationNumber(DestinationUri uri) throws InvalidImportException {
        return destinationNumber(uri, DestinationCreators.NONE);
    }

    private int destinationNumber(DestinationUri uri, String creator) throws InvalidImportException {
        try {
            return uri.isQueue()
                    ? destinations
                            .createQueue(uri.name(), DestinationOrigin.DECLARED, creator)
                            .number()
                    : destinations
                            .createTopic(uri.name(), DestinationOrigin.DECLARED, creator)
                            .number();
        } catch (RequestRejectedException e) {
            throw new InvalidImportException(e.getMessage());
        }
    }

    /**
     * The number of a queue or subscription, which is created if it is missing.
     *
     * @param wanted null for a queue
     */
    int queueNumber(DestinationUri destination, DurableSubscriptionDefinition wanted) throws InvalidImportException {
        return wanted == null ? destinationNumber(destination) : subscriptionNumber(wanted, DestinationCreators.NONE);
    }

    private int subscriptionNumber(DurableSubscriptionDefinition wanted, String creator) throws InvalidImportException {
        DurableSubscription subscription = destinations.subscription(wanted.key());
        if (subscription == null) {
            subscription = create(wanted, creator);
        } else if (!subscription.topic().name().equals(wanted.topic().name())) {
            throw new InvalidImportException("durable subscription belongs to another topic: clientId="
                    + wanted.key().clientId() + " name=" + wanted.key().name() + " topic="
                    + wanted.topic().name());
        }
        return subscription.queue().number();
    }

    private DurableSubscription create(DurableSubscriptionDefinition wanted, String creator)
            throws InvalidImportException {
        try {
            return destinations.createSubscription(
                    wanted.key(),
                    new SubscriptionDefinition(
                            destinations.createTopic(wanted.topic().name()),
                            SelectorTextParser.parse(wanted.selector()),
                            wanted.isShared(),
                            wanted.isNoLocal()),
                    creator);
        } catch (RequestRejectedException e) {
            throw new InvalidImportException(e.getMessage());
        }
    }

    void writeSchedules(ExportedBrokerState source, long nowMs) {
        for (ScheduleDefinition schedule : plan(source).changed(ScheduleDefinition.class)) {
            long number = state.numbers().take();
            try (RecordGroup group = effects.openGroup()) {
                new CronScheduleRecordEncoder(effects)
                        .created(new CronScheduleRecordEncoder.ScheduleFields(
                                number,
                                schedule.destination().isQueue(),
                                schedule.name(),
                                schedule.cron(),
                                schedule.zone().getId(),
                                schedule.destination().name(),
                                schedule.properties(),
                                schedule.body()));
                effects.transactionCommitted(number, source.firedUntilMs().getOrDefault(schedule.name(), nowMs));
                group.end();
            }
        }
    }

    /** Writes how far subscriptions have read their topics' history. */
    void writeProgress(ExportedBrokerState source) {
        for (ExportedBrokerState.CatchUp catchUp : source.catchUps()) {
            MessageQueue queue = catchUp.subscription().find(destinations);
            if (queue != null) {
                effects.producerAdvanced(catchUp.progress().producerOf(queue), catchUp.number());
            }
        }
    }

    /** Writes what lets clients resume without duplicates. */
    void writeClients(ExportedBrokerState source) {
        for (ExportedProducer producer : source.producers()) {
            producer.rejections().forEach((sequence, code) -> effects.sequenceRejected(producer.id(), sequence, code));
            effects.producerAdvanced(producer.id(), producer.sequence());
        }
        for (ExportedBrokerState.AttachedConsumer consumer : source.consumers()) {
            MessageQueue queue = consumer.queue().find(destinations);
            if (queue != null) {
                effects.consumersAttached(consumer.connection(), queue.number());
            }
        }
    }
}
