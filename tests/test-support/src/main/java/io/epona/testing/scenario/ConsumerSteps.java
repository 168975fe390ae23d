package io.epona.testing.scenario;

import io.epona.testing.driver.BrokerResponse;
import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.model.ModelConsumer;
import io.epona.testing.model.ModelDestination;
import io.epona.testing.model.ModelMessageCopy;
import io.epona.testing.model.ModelQueue;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Scenario steps of consumers and browsers. */
final class ConsumerSteps {
    static final int MAX_CONSUMERS = 10;

    private static final List<Integer> FAN_OUTS = List.of(30, 300, 300, 700, 5_000);
    private static final String FAN_OUT_PREFIX = "fan";

    private ConsumerSteps() {}

    static List<ModelConsumer> openConsumers(TrialContext trial) {
        return trial.model.consumers().all().stream()
                .filter(consumer -> !consumer.isClosed())
                .toList();
    }

    static void open(TrialContext trial) {
        if (openConsumers(trial).size() < MAX_CONSUMERS) {
            open(trial, draw(trial));
        }
    }

    private static ModelConsumerSpec draw(TrialContext trial) {
        ModelSessionId session = trial.pick(trial.sessions());
        ModelQueue durable = durableSubscription(trial, source -> true);
        if (durable != null && trial.oneIn(3)) {
            return rejoin(trial, durable, session);
        }
        ModelDestination temporary = trial.pick(trial.topology.destinations().stream()
                .filter(each -> each.modelDestinationName().isTemporary() && each.owner() == session.client()));
        ModelDestinationName destination =
                temporary != null && trial.oneIn(2) ? temporary.modelDestinationName() : trial.destination();
        if (destination.isTopic()
                && !destination.isTemporary()
                && trial.has(ModelTestFeature.WILDCARDS)
                && trial.oneIn(3)) {
            destination = ModelDestinationName.topic(trial.pick(List.of("prices.*", "prices.#", "#")));
        }
        return spec(trial, session, destination, "s" + trial.random.nextInt(3), ModelConsumerSpec.NOW);
    }

    /** A consumer of any kind that the session's client can have there. */
    static ModelConsumerSpec spec(
            TrialContext trial, ModelSessionId session, ModelDestinationName destination, String name, long fromMs) {
        boolean hasClientId = !ModelSessionId.clientId(session.client()).isEmpty();
        ModelConsumerSpec.Kind kind = trial.pick(Stream.of(ModelConsumerSpec.Kind.values())
                .filter(each ->
                        each == ModelConsumerSpec.Kind.PLAIN || destination.isTopic() && !destination.isTemporary())
                .filter(each -> each != ModelConsumerSpec.Kind.DURABLE || hasClientId));
        return new ModelConsumerSpec(
                trial.nextId(),
                session,
                destination,
                trial.selector(),
                kind,
                kind == ModelConsumerSpec.Kind.PLAIN ? "" : name,
                destination.isTopic() && !kind.isShared() && trial.oneIn(4),
                trial.has(ModelTestFeature.PREFETCH) && trial.oneIn(4) ? trial.random.nextInt(-1, 2) : 0,
                fromMs);
    }

    /** Null if there is none. Those of a fan-out count as one. */
    static ModelQueue durableSubscription(TrialContext trial, Predicate<ModelQueue> isWanted) {
        boolean mayBeOfFanOut = trial.oneIn(4);
        return trial.pick(trial.topology.sources().stream()
                .filter(source -> source.spec() != null && source.isDurable())
                .filter(source -> mayBeOfFanOut || !source.spec().subscription().startsWith(FAN_OUT_PREFIX))
                .filter(isWanted));
    }

