package io.epona.testing.scenario;

import io.epona.testing.driver.DeliveryFailure;
import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.model.ModelConsumer;
import io.epona.testing.model.ModelMessageCopy;
import io.epona.testing.model.ModelQueue;
import io.epona.testing.model.ModelViolation;
import java.util.List;

/** Scenario steps of the clients that reach the broker through a gateway. */
final class GatewaySteps {
    /** Enough to pass the default of {@code maxDeliveries}. */
    private static final int MAX_WORKER_INCARNATIONS = 13;

    private GatewaySteps() {}

    private static ModelSessionId session(TrialContext trial) {
        return trial.pick(trial.sessions().stream()
                .filter(session -> trial.features.setup().isGateway(session.client())));
    }

    /** Returns some deliveries of an open or closed consumer, which first receives if it has none. */
    static void fail(TrialContext trial) {
        ModelConsumer consumer = trial.pick(trial.model.consumers().all().stream()
                .filter(each -> trial.features.setup().isGateway(each.session().client()))
                .filter(each -> each.source().size() > 0));
        if (consumer != null && consumer.held().isEmpty()) {
            ConsumerSteps.receive(trial, consumer, trial.random.nextInt(1, 5));
        }
        if (consumer == null || consumer.held().isEmpty()) {
            return;
        }
        List<ModelMessageCopy> held = consumer.held();
        int from = trial.random.nextInt(held.size());
        List<ModelMessageCopy> failed = held.subList(from, trial.random.nextInt(from, held.size()) + 1);
        DeliveryFailure failure = trial.pick(List.of(DeliveryFailure.values()));
        trial.note("return as " + failure + " " + TrialContext.shortened(TrialContext.deliveries(failed)));
        trial.gateways().fail(TrialContext.deliveries(failed), failure);
        trial.model.consumers().fail(failed, failure);
    }

    /**
     * A worker starts several times. In each incarnation it prefetches, completes some jobs, perhaps out of order, and
     * exits with the rest unsettled: by closing its consumer, by disconnecting, or by losing its socket.
     */
    static void runWorker(TrialContext trial) {
        ModelDestinationName queue =
                trial.existing(destination -> !destination.isTopic() && !destination.isTemporary());
        ModelSessionId session =
                new ModelSessionId(session(trial).client(), ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE);
        int completed = trial.random.nextInt(4);
        for (int trials = trial.random.nextInt(1, MAX_WORKER_INCARNATIONS); trials > 0 && queue != null; trials--) {
            ModelConsumer worker = ConsumerSteps.open(
                    trial,
                    new ModelConsumerSpec(
                            trial.nextId(),
                            session,
                            queue,
                            ModelSelector.ALL,
                            ModelConsumerSpec.Kind.PLAIN,
                            "",
                            false,
                            0,
                            ModelConsumerSpec.NOW));
            if (worker == null) {
                return;
            }
            ConsumerSteps.receive(trial, worker, completed + trial.random.nextInt(1, 4));
            List<ModelMessageCopy> held = worker.held();
            List<ModelMessageCopy> done =
                    held.stream().skip(trial.oneIn(4) ? 1 : 0).limit(completed).toList();
            if (!done.isEmpty() && trial.model.transactions().pending(session).isEmpty()) {
                trial.note("acknowledge " + TrialContext.deliveries(done));
                trial.expect(true, trial.clients.commit(session, TrialContext.deliveries(done)));
                trial.model.commit(session, done);
                trial.verify();
            }
            exit(trial, worker);
            trial.verify();
            if (held.isEmpty()) {
                return;
            }
        }
    }

    private static void exit(TrialContext trial, ModelConsumer worker) {
        int client = worker.session().client();
        int how = trial.random.nextInt(trial.has(ModelTestFeature.CLIENT_FAILURES) ? 4 : 3);
        if (how == 3) {
            trial.note("drop the socket of client " + client);
            trial.faults.dropSocket(client);
            trial.model.replaceClient(client);
        } else if (how == 2) {
            trial.note("client " + client + " disconnects with its deliveries unsettled");
            trial.gateways().disconnect(client);
            trial.model.replaceClient(client);
        } else {
            List<ModelMessageCopy> held = worker.held();
            ConsumerSteps.close(trial, worker, held);
            if (!held.isEmpty()) {
                trial.verify();
                trial.note("abandon " + TrialContext.deliveries(held));
                trial.gateways().fail(TrialContext.deliveries(held), DeliveryFailure.LOST);
                trial.model.consumers().fail(held, DeliveryFailure.LOST);
            }
        }
    }

    /** Joins or creates a subscription of any client id. */
    static void subscribeInScope(TrialContext trial) {
        if (ConsumerSteps.openConsumers(trial).size() >= ConsumerSteps.MAX_CONSUMERS) {
            return;
        }
        ModelSessionId session = session(trial);
        ModelSessionId owner = new ModelSessionId(trial.random.nextInt(ModelSessionId.CLIENTS), session.mode());
        ModelQueue durable = ConsumerSteps.durableSubscription(trial, source -> true);
        ModelConsumerSpec spec = durable != null && trial.oneIn(2)
                ? ConsumerSteps.rejoin(trial, durable, owner)
                : ConsumerSteps.spec(
                        trial,
                        owner,
                        trial.pick(trial.features.topics()),
                        "s" + trial.random.nextInt(3),
                        ModelConsumerSpec.NOW);
        if (!trial.model.consumers().createsTopicInVain(spec)) {
            trial.note("open " + spec + " in " + session);
            boolean canOpen = trial.model.consumers().canOpen(spec);
            trial.expect(canOpen, trial.gateways().open(spec, session));
            if (canOpen) {
                trial.model.open(spec, session);
            }
        }
    }

    static void unsubscribeInScope(TrialContext trial) {
        ModelQueue subscription = ConsumerSteps.durableSubscription(trial, source -> true);
        if (subscription != null) {
            int client = session(trial).client();
            ModelConsumerSpec spec = subscription.spec();
            trial.note("client " + client + " unsubscribes " + subscription);
            trial.expect(
                    subscription.isIdle(),
                    trial.gateways().unsubscribe(client, spec.session().client(), spec.subscription()));
            if (subscription.isIdle()) {
                trial.topology.remove(subscription);
            }
        }
    }

    static void checkKind(TrialContext trial, String name) {
        checkKind(trial, session(trial).client(), name);
    }

    private static void checkKind(TrialContext trial, int client, String name) {
        boolean isTopic = trial.topology.meansTopic(name);
        ModelViolation.unless(
                isTopic == trial.gateways().isTopic(client, name), "wrong kind", () -> "isTopic=" + !isTopic);
        if (isTopic) {
            trial.model.idle().onResolvedToTopic(name);
        }
    }

    /** The comparison that follows each step shows that nothing was created. */
    static void checkDestination(TrialContext trial) {
        int client = session(trial).client();
        ModelDestinationName temporary = trial.pick(trial.temporaries);
        ModelDestinationName destination = temporary != null && trial.oneIn(3)
                ? temporary
                : trial.oneIn(5) ? ModelDestinationName.topic("prices.*") : trial.destination();
        trial.note("client " + client + " checks " + destination);
        checkKind(trial, client, destination.name());
        trial.expect(
                trial.topology.isUsable(destination) && !destination.isPattern(),
                trial.gateways().checkSend(client, destination));
    }
}
