package io.epona.testing.scenario;

import io.epona.testing.driver.BrokerResponse;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ObservedDelivery;
import io.epona.testing.model.ModelQueue;
import java.util.List;
import java.util.function.Supplier;

/** Scenario steps in which an administrator browses, purges or deletes one durable subscription. */
final class SubscriptionSteps {
    private SubscriptionSteps() {}

    private static String clientId(ModelQueue subscription) {
        return ModelSessionId.clientId(subscription.spec().session().client());
    }

    private static String name(ModelQueue subscription) {
        return subscription.spec().subscription();
    }

    /** Mostly one that has messages; null if there is none. */
    private static ModelQueue pick(TrialContext trial) {
        boolean mayBeEmpty = trial.oneIn(4);
        return ConsumerSteps.durableSubscription(trial, source -> mayBeEmpty || source.size() > 0);
    }

    static void browse(TrialContext trial) {
        ModelQueue subscription = pick(trial);
        ModelSelector selector = trial.selector();
        if (subscription != null) {
            trial.note("browse " + subscription + " " + selector);
            List<ObservedDelivery> browsed =
                    trial.admin.browseSubscription(clientId(subscription), name(subscription), selector);
            trial.model.sweeps().checkBrowsed(subscription, selector, browsed);
        }
    }

    static void purge(TrialContext trial) {
        ModelQueue subscription = pick(trial);
        ModelSelector selector = trial.selector();
        int limit = AdminSteps.limit(trial);
        if (subscription != null) {
            trial.note("purge " + subscription + " " + selector + " limit=" + limit);
            BrokerResponse response = AdminSteps.sweep(
                    trial,
                    limit == Integer.MAX_VALUE && AdminSteps.isQuiet(trial),
                    () -> trial.admin.purgeSubscription(clientId(subscription), name(subscription), selector, limit));
            trial.expectCount(trial.model.sweeps().purge(subscription, selector, limit), response);
        }
    }

    static void delete(TrialContext trial) {
        ModelQueue subscription = ConsumerSteps.durableSubscription(trial, source -> true);
        if (subscription == null) {
            return;
        }
        // Whether a prepared send counts depends on when the broker has routed it, so such a deletion is forced.
        boolean isForced = !trial.oneIn(3) || trial.model.transactions().isPreparedFor(subscription);
        trial.note("delete " + subscription + (isForced ? " by force" : ""));
        Supplier<BrokerResponse> call =
                () -> trial.admin.deleteSubscription(clientId(subscription), name(subscription), isForced);
        if (subscription.isIdle() && (isForced || subscription.size() == 0)) {
            BrokerResponse response = trial.crashable(false, call);
            trial.expectCount(subscription.size(), trial.hasCrashed() ? BrokerResponse.ACCEPTED : response);
            trial.topology.remove(subscription);
        } else {
            trial.expect(false, call.get());
        }
    }
}