    /**
     * Another consumer of a queue or durable subscription, in the session or, if the client id differs, one like it.
     */
    static ModelConsumerSpec rejoin(TrialContext trial, ModelQueue source, ModelSessionId session) {
        ModelConsumerSpec modelConsumerSpec = source.spec();
        if (modelConsumerSpec == null) {
            return new ModelConsumerSpec(
                    trial.nextId(),
                    session,
                    source.modelDestinationName(),
                    ModelSelector.ALL,
                    ModelConsumerSpec.Kind.PLAIN,
                    "",
                    false,
                    0,
                    ModelConsumerSpec.NOW);
        }
        int owner = modelConsumerSpec.session().client();
        boolean isEntitled = ModelSessionId.clientId(owner).equals(ModelSessionId.clientId(session.client()));
        return new ModelConsumerSpec(
                trial.nextId(),
                isEntitled ? session : new ModelSessionId(owner, session.mode()),
                modelConsumerSpec.destination(),
                modelConsumerSpec.selector(),
                modelConsumerSpec.kind(),
                modelConsumerSpec.subscription(),
                modelConsumerSpec.isNoLocal(),
                0,
                ModelConsumerSpec.NOW);
    }

    /** A consumer of all messages, with a durable subscription of its own. */
    static ModelConsumerSpec durable(TrialContext trial, ModelDestinationName topic, String prefix, long fromMs) {
        int id = trial.nextId();
        ModelSessionId session = new ModelSessionId(0, ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE);
        return new ModelConsumerSpec(
                id,
                session,
                topic,
                ModelSelector.ALL,
                ModelConsumerSpec.Kind.SHARED_DURABLE,
                prefix + id,
                false,
                0,
                fromMs);
    }

    /** Null if it is not opened. */
    static ModelConsumer open(TrialContext trial, ModelConsumerSpec spec) {
        if (trial.model.consumers().createsTopicInVain(spec)) {
            return null;
        }
        trial.note("open " + spec);
        boolean canOpen = trial.model.consumers().canOpen(spec);
        trial.expect(canOpen, trial.clients.open(spec));
        return canOpen ? trial.model.open(spec) : null;
    }

    /** Creates many durable subscriptions of one topic, once, and has compaction deal with messages that they share. */
    static void fanOut(TrialContext trial) {
        ModelDestinationName topic = trial.features.topics().get(0);
        // Each subscription may dead-letter a copy of its own, and the simulated disk is in the heap.
        boolean isBulky = trial.has(ModelTestFeature.BYTE_LIMITS) || trial.has(ModelTestFeature.LARGE_BODIES);
        int count = isBulky ? FAN_OUTS.get(0) : trial.pick(FAN_OUTS);
        if (!trial.topology.isUsable(topic) || trial.topology.sources().size() >= FAN_OUTS.get(0)) {
            return;
        }
        trial.note("create " + count + " durable subscriptions of " + topic);
        for (int i = 0; i < count; i++) {
            ModelConsumerSpec spec = durable(trial, topic, FAN_OUT_PREFIX, ModelConsumerSpec.NOW);
            trial.expect(true, trial.clients.open(spec));
            trial.clients.close(spec.id(), List.of());
            trial.model.consumers().close(trial.model.open(spec), List.of());
        }
        trial.verify();
        ProducerSteps.sendTo(trial, topic);
        if (trial.has(ModelTestFeature.VIRTUAL_TIME)) {
            trial.verify();
            ProducerSteps.turnLogOver(trial);
        }
    }

    static void close(TrialContext trial) {
        ModelConsumer consumer = trial.pick(openConsumers(trial));
        if (consumer != null) {
            close(trial, consumer, seen(trial, consumer));
        }
    }

    static void close(TrialContext trial, ModelConsumer consumer, List<ModelMessageCopy> seen) {
        trial.note("close consumer " + consumer.id() + ", which has seen " + seen.size());
        trial.clients.close(consumer.id(), TrialContext.deliveries(seen));
        trial.model.consumers().close(consumer, seen);
    }

    /** The messages that the application has seen: all that a consumer holds or, with prefetch, the first ones. */
    static List<ModelMessageCopy> seen(TrialContext trial, ModelConsumer consumer) {
        List<ModelMessageCopy> held = consumer.held();
        boolean isAll = consumer.isClosed() || !trial.has(ModelTestFeature.PREFETCH) || trial.oneIn(2);
        return isAll ? held : held.subList(0, trial.random.nextInt(held.size() + 1));
    }

