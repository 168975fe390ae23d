package io.epona.testing.model;

import io.epona.testing.driver.DeliveryFailure;
import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ObservedDelivery;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** The consumers of all clients, and the subscriptions that they create. */
public final class ConsumersModel {
    private final Map<ModelSessionId, AtomicInteger> settlements = new HashMap<>();
    private final DestinationTopologyModel topology;
    private final MessageLifecycleModel lifecycle;
    private final Map<Integer, ModelConsumer> byId = new LinkedHashMap<>();

    ConsumersModel(DestinationTopologyModel topology, MessageLifecycleModel lifecycle) {
        this.topology = topology;
        this.lifecycle = lifecycle;
    }

    /** The open ones, and the closed ones that hold messages. */
    public List<ModelConsumer> all() {
        byId.values().removeIf(consumer -> consumer.isClosed && consumer.held.isEmpty());
        return List.copyOf(byId.values());
    }

    public List<ModelConsumer> of(ModelSessionId session) {
        return all().stream().filter(each -> each.session().equals(session)).toList();
    }

    public List<ModelConsumer> ofClient(int client) {
        return all().stream().filter(each -> each.session().client() == client).toList();
    }

    /** Null if it is closed and holds nothing. */
    public ModelConsumer get(int id) {
        return byId.get(id);
    }

    /** The source that the consumer would join; null if it would create a subscription or be rejected. */
    public ModelQueue existingSource(ModelConsumerSpec spec) {
        if (!spec.destination().isTopic()) {
            ModelDestination queue = topology.find(spec.destination());
            return queue == null ? null : queue.queue;
        }
        ModelQueue named = named(spec);
        return named != null && hasTerms(named, spec) ? named : null;
    }

    private ModelQueue named(ModelConsumerSpec spec) {
        if (spec.kind().isDurable()) {
            return topology.durableSubscription(spec.session().client(), spec.subscription());
        }
        String key = ModelQueue.keyOf(spec.session().client(), spec.subscription());
        return topology.subscriptions.stream()
                .filter(each -> spec.kind().isShared()
                        && each.spec.kind() == spec.kind()
                        && each.key().equals(key))
                .findAny()
                .orElse(null);
    }

    private static boolean hasTerms(ModelQueue subscription, ModelConsumerSpec spec) {
        return subscription.spec.kind() == spec.kind()
                && subscription.modelDestinationName.equals(spec.destination())
                && subscription.spec.selector() == spec.selector()
                && subscription.spec.isNoLocal() == spec.isNoLocal();
    }

    public boolean canOpen(ModelConsumerSpec spec) {
        ModelQueue named = spec.destination().isTopic() ? named(spec) : null;
        if (named == null) {
            return topology.isUsable(spec.destination());
        } else if (hasTerms(named, spec)) {
            return spec.kind().isShared() || named.consumers.isEmpty();
        }
        return named.spec.kind() == spec.kind() && named.isIdle() && topology.isUsable(spec.destination());
    }

    /** Whether the consumer would be rejected although its topic is missing, which the broker may create first. */
    public boolean createsTopicInVain(ModelConsumerSpec spec) {
        return !canOpen(spec) && topology.find(spec.destination()) == null && topology.isUsable(spec.destination());
    }

    /** A durable subscription with different settings is replaced. */
    ModelConsumer open(ModelConsumerSpec spec, ModelSessionId session, ModelConnectionId sender) {
        topology.create(spec.destination());
        ModelQueue source = existingSource(spec);
        if (source == null) {
            if (named(spec) != null) {
                topology.remove(named(spec));
            }
            source = new ModelQueue(spec.destination(), spec, sender.connection());
            topology.add(source);
        }
        topology.applyDispatchSettings(source);
        ModelConsumer consumer = newConsumer(spec.in(session), source);
        source.consumers.add(consumer);
        source.hasHadConsumer = true;
        byId.put(spec.id(), consumer);
        return consumer;
    }

