package io.epona.testing.scenario;

import io.epona.testing.driver.ConsumerSpec;
import io.epona.testing.driver.DestinationAddress;
import io.epona.testing.driver.DriverResponse;
import io.epona.testing.driver.Feature;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.SessionId;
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
    private static final int MAX_CONSUMERS = 10;
    private static final List<Integer> FAN_OUTS = List.of(30, 300, 300, 700, 5_000);
    private static final String FAN_OUT_PREFIX = "fan";

    private ConsumerSteps() {}

    static List<ModelConsumer> openConsumers(ScenarioRun run) {
        return run.model.consumers().all().stream()
                .filter(consumer -> !consumer.isClosed())
                .toList();
    }

    static void open(ScenarioRun run) {
        if (openConsumers(run).size() < MAX_CONSUMERS) {
            open(run, draw(run));
        }
    }

    private static ConsumerSpec draw(ScenarioRun run) {
        SessionId session = run.pick(run.sessions());
        ModelQueue durable = durableSubscription(run, source -> true);
        if (durable != null && run.oneIn(3)) {
            return rejoin(run, durable, session);
        }
        ModelDestination temporary = run.pick(run.topology.destinations().stream()
                .filter(each -> each.address().isTemporary() && each.owner() == session.client()));
        DestinationAddress destination = temporary != null && run.oneIn(2) ? temporary.address() : run.destination();
        if (destination.isTopic() && !destination.isTemporary() && run.has(Feature.WILDCARDS) && run.oneIn(3)) {
            destination = DestinationAddress.topic(run.pick(List.of("prices.*", "prices.#", "#")));
        }
        return spec(run, session, destination, "s" + run.random.nextInt(3), ConsumerSpec.NOW);
    }

    /** A consumer of any kind that the session's client can have there. */
    static ConsumerSpec spec(
            ScenarioRun run, SessionId session, DestinationAddress destination, String name, long fromMs) {
        boolean hasClientId = !SessionId.clientId(session.client()).isEmpty();
        ConsumerSpec.Kind kind = run.pick(Stream.of(ConsumerSpec.Kind.values())
                .filter(each -> each == ConsumerSpec.Kind.PLAIN || destination.isTopic() && !destination.isTemporary())
                .filter(each -> each != ConsumerSpec.Kind.DURABLE || hasClientId));
        return new ConsumerSpec(
                run.nextId(),
                session,
                destination,
                run.selector(),
                kind,
                kind == ConsumerSpec.Kind.PLAIN ? "" : name,
                destination.isTopic() && !kind.isShared() && run.oneIn(4),
                run.has(Feature.PREFETCH) && run.oneIn(4) ? run.random.nextInt(-1, 2) : 0,
                fromMs);
    }

    /** Null if there is none. Those of a fan-out count as one. */
    static ModelQueue durableSubscription(ScenarioRun run, Predicate<ModelQueue> isWanted) {
        boolean mayBeOfFanOut = run.oneIn(4);
        return run.pick(run.topology.sources().stream()
                .filter(source -> source.terms() != null && source.isDurable())
                .filter(source ->
                        mayBeOfFanOut || !source.terms().subscription().startsWith(FAN_OUT_PREFIX))
                .filter(isWanted));
    }

    /** Another consumer of a queue or durable subscription, in the session or, if the client id differs, one like it. */
    static ConsumerSpec rejoin(ScenarioRun run, ModelQueue source, SessionId session) {
        ConsumerSpec terms = source.terms();
        if (terms == null) {
            return new ConsumerSpec(
                    run.nextId(),
                    session,
                    source.address(),
                    ModelSelector.ALL,
                    ConsumerSpec.Kind.PLAIN,
                    "",
                    false,
                    0,
                    ConsumerSpec.NOW);
        }
        int owner = terms.session().client();
        boolean isEntitled = SessionId.clientId(owner).equals(SessionId.clientId(session.client()));
        return new ConsumerSpec(
                run.nextId(),
                isEntitled ? session : new SessionId(owner, session.mode()),
                terms.destination(),
                terms.selector(),
                terms.kind(),
                terms.subscription(),
                terms.isNoLocal(),
                0,
                ConsumerSpec.NOW);
    }

    /** A consumer of all messages, with a durable subscription of its own. */
    static ConsumerSpec durable(ScenarioRun run, DestinationAddress topic, String prefix, long fromMs) {
        int id = run.nextId();
        SessionId session = new SessionId(0, SessionId.Mode.INDIVIDUAL_ACKNOWLEDGE);
        return new ConsumerSpec(
                id, session, topic, ModelSelector.ALL, ConsumerSpec.Kind.SHARED_DURABLE, prefix + id, false, 0, fromMs);
    }

    /** Null if it is not opened. */
    static ModelConsumer open(ScenarioRun run, ConsumerSpec spec) {
        if (run.model.consumers().createsTopicInVain(spec)) {
            return null;
        }
        run.note("open " + spec);
        boolean canOpen = run.model.consumers().canOpen(spec);
        run.expect(canOpen, run.clients.open(spec));
        return canOpen ? run.model.open(spec) : null;
    }

    /** Creates many durable subscriptions of one topic, once, and has compaction deal with messages that they share. */
    static void fanOut(ScenarioRun run) {
        DestinationAddress topic = run.swarm.topics().get(0);
        // Each subscription may dead-letter a copy of its own, and the simulated disk is in the heap.
        boolean isBulky = run.has(Feature.BYTE_LIMITS) || run.has(Feature.LARGE_BODIES);
        int count = isBulky ? FAN_OUTS.get(0) : run.pick(FAN_OUTS);
        if (!run.topology.isUsable(topic) || run.topology.sources().size() >= FAN_OUTS.get(0)) {
            return;
        }
        run.note("create " + count + " durable subscriptions of " + topic);
        for (int i = 0; i < count; i++) {
            ConsumerSpec spec = durable(run, topic, FAN_OUT_PREFIX, ConsumerSpec.NOW);
            run.expect(true, run.clients.open(spec));
            run.clients.close(spec.id(), List.of());
            run.model.consumers().close(run.model.open(spec), List.of());
        }
        run.verify();
        ProducerSteps.sendTo(run, topic);
        if (run.has(Feature.VIRTUAL_TIME)) {
            run.verify();
            ProducerSteps.turnLogOver(run);
        }
    }

    static void close(ScenarioRun run) {
        ModelConsumer consumer = run.pick(openConsumers(run));
        if (consumer != null) {
            close(run, consumer, seen(run, consumer));
        }
    }

    static void close(ScenarioRun run, ModelConsumer consumer, List<ModelMessageCopy> seen) {
        run.note("close consumer " + consumer.id() + ", which has seen " + seen.size());
        run.clients.close(consumer.id(), ScenarioRun.deliveries(seen));
        run.model.consumers().close(consumer, seen);
    }

    /** The messages that the application has seen: all that a consumer holds or, with prefetch, the first ones. */
    static List<ModelMessageCopy> seen(ScenarioRun run, ModelConsumer consumer) {
        List<ModelMessageCopy> held = consumer.held();
        boolean isAll = consumer.isClosed() || !run.has(Feature.PREFETCH) || run.oneIn(2);
        return isAll ? held : held.subList(0, run.random.nextInt(held.size() + 1));
    }

    static void receive(ScenarioRun run) {
        ModelConsumer consumer = run.pick(openConsumers(run));
        if (consumer != null) {
            receive(run, consumer, run.oneIn(10) ? 300 : run.random.nextInt(1, 5));
        }
    }

    static void receive(ScenarioRun run, ModelConsumer consumer, int count) {
        run.note("consumer " + consumer.id() + " receives up to " + count);
        run.clients.pull(consumer.id(), count);
        consumer.setCredit(consumer.credit() + count);
        run.verify();
        consumer.setCredit(0);
    }

    static void grantCredit(ScenarioRun run) {
        ModelConsumer consumer = run.pick(openConsumers(run));
        int credit = run.oneIn(4) ? 1_000 : run.random.nextInt(1, 6);
        if (consumer != null) {
            run.note("consumer " + consumer.id() + " gets credit for " + credit);
            run.clients.grant(consumer.id(), credit);
            consumer.setCredit(consumer.credit() + credit);
        }
    }

    static void giveBack(ScenarioRun run) {
        ModelMessageCopy copy = run.pick(openConsumers(run).stream().flatMap(consumer -> consumer.held().stream()));
        if (copy == null) {
            return;
        }
        long expirationMs = copy.message().expirationMs();
        boolean isExpired = expirationMs != 0 && expirationMs <= run.faults.nowMs() && run.oneIn(2);
        run.note((isExpired ? "expire " : "give back ") + copy.delivery());
        run.clients.giveBack(copy.delivery(), isExpired);
        run.model.consumers().giveBack(copy);
    }

    /** A connection consumer gets one message of a group at a time, which the others here do not; so no group is loaded. */
    static void load(ScenarioRun run) {
        ModelConsumer consumer =
                run.pick(openConsumers(run).stream().filter(each -> !each.held().isEmpty()));
        if (consumer == null || run.has(Feature.EXCLUSIVE_CONSUMERS)) {
            return;
        }
        List<ModelMessageCopy> copies = consumer.held().stream()
                .filter(copy -> copy.message().labels().group() == null)
                .limit(run.random.nextInt(1, 4))
                .toList();
        SessionId session = run.pick(run.sessions().stream()
                .filter(each -> each.client() == consumer.session().client()));
        if (!copies.isEmpty()) {
            int id = run.nextId();
            run.note("load " + ScenarioRun.deliveries(copies) + " into consumer " + id + " of " + session);
            run.model.consumers().load(copies, run.clients.load(ScenarioRun.deliveries(copies), session, id), session);
        }
    }

    static void browse(ScenarioRun run) {
        DestinationAddress queue = run.existing(address -> !address.isTopic());
        ModelSelector selector = run.selector();
        if (queue != null) {
            run.note("browse " + queue + " " + selector);
            run.model.sweeps().checkBrowsed(queue, selector, run.clients.browse(queue, selector));
        }
    }

    static void unsubscribe(ScenarioRun run) {
        ModelQueue subscription = durableSubscription(run, source -> true);
        if (subscription != null) {
            unsubscribe(run, subscription);
        }
    }

    static void unsubscribe(ScenarioRun run, ModelQueue subscription) {
        ConsumerSpec terms = subscription.terms();
        run.note("unsubscribe " + subscription);
        Supplier<DriverResponse> call =
                () -> run.clients.unsubscribe(terms.session().client(), terms.subscription());
        if (subscription.isIdle()) {
            DriverResponse result = run.crashable(false, call);
            run.expect(true, run.hasCrashed() ? DriverResponse.ACCEPTED : result);
            run.topology.remove(subscription);
        } else {
            run.expect(false, call.get());
        }
    }
}
