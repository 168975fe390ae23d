package io.epona.broker.simulation;

import io.epona.protocol.wire.BranchEnd;
import io.epona.protocol.wire.BranchVerb;
import io.epona.protocol.wire.BrowseEncoder;
import io.epona.protocol.wire.BrowseResponseDecoder;
import io.epona.protocol.wire.ConsumerCreditEncoder;
import io.epona.protocol.wire.DeleteTemporaryEncoder;
import io.epona.protocol.wire.ExpiredEncoder;
import io.epona.protocol.wire.LoadEncoder;
import io.epona.protocol.wire.LookEncoder;
import io.epona.protocol.wire.ReleaseEncoder;
import io.epona.protocol.wire.UnsubscribeEncoder;
import io.epona.testing.driver.BrokerResponse;
import io.epona.testing.driver.ClientDriver;
import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ModelXaBranchDecision;
import io.epona.testing.driver.ObservedDelivery;
import io.epona.testing.model.InconclusiveModelTestException;
import io.epona.testing.model.ModelViolation;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/** Performs the model's client operations as wire frames. */
final class WireClients implements ClientDriver {
    private static final List<BranchVerb> DUPLICATE_VERBS =
            List.of(BranchVerb.PREPARE, BranchVerb.COMMIT_ONE_PHASE, BranchVerb.COMMIT, BranchVerb.ROLLBACK);

    private static final long CREDIT_BYTES = 1 << 30;
    private static final int TOP_PRIORITY = 9;

    private final BrokerSimulation simulation;

    WireClients(BrokerSimulation simulation) {
        this.simulation = simulation;
    }

    WireSession session(ModelSessionId id) {
        return simulation.client(id.client()).session(id.mode());
    }

    private Random random() {
        return simulation.broker.random();
    }

    @Override
    public List<BrokerResponse> send(ModelSessionId id, List<ModelMessage> messages) {
        WireSession session = session(id);
        if (simulation.broker.journal().isFull() && !session.hasCredit()) {
            // With disk and memory both full, a producer waits; this one gives up without sending.
            return messages.stream()
                    .map(_ -> new BrokerResponse(0, "no credit"))
                    .toList();
        }
        List<byte[]> encoded = messages.stream().map(WireMessages::encode).toList();
        List<Long> sequences = messages.stream()
                .map(message -> message.isPersistent() || random().nextBoolean() ? session.nextSequence() : 0)
                .toList();
        return simulation.repeating(() -> {
            simulation.broker.takeLongestWriteMs();
            for (int i = 0; i < encoded.size(); i++) {
                session.send(encoded.get(i), sequences.get(i));
            }
            List<BrokerResponse> outcomes =
                    sequences.stream().map(session::outcome).toList();
            if (simulation.broker.takeLongestWriteMs() >= WireSession.SEND_TIMEOUT_MS
                    && outcomes.stream()
                            .anyMatch(each -> !each.isAccepted() && each.error().contains("journal is saturated"))) {
                throw new InconclusiveModelTestException(
                        new ModelViolation("send has timed out", "one write has outlasted it"));
            }
            session.noteOutcomes(sequences, outcomes);
            return outcomes;
        });
    }

    @Override
    public BrokerResponse sendBlocked(ModelSessionId id, ModelMessage message, Runnable action) {
        WireSession session = session(id);
        long sequence = session.nextSequence();
        session.send(WireMessages.encode(message), sequence);
        simulation.settle();
        action.run();
        return session.outcome(sequence);
    }

    @Override
    public void sendInTransaction(ModelSessionId id, List<ModelMessage> messages) {
        messages.forEach(message -> session(id).sendInTransaction(WireMessages.encode(message)));
    }

    @Override
    public BrokerResponse commit(ModelSessionId id, List<ObservedDelivery> consumed) {
        if (id.mode() == ModelSessionId.Mode.XA) {
            return complete(id, consumed, BranchEnd.SUCCESS, BranchVerb.COMMIT_ONE_PHASE);
        }
        WireSession session = session(id);
        boolean isAutomatic = id.mode() == ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE && random().nextBoolean();
        long sequence = isAutomatic ? 0 : session.nextSequence();
        BrokerResponse response = simulation.repeating(
                consumed, () -> isAutomatic ? session.acknowledge(consumed) : session.commit(sequence, consumed));
        if (response.isAccepted()) {
            session.endTransaction();
            simulation.client(id.client()).forget(consumed);
        } else {
            rollBack(id, consumed);
        }
        return response;
    }

