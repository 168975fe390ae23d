package io.epona.testing.model;

import io.epona.testing.driver.ConsumerSpec;
import io.epona.testing.driver.Delivery;
import io.epona.testing.driver.SessionId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The consumers of all clients, and the subscriptions that they create. */
public final class Consumers {
    private final Topology topology;
    private final Lifecycle lifecycle;
    private final Map<Integer, Receiver> byId = new LinkedHashMap<>();

    Consumers(Topology topology, Lifecycle lifecycle) {
        this.topology = topology;
        this.lifecycle = lifecycle;
    }

    /** The open ones, and the closed ones that hold messages. */
    public List<Receiver> all() {
        byId.values().removeIf(consumer -> consumer.isClosed && consumer.held.isEmpty());
        return List.copyOf(byId.values());
    }

    public List<Receiver> of(SessionId session) {
        return all().stream().filter(each -> each.session().equals(session)).toList();
    }

    public List<Receiver> ofClient(int client) {
        return all().stream().filter(each -> each.session().client() == client).toList();
    }

    /** Null if it is closed and holds nothing. */
    public Receiver get(int id) {
        return byId.get(id);
    }

    /** The source that the consumer would join; null if it would create a subscription or be rejected. */
    public Source existingSource(ConsumerSpec spec) {
        if (!spec.destination().isTopic()) {
            Destination queue = topology.find(spec.destination());
            return queue == null ? null : queue.queue;
        }
        Source named = named(spec);
        return named != null && hasTerms(named, spec) ? named : null;
    }

    private Source named(ConsumerSpec spec) {
        if (spec.kind().isDurable()) {
            return topology.durableSubscription(spec.session().client(), spec.subscription());
        }
        String key = Source.keyOf(spec.session().client(), spec.subscription());
        return topology.subscriptions.stream()
                .filter(each -> spec.kind().isShared()
                        && each.terms.kind() == spec.kind()
                        && each.key().equals(key))
                .findAny()
                .orElse(null);
    }

    private static boolean hasTerms(Source subscription, ConsumerSpec spec) {
        return subscription.terms.kind() == spec.kind()
                && subscription.address.equals(spec.destination())
                && subscription.terms.selector() == spec.selector()
                && subscription.terms.isNoLocal() == spec.isNoLocal();
    }

    public boolean canOpen(ConsumerSpec spec) {
        Source named = spec.destination().isTopic() ? named(spec) : null;
        if (named == null) {
            return topology.isUsable(spec.destination());
        } else if (hasTerms(named, spec)) {
            return spec.kind().isShared() || named.consumers.isEmpty();
        }
        return named.terms.kind() == spec.kind() && named.isIdle() && topology.isUsable(spec.destination());
    }

    /** Whether the consumer would be rejected although its topic is missing, which the broker may create first. */
    public boolean createsTopicInVain(ConsumerSpec spec) {
        return !canOpen(spec) && topology.find(spec.destination()) == null && topology.isUsable(spec.destination());
    }

    /** A durable subscription with different settings is replaced. */
    Receiver open(ConsumerSpec spec, Sender sender) {
        topology.create(spec.destination());
        Source source = existingSource(spec);
        if (source == null) {
            if (named(spec) != null) {
                topology.remove(named(spec));
            }
            source = new Source(spec.destination(), spec, sender.connection());
            topology.add(source);
        }
        updateExclusivity(source);
        Receiver consumer = new Receiver(spec, source);
        source.consumers.add(consumer);
        byId.put(spec.id(), consumer);
        return consumer;
    }

    void updateExclusivity(Source source) {
        Source.Exclusivity wanted =
                "true".equals(topology.policy(source.address).text("exclusive"))
                        ? Source.Exclusivity.ON
                        : Source.Exclusivity.OFF;
        source.exclusivity = source.isIdle() || source.exclusivity == wanted ? wanted : Source.Exclusivity.UNSETTLED;
    }

    /** A subscription that is not durable ends with its last consumer. */
    public void close(Receiver consumer, List<Copy> seen) {
        if (consumer.isClosed) {
            return;
        }
        Source source = consumer.source;
        consumer.isClosed = true;
        consumer.credit = 0;
        source.consumers.remove(consumer);
        consumer.held().stream().filter(copy -> !seen.contains(copy)).forEach(this::giveBack);
        if (source.terms != null && !source.isDurable() && source.consumers.isEmpty()) {
            source.inDeliveryOrder().stream()
                    .filter(copy -> copy.holder != null)
                    .forEach(this::giveBack);
            topology.remove(source);
        }
    }

    /** Requeues a message that the application has not seen. */
    public void giveBack(Copy copy) {
        lifecycle.requeue(copy, Lifecycle.Return.UNSEEN);
    }

    /** Moves messages to a new, closed consumer of another session. */
    public void load(List<Copy> copies, List<Delivery> renamed, SessionId session) {
        Receiver from = copies.get(0).holder;
        ConsumerSpec spec = new ConsumerSpec(
                renamed.get(0).consumer(),
                session,
                from.spec.destination(),
                from.spec.selector(),
                from.spec.kind(),
                from.spec.subscription(),
                from.spec.isNoLocal(),
                0,
                ConsumerSpec.NOW);
        Receiver loaded = new Receiver(spec, from.source);
        loaded.isClosed = true;
        byId.put(spec.id(), loaded);
        for (int i = 0; i < copies.size(); i++) {
            Copy copy = copies.get(i);
            copy.release(Copy.State.DELIVERED);
            copy.holder = loaded;
            copy.delivery = renamed.get(i);
            loaded.held.add(copy);
        }
    }

    /**
     * Closes the consumer of a client whose state the broker has discarded. Only the first message was certainly seen.
     */
    void giveUp(Receiver consumer) {
        close(consumer, consumer.held());
        Lifecycle.Return reason = Lifecycle.Return.SEEN;
        for (Copy copy : consumer.held()) {
            lifecycle.requeue(copy, reason);
            reason = Lifecycle.Return.PERHAPS_SEEN;
        }
    }
}
