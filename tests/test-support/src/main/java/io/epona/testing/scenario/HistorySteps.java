package io.epona.testing.scenario;

import io.epona.testing.driver.BrokerResponse;
import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.model.DestinationTopologyModel;
import io.epona.testing.model.MessageHistoryModel;
import io.epona.testing.model.ModelQueue;
import io.epona.testing.model.ModelViolation;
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

    private static boolean isReadable(TrialContext trial, ModelDestinationName source, long fromMs) {
        MessageHistoryModel history = trial.model.history();
        return !source.isPattern()
                && history.isOrderKnown(source, fromMs)
                && history.messages(source).size() < MAX_HISTORY;
    }

    /** Unlike a replay, a subscription can read a topic only while that has retention. */
    private static boolean isSeekable(TrialContext trial, ModelDestinationName topic, long fromMs) {
        return isReadable(trial, topic, fromMs)
                && trial.model.history().hasRetention(topic)
                && isCountable(trial, topic);
    }

    /** Whether the request took effect; it must have, if all of the history is retained. */
    private static boolean isDone(
            TrialContext trial, ModelDestinationName source, long fromMs, BrokerResponse response) {
        boolean mayBeGap = !trial.model.history().isRetained(source, fromMs);
        trial.expect(response.isAccepted() || !mayBeGap, response);
        return response.isAccepted();
    }

    static void replay(TrialContext trial) {
        replay(trial, modelDestinationName -> true);
    }

    static void replay(TrialContext trial, Predicate<ModelDestinationName> isWanted) {
        long fromMs = trial.pick(trial.ticksMs);
        ModelDestinationName source = trial.existing(modelDestinationName ->
                isWanted.test(modelDestinationName) && isReadable(trial, modelDestinationName, fromMs));
        // A replay is done in parts, between which limits and last values take effect.
        ModelDestinationName target = trial.existing(modelDestinationName -> !modelDestinationName.isTopic()
                && (!trial.topology.isRestricted(modelDestinationName) || source != null && isShort(trial, source)));
        if (source == null || target == null) {
            return;
        }
        Long laterMs = trial.pick(trial.ticksMs.stream().filter(tickMs -> tickMs > fromMs));
        long toMs = laterMs == null || trial.oneIn(2) ? 0 : laterMs;
        ModelSelector selector = trial.selector();
        trial.note("replay " + source + " to " + target + " " + selector + " fromMs=" + fromMs + " toMs=" + toMs);
        Supplier<BrokerResponse> call = () -> trial.admin.replay(source, target, selector, fromMs, toMs);
        if (trial.model.history().hasNoRoom(source, target, selector, fromMs, toMs)) {
            // A crash would make room in the target, by dropping its non-persistent messages.
            trial.expect(false, call.get());
            return;
        }
        BrokerResponse response =
                trial.model.history().isRetained(source, fromMs) ? trial.crashable(false, call) : call.get();
        if (isDone(trial, source, fromMs, response)) {
            trial.expectCount(trial.model.history().replay(source, target, selector, fromMs, toMs), response);
        }
    }

    private static boolean isShort(TrialContext trial, ModelDestinationName source) {
        return trial.model.history().messages(source).size() <= 1;
    }

    private static long point(TrialContext trial) {
        return trial.oneIn(2) ? ModelConsumerSpec.START : trial.pick(trial.ticksMs);
    }

    /** How many messages the broker has added to the subscriptions of a topic, beyond those that the model has. */
    private static long added(TrialContext trial, ModelDestinationName topic) {
        return trial.admin.destinations().get(topic).messages()
                - DestinationTopologyModel.stateOf(trial.topology.sourcesOf(topic), Map.of())
                        .messages();
    }

    /** Limits and last values would remove messages before {@link #added} has counted them. */
    private static boolean isCountable(TrialContext trial, ModelDestinationName topic) {
        return !trial.topology.isRestricted(topic);
    }

    private static void catchUp(TrialContext trial, ModelQueue subscription, long fromMs) {
        boolean isExact = fromMs != ModelConsumerSpec.START
                || trial.model.history().isRetained(subscription.modelDestinationName(), fromMs);
        trial.model
                .history()
                .seek(
                        subscription,
                        fromMs,
                        isExact ? Long.MAX_VALUE : added(trial, subscription.modelDestinationName()));
    }

    static void seek(TrialContext trial) {
        seek(trial, trial.oneIn(5) ? ModelConsumerSpec.NOW : point(trial), topic -> true);
    }

    static void seek(TrialContext trial, long fromMs, Predicate<ModelDestinationName> isWanted) {
        ModelQueue subscription = ConsumerSteps.durableSubscription(
                trial,
                source -> isWanted.test(source.modelDestinationName())
                        && (fromMs == ModelConsumerSpec.NOW
                                || isSeekable(trial, source.modelDestinationName(), fromMs)));
        if (subscription == null) {
            return;
        }
        ModelConsumerSpec modelConsumerSpec = subscription.spec();
        trial.note("seek " + subscription + " fromMs=" + fromMs);
        Supplier<BrokerResponse> call = () -> trial.admin.seek(
                ModelSessionId.clientId(modelConsumerSpec.session().client()),
                modelConsumerSpec.subscription(),
                fromMs);
        if (!subscription.isIdle()) {
            trial.expect(false, call.get());
            return;
        }
        // A seek backwards that is repeated after it has taken effect is one forwards.
        boolean isRepeatable = fromMs == ModelConsumerSpec.START
                && trial.model.history().isRetained(subscription.modelDestinationName(), fromMs)
                && !trial.model.hasVolatileState();
        BrokerResponse response = isRepeatable ? trial.crashable(false, call) : call.get();
        if (fromMs <= ModelConsumerSpec.START) {
            trial.expect(true, response);
        }
        if (isDone(trial, subscription.modelDestinationName(), fromMs, response)) {
            catchUp(trial, subscription, fromMs);
        }
    }

    static void subscribe(TrialContext trial) {
        long fromMs = point(trial);
        ModelDestinationName topic =
                trial.existing(modelDestinationName -> canSubscribe(trial, modelDestinationName, fromMs));
        if (topic != null) {
            subscribe(
                    trial,
                    ConsumerSteps.spec(trial, trial.pick(trial.sessions()), topic, "past" + trial.nextId(), fromMs));
        }
    }

    static boolean canSubscribe(TrialContext trial, ModelDestinationName modelDestinationName, long fromMs) {
        return modelDestinationName.isTopic() && isSeekable(trial, modelDestinationName, fromMs);
    }

    static void subscribe(TrialContext trial, ModelConsumerSpec spec) {
        trial.note("open " + spec);
        if (isDone(trial, spec.destination(), spec.fromMs(), trial.clients.open(spec))) {
            catchUp(trial, trial.model.open(spec).source(), spec.fromMs());
        }
    }

    static void search(TrialContext trial) {
        search(
                trial,
                trial.existing(modelDestinationName -> trial.model.history().isRetained(modelDestinationName, 0)));
    }

    /** @param destination null for none */
    static void search(TrialContext trial, ModelDestinationName destination) {
        ModelMessage message =
                destination == null ? null : trial.pick(trial.model.history().messages(destination));
        if (message != null
                && trial.model.history().isRetained(destination, 0)
                && message.id().startsWith("m")) {
            trial.note("search " + message);
            ModelViolation.unless(trial.admin.isStored(message), "retained message is not found", message::toString);
        }
    }
}