    static void receive(TrialContext trial) {
        ModelConsumer consumer = trial.pick(openConsumers(trial));
        if (consumer != null) {
            receive(trial, consumer, trial.oneIn(10) ? 300 : trial.random.nextInt(1, 5));
        }
    }

    static void receive(TrialContext trial, ModelConsumer consumer, int count) {
        trial.note("consumer " + consumer.id() + " receives up to " + count);
        trial.clients.pull(consumer.id(), count);
        consumer.setCredit(consumer.credit() + count);
        trial.verify();
        consumer.setCredit(0);
    }

    static void grantCredit(TrialContext trial) {
        ModelConsumer consumer = trial.pick(openConsumers(trial));
        int credit = trial.oneIn(4) ? 1_000 : trial.random.nextInt(1, 6);
        if (consumer != null) {
            trial.note("consumer " + consumer.id() + " gets credit for " + credit);
            trial.clients.grant(consumer.id(), credit);
            consumer.setCredit(consumer.credit() + credit);
        }
    }

    static void release(TrialContext trial) {
        ModelMessageCopy copy = trial.pick(openConsumers(trial).stream().flatMap(consumer -> consumer.held().stream()));
        if (copy == null) {
            return;
        }
        long expirationMs = copy.message().expirationMs();
        boolean isExpired = expirationMs != 0 && expirationMs <= trial.faults.nowMs() && trial.oneIn(2);
        trial.note((isExpired ? "expire " : "give back ") + copy.delivery());
        trial.clients.release(copy.delivery(), isExpired);
        trial.model.consumers().requeue(copy);
    }

    /**
     * A connection consumer gets one message of a group at a time, which the others here do not; so no group is loaded.
     */
    static void load(TrialContext trial) {
        ModelConsumer consumer = trial.pick(
                openConsumers(trial).stream().filter(each -> !each.held().isEmpty()));
        if (consumer == null || trial.has(ModelTestFeature.EXCLUSIVE_CONSUMERS)) {
            return;
        }
        List<ModelMessageCopy> copies = consumer.held().stream()
                .filter(copy -> copy.message().properties().group() == null)
                .limit(trial.random.nextInt(1, 4))
                .toList();
        ModelSessionId session = trial.pick(trial.sessions().stream()
                .filter(each -> each.client() == consumer.session().client()));
        if (!copies.isEmpty()) {
            int id = trial.nextId();
            trial.note("load " + TrialContext.deliveries(copies) + " into consumer " + id + " of " + session);
            trial.model
                    .consumers()
                    .load(copies, trial.clients.load(TrialContext.deliveries(copies), session, id), session);
        }
    }

    static void browse(TrialContext trial) {
        ModelDestinationName queue = trial.existing(modelDestinationName -> !modelDestinationName.isTopic());
        ModelSelector selector = trial.selector();
        if (queue != null) {
            trial.note("browse " + queue + " " + selector);
            trial.model.sweeps().checkBrowsed(queue, selector, trial.clients.browse(queue, selector));
        }
    }

    static void unsubscribe(TrialContext trial) {
        ModelQueue subscription = durableSubscription(trial, source -> true);
        if (subscription != null) {
            unsubscribe(trial, subscription);
        }
    }

    static void unsubscribe(TrialContext trial, ModelQueue subscription) {
        ModelConsumerSpec modelConsumerSpec = subscription.spec();
        trial.note("unsubscribe " + subscription);
        Supplier<BrokerResponse> call =
                () -> trial.clients.unsubscribe(modelConsumerSpec.session().client(), modelConsumerSpec.subscription());
        if (subscription.isIdle()) {
            BrokerResponse response = trial.crashable(false, call);
            trial.expect(true, trial.hasCrashed() ? BrokerResponse.ACCEPTED : response);
            trial.topology.remove(subscription);
        } else {
            trial.expect(false, call.get());
        }
    }
}