    /** A subscription that is not durable ends with its last consumer. */
    public void close(ModelConsumer consumer, List<ModelMessageCopy> seen) {
        if (consumer.isClosed) {
            return;
        }
        ModelQueue source = consumer.source;
        consumer.isClosed = true;
        consumer.credit = 0;
        source.consumers.remove(consumer);
        consumer.held().stream().filter(copy -> !seen.contains(copy)).forEach(this::requeue);
        if (source.spec != null && !source.isDurable() && source.consumers.isEmpty()) {
            source.inDeliveryOrder().stream()
                    .filter(copy -> copy.holder != null)
                    .forEach(this::requeue);
            topology.remove(source);
        }
    }

    /** Requeues a message that the application has not seen. */
    public void requeue(ModelMessageCopy copy) {
        lifecycle.requeue(copy, MessageLifecycleModel.Return.UNSEEN);
    }

    /** Requeues or dead-letters the messages that a gateway's client returns. */
    public void fail(List<ModelMessageCopy> copies, DeliveryFailure failure) {
        switch (failure) {
            case REJECTED -> copies.forEach(lifecycle::reject);
            case LOST -> requeueLost(copies, true);
            default -> copies.forEach(lifecycle::fail);
        }
    }

    /** Moves messages to a new, closed consumer of another session. */
    public void load(List<ModelMessageCopy> copies, List<ObservedDelivery> renamed, ModelSessionId session) {
        ModelConsumer from = copies.get(0).holder;
        ModelConsumerSpec spec = new ModelConsumerSpec(
                renamed.get(0).consumer(),
                session,
                from.spec.destination(),
                from.spec.selector(),
                from.spec.kind(),
                from.spec.subscription(),
                from.spec.isNoLocal(),
                0,
                ModelConsumerSpec.NOW);
        ModelConsumer loaded = newConsumer(spec, from.source);
        loaded.isClosed = true;
        byId.put(spec.id(), loaded);
        for (int i = 0; i < copies.size(); i++) {
            ModelMessageCopy copy = copies.get(i);
            copy.noteSettled();
            copy.release(ModelMessageCopy.State.DELIVERED);
            copy.holder = loaded;
            copy.delivery = renamed.get(i);
            loaded.held.add(copy);
        }
    }

    /** Closes the consumer of a client whose state the broker has discarded. */
    void giveUp(ModelConsumer consumer, boolean isGateway) {
        close(consumer, consumer.held());
        requeueLost(consumer.held(), isGateway);
    }

    private void requeueLost(List<ModelMessageCopy> copies, boolean isGateway) {
        for (ModelMessageCopy copy : copies) {
            MessageLifecycleModel.Return reason =
                    copy == copies.get(0) ? returnOfOldest(copy, isGateway) : MessageLifecycleModel.Return.PREFETCHED;
            copy.crashCount += reason == MessageLifecycleModel.Return.SEEN ? 1 : 0;
            lifecycle.requeue(copy, reason);
        }
    }

    /** Whether one client consumes two messages that need isolation. The broker chooses which of them it delays. */
    boolean mayAwaitIsolation() {
        Map<Integer, ModelMessageCopy> byClient = new HashMap<>();
        return all().stream()
                .anyMatch(consumer -> consumer.source.copies.stream()
                        .filter(ModelMessageCopy::mayNeedIsolation)
                        .anyMatch(copy ->
                                byClient.computeIfAbsent(consumer.session().client(), client -> copy) != copy));
    }

    /** How the oldest of the deliveries that a consumer abandons returns. */
    private static MessageLifecycleModel.Return returnOfOldest(ModelMessageCopy oldest, boolean isGateway) {
        if (!isGateway || oldest.holder.highestSettledTag > oldest.delivery.tag()) {
            return MessageLifecycleModel.Return.SEEN;
        }
        return switch (oldest.holder.settledCount()) {
            case 0 -> MessageLifecycleModel.Return.SEEN;
            case 1 -> MessageLifecycleModel.Return.PREFETCHED;
            default -> MessageLifecycleModel.Return.SUSPECTED;
        };
    }

    private ModelConsumer newConsumer(ModelConsumerSpec spec, ModelQueue source) {
        return new ModelConsumer(spec, source, settlements.computeIfAbsent(spec.session(), id -> new AtomicInteger()));
    }
}