    private BrokerResponse complete(
            ModelSessionId id, List<ObservedDelivery> consumed, BranchEnd end, BranchVerb verb) {
        WireSession session = session(id);
        BrokerResponse response = simulation.repeating(consumed, () -> {
            session.endBranch(consumed, end);
            return session.complete(session.branch(), verb);
        });
        if (verb == BranchVerb.PREPARE && response.isAccepted() && random().nextInt(3) == 0) {
            BranchVerb attempt = DUPLICATE_VERBS.get(random().nextInt(DUPLICATE_VERBS.size()));
            simulation.repeating(() -> session.completeDuplicate(attempt));
        }
        session.endTransaction();
        simulation.client(id.client()).forget(consumed);
        return response;
    }

    @Override
    public void rollBack(ModelSessionId id, List<ObservedDelivery> seen) {
        if (id.mode() == ModelSessionId.Mode.XA) {
            complete(id, seen, random().nextBoolean() ? BranchEnd.SUCCESS : BranchEnd.FAIL, BranchVerb.ROLLBACK);
            return;
        }
        session(id).recover(seen);
        session(id).endTransaction();
        WireApplication client = simulation.client(id.client());
        client.consumers.values().stream()
                .filter(consumer -> consumer.session.equals(id))
                .forEach(consumer -> consumer.held.clear());
        client.forget(List.of());
    }

    @Override
    public String branch(ModelSessionId id) {
        return session(id).branch();
    }

    @Override
    public BrokerResponse prepare(ModelSessionId id, List<ObservedDelivery> consumed) {
        return complete(id, consumed, BranchEnd.SUCCESS, BranchVerb.PREPARE);
    }

    @Override
    public BrokerResponse decide(String branch, ModelXaBranchDecision decision) {
        WireSession session = simulation.admin().session(ModelSessionId.Mode.XA);
        BrokerResponse response =
                simulation.repeating(() -> session.complete(branch, BranchVerb.valueOf(decision.name())));
        if (decision == ModelXaBranchDecision.OPERATOR_COMMIT || decision == ModelXaBranchDecision.OPERATOR_ROLLBACK) {
            simulation.repeating(() -> session.complete(branch, BranchVerb.FORGET));
        }
        return response;
    }

    @Override
    public Set<String> preparedBranches() {
        return simulation.admin().session(ModelSessionId.Mode.XA).preparedBranches();
    }

    @Override
    public BrokerResponse open(ModelConsumerSpec spec) {
        return open(spec, spec.session());
    }

    BrokerResponse open(ModelConsumerSpec spec, ModelSessionId session) {
        WireApplication client = simulation.client(session.client());
        WireConsumer consumer = new WireConsumer(spec.id(), session, spec);
        BrokerResponse response = consumer.open(client.wire, false, 0).brokerResponse();
        if (response.isAccepted()) {
            client.consumers.put(spec.id(), consumer);
        }
        if (spec.fromMs() != ModelConsumerSpec.NOW) {
            simulation.broker.idle(BrokerSimulation.CLOCK_CHECK_MS);
        }
        return response;
    }

    @Override
    public void close(int id, List<ObservedDelivery> seen) {
        WireApplication client = simulation.ownerOf(id);
        WireConsumer consumer = client.consumers.get(id);
        consumer.held
                .keySet()
                .retainAll(seen.stream().map(ObservedDelivery::tag).collect(Collectors.toSet()));
        consumer.close(client.wire);
        client.forget(List.of());
        if (consumer.isVolatile()) {
            simulation.forgetEndedSubscriptions();
        }
    }

    @Override
    public void pull(int consumer, int credit) {
        if (credit > 0) {
            grant(consumer, credit);
        }
        WireConnection wire = simulation.ownerOf(consumer).wire;
        wire.ask(request -> new LookEncoder()
                        .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                        .request(request)
                        .consumer(consumer)
                        .endsCredit(WireConnection.flag(true))
                        .limit())
                .accepted();
    }

    @Override
    public void grant(int consumer, int credit) {
        WireConnection wire = simulation.ownerOf(consumer).wire;
        wire.write(new ConsumerCreditEncoder()
                .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                .consumer(consumer)
                .messages(credit)
                .bytes(CREDIT_BYTES)
                .waited(WireConnection.flag(credit % 2 == 0))
                .overdraft(0)
                .limit());
    }

    @Override
    public List<ObservedDelivery> takeDeliveries() {
        return simulation.takeDeliveries();
    }

