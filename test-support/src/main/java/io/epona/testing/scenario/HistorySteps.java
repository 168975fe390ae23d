package io.epona.testing.scenario;

import io.epona.testing.driver.ConsumerSpec;
import io.epona.testing.driver.DestinationAddress;
import io.epona.testing.driver.DriverResponse;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.SessionId;
import io.epona.testing.model.HistoryModel;
import io.epona.testing.model.ModelQueue;
import io.epona.testing.model.ModelViolation;
import io.epona.testing.model.TopologyModel;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Scenario steps that read history. Without retention the broker may report a gap, but what it delivers must be exact.
 */
final class HistorySteps {
    /** So that replays of replays do not grow without bound. */
    private static final int MAX_HISTORY = 300;

    private HistorySteps() {}

    private static boolean isReadable(ScenarioRun run, DestinationAddress source, long fromMs) {
        HistoryModel history = run.model.history();
        return !source.isPattern()
                && history.wasLogged(source, fromMs)
                && history.isOrderKnown(source, fromMs)
                && history.messages(source).size() < MAX_HISTORY
                && (!source.isTopic() || history.hasRetention(source));
    }

    /** Whether the request took effect; it must have, if all of the history is retained. */
    private static boolean isDone(ScenarioRun run, DestinationAddress source, long fromMs, DriverResponse result) {
        boolean mayBeGap = !run.model.history().isRetained(source, fromMs);
        run.expect(result.isAccepted() || !mayBeGap, result);
        return result.isAccepted();
    }

    static void replay(ScenarioRun run) {
        long fromMs = run.pick(run.ticksMs);
        DestinationAddress source = run.existing(address -> isReadable(run, address, fromMs));
        // A replay is done in parts, between which limits and last values take effect.
        DestinationAddress target = run.existing(address ->
                !address.isTopic() && (!run.topology.isRestricted(address) || source != null && isShort(run, source)));
        if (source == null || target == null) {
            return;
        }
        Long laterMs = run.pick(run.ticksMs.stream().filter(tickMs -> tickMs > fromMs));
        long toMs = laterMs == null || run.oneIn(2) ? 0 : laterMs;
        ModelSelector selector = run.selector();
        run.note("replay " + source + " to " + target + " " + selector + " fromMs=" + fromMs + " toMs=" + toMs);
        Supplier<DriverResponse> call = () -> run.admin.replay(source, target, selector, fromMs, toMs);
        DriverResponse result =
                run.model.history().isRetained(source, fromMs) ? run.crashable(false, call) : call.get();
        if (isDone(run, source, fromMs, result)) {
            run.expectCount(run.model.history().replay(source, target, selector, fromMs, toMs), result);
        }
    }

    private static boolean isShort(ScenarioRun run, DestinationAddress source) {
        return run.model.history().messages(source).size() <= 1;
    }

    private static long point(ScenarioRun run) {
        return run.oneIn(2) ? ConsumerSpec.START : run.pick(run.ticksMs);
    }

    /** How many messages the broker has added to the subscriptions of a topic, beyond those that the model has. */
    private static long added(ScenarioRun run, DestinationAddress topic) {
        return run.admin.destinations().get(topic).messages()
                - TopologyModel.stateOf(run.topology.sourcesOf(topic), Map.of()).messages();
    }

    /** Limits and last values would remove messages before {@link #added} has counted them. */
    private static boolean isCountable(ScenarioRun run, DestinationAddress topic) {
        return !run.topology.isRestricted(topic);
    }

    private static void catchUp(ScenarioRun run, ModelQueue subscription, long fromMs) {
        boolean isExact =
                fromMs != ConsumerSpec.START || run.model.history().isRetained(subscription.address(), fromMs);
        run.model.history().seek(subscription, fromMs, isExact ? Long.MAX_VALUE : added(run, subscription.address()));
    }

    static void seek(ScenarioRun run) {
        seek(run, run.oneIn(5) ? ConsumerSpec.NOW : point(run), topic -> true);
    }

    static void seek(ScenarioRun run, long fromMs, Predicate<DestinationAddress> isWanted) {
        ModelQueue subscription = ConsumerSteps.durableSubscription(
                run,
                source -> isWanted.test(source.address())
                        && (fromMs == ConsumerSpec.NOW
                                || isReadable(run, source.address(), fromMs) && isCountable(run, source.address())));
        if (subscription == null) {
            return;
        }
        ConsumerSpec terms = subscription.terms();
        run.note("seek " + subscription + " fromMs=" + fromMs);
        Supplier<DriverResponse> call =
                () -> run.admin.seek(SessionId.clientId(terms.session().client()), terms.subscription(), fromMs);
        if (!subscription.isIdle()) {
            run.expect(false, call.get());
            return;
        }
        // A seek backwards that is repeated after it has taken effect is one forwards.
        boolean isRepeatable = fromMs == ConsumerSpec.START
                && run.model.history().isRetained(subscription.address(), fromMs)
                && !run.model.hasVolatileState();
        DriverResponse result = isRepeatable ? run.crashable(false, call) : call.get();
        if (fromMs <= ConsumerSpec.START) {
            run.expect(true, result);
        }
        if (isDone(run, subscription.address(), fromMs, result)) {
            catchUp(run, subscription, fromMs);
        }
    }

    static void subscribe(ScenarioRun run) {
        long fromMs = point(run);
        DestinationAddress topic = run.existing(address -> canSubscribe(run, address, fromMs));
        if (topic != null) {
            subscribe(run, ConsumerSteps.spec(run, run.pick(run.sessions()), topic, "past" + run.nextId(), fromMs));
        }
    }

    static boolean canSubscribe(ScenarioRun run, DestinationAddress address, long fromMs) {
        return address.isTopic() && isReadable(run, address, fromMs) && isCountable(run, address);
    }

    static void subscribe(ScenarioRun run, ConsumerSpec spec) {
        run.note("open " + spec);
        if (isDone(run, spec.destination(), spec.fromMs(), run.clients.open(spec))) {
            catchUp(run, run.model.open(spec).source(), spec.fromMs());
        }
    }

    static void search(ScenarioRun run) {
        DestinationAddress destination =
                run.existing(address -> run.model.history().isRetained(address, 0));
        ModelMessage message =
                destination == null ? null : run.pick(run.model.history().messages(destination));
        if (message != null && message.id().startsWith("m")) {
            run.note("search " + message);
            ModelViolation.unless(run.admin.isStored(message), "retained message is not found", message::toString);
        }
    }
}