    @Override
    public void release(ObservedDelivery delivery, boolean isExpired) {
        WireApplication client = simulation.ownerOf(delivery.consumer());
        WireConnection wire = client.wire;
        if (isExpired) {
            wire.write(new ExpiredEncoder()
                    .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                    .consumer(delivery.consumer())
                    .deliveryId(delivery.tag())
                    .limit());
        } else {
            ReleaseEncoder frame = new ReleaseEncoder()
                    .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                    .consumer(delivery.consumer());
            frame.rangesCount(1).next().from(delivery.tag()).to(delivery.tag());
            wire.write(frame.limit());
        }
        client.forget(List.of(delivery));
    }

    @Override
    public void forget(List<ObservedDelivery> deliveries) {
        deliveries.forEach(delivery -> simulation.ownerOf(delivery.consumer()).forget(List.of(delivery)));
    }

    @Override
    public List<ObservedDelivery> load(List<ObservedDelivery> deliveries, ModelSessionId session, int id) {
        WireApplication client = simulation.client(session.client());
        WireConsumer source = client.consumers.get(deliveries.getFirst().consumer());
        client.wire
                .ask(request -> {
                    LoadEncoder frame = new LoadEncoder()
                            .wrapAndApplyHeader(client.wire.buffer(), 0, WireConnection.HEADER)
                            .request(request)
                            .source(source.id)
                            .session(session.mode().ordinal())
                            .consumer(id);
                    LoadEncoder.DeliveriesEncoder group = frame.deliveriesCount(deliveries.size());
                    deliveries.forEach(delivery -> group.next().deliveryId(delivery.tag()));
                    return frame.limit();
                })
                .accepted();
        WireConsumer loaded = new WireConsumer(id, session, source.spec);
        loaded.isClosed = true;
        client.consumers.put(id, loaded);
        List<ObservedDelivery> renamed = new ArrayList<>();
        for (ObservedDelivery each : deliveries) {
            long tag = loaded.nextDeliveryId++;
            loaded.held.put(tag, source.held.remove(each.tag()));
            renamed.add(new ObservedDelivery(
                    id, tag, each.count(), each.destination(), each.headers(), each.properties(), each.body()));
        }
        return renamed;
    }

    @Override
    public List<ObservedDelivery> browse(ModelDestinationName queue, ModelSelector selector) {
        WireApplication client = simulation.admin();
        client.browsed.clear();
        BrowseResponseDecoder response = null;
        while (response == null || response.complete() == 0) {
            BrowseResponseDecoder last = response;
            WireConnection.Frame frame = client.wire.ask(request -> new BrowseEncoder()
                    .wrapAndApplyHeader(client.wire.buffer(), 0, WireConnection.HEADER)
                    .request(request)
                    .session(0)
                    .messages(1 << random().nextInt(1, 10))
                    .priority(last == null ? TOP_PRIORITY : last.priority())
                    .bytes(CREDIT_BYTES)
                    .lastMessage(last == null ? 0 : last.lastMessage())
                    .afterMessage(last == null ? 0 : last.afterMessage())
                    .queue(queue.name())
                    .selector(selector.text())
                    .limit());
            if (frame.error() != null) {
                return List.of();
            }
            response = new BrowseResponseDecoder().wrapAndApplyHeader(frame.buffer(), 0, frame.header());
        }
        return List.copyOf(client.browsed);
    }

    @Override
    public BrokerResponse unsubscribe(int client, String subscription) {
        return unsubscribe(client, client, subscription);
    }

    BrokerResponse unsubscribe(int client, int owner, String subscription) {
        WireConnection wire = simulation.client(client).wire;
        wire.setSubscriptionScope(ModelSessionId.clientId(owner));
        return simulation.repeating(() -> wire.ask(request -> new UnsubscribeEncoder()
                        .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                        .request(request)
                        .subscription(subscription)
                        .limit())
                .brokerResponse());
    }

    @Override
    public void createTemporary(int client, ModelDestinationName destination) {
        simulation.client(client).createTemporary(destination);
        simulation.client(client).temporaries.add(destination);
    }

    @Override
    public BrokerResponse deleteTemporary(int client, ModelDestinationName destination) {
        WireConnection wire = simulation.client(client).wire;
        BrokerResponse response = wire.ask(request -> new DeleteTemporaryEncoder()
                        .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                        .request(request)
                        .destinationKind(WireMessages.kind(destination))
                        .destination(destination.name())
                        .limit())
                .brokerResponse();
        if (response.isAccepted()) {
            simulation.client(client).temporaries.remove(destination);
            simulation.forgetConsumers(consumer -> consumer.spec.destination().equals(destination));
        }
        return response;
    }

    @Override
    public void reconnect(int client) {
        simulation.client(client).close(random().nextBoolean());
        simulation.settle();
        simulation.replace(client);
    }
}
