package io.epona.testing.model;

import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelSessionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A queue or subscription in the model, from which consumers receive. */
public final class ModelQueue {
    final ModelDestinationName modelDestinationName;
    /** The consumer that created the subscription; null for a queue. */
    final ModelConsumerSpec spec;
    /** The connection of that consumer, for {@code noLocal}. */
    final long connection;

    final Set<ModelMessageCopy> copies = new LinkedHashSet<>();
    /** The open ones. */
    final List<ModelConsumer> consumers = new ArrayList<>();

    /**
     * The copies that held their group back until their redelivery delay ended in this step. They may have expired,
     * too.
     */
    final Set<ModelMessageCopy> released = new LinkedHashSet<>();
    /** The groups that an XA branch held in this step while it ended an isolation. */
    final Set<String> groupsHeldAfterIsolation = new LinkedHashSet<>();

    /** The groups of which a message was acknowledged in this step. They move only once that is durable. */
    final Set<String> acknowledgedGroups = new LinkedHashSet<>();

    /** The step in which a pause of its receivers last ended. */
    long resumedStep = -1;

    boolean hasHadConsumer;
    /** The step of the last restart that may have marked its messages as redelivered. */
    long flaggedStep = -1;

    Exclusivity exclusivity = Exclusivity.OFF;
    /** The consumer that an exclusive source has chosen; null if that is open. */
    ModelConsumer owner;

    boolean hasStickyGroups;
    /** The consumer that last received a message of each group. */
    final Map<String, ModelConsumer> groupOwners = new HashMap<>();
    /** The groups that are known to stay with that consumer while it is open. */
    final Set<String> pinnedGroups = new LinkedHashSet<>();

    /** A change leaves it open which consumer is chosen, so it is unsettled until all consumers have gone. */
    enum Exclusivity {
        OFF,
        ON,
        UNSETTLED
    }

    ModelQueue(ModelDestinationName modelDestinationName, ModelConsumerSpec spec, long connection) {
        this.modelDestinationName = modelDestinationName;
        this.spec = spec;
        this.connection = connection;
    }

    /** Whether a message that may have crashed its consumers is being delivered in isolation. */
    boolean mayIsolate() {
        return copies.stream().anyMatch(copy -> copy.holder != null && copy.mayNeedIsolation());
    }

    /** The queue, or the topic or pattern that is subscribed to. */
    public ModelDestinationName modelDestinationName() {
        return modelDestinationName;
    }

    /** How the subscription was opened first; null for a queue. */
    public ModelConsumerSpec spec() {
        return spec;
    }

    public int size() {
        return copies.size();
    }

    /** Whether it has neither consumers nor messages in flight. */
    public boolean isIdle() {
        return consumers.isEmpty() && copies.stream().noneMatch(ModelMessageCopy::isInFlight);
    }

    public boolean isDurable() {
        return !modelDestinationName.isTemporary()
                && (spec == null || spec.kind().isDurable());
    }

    /** Client id and name of a subscription, with a slash between them. */
    public String key() {
        return keyOf(spec.session().client(), spec.subscription());
    }

    static String keyOf(int client, String subscription) {
        return ModelSessionId.clientId(client) + "/" + subscription;
    }

    /** Whether it gets what is sent to a destination. The test's patterns have their wildcard at the end. */
    boolean covers(ModelDestinationName destination) {
        if (!modelDestinationName.isPattern()
                || !destination.isTopic()
                || destination.isTemporary()
                || destination.isPattern()) {
            return modelDestinationName.equals(destination);
        }
        String prefix = modelDestinationName
                .name()
                .substring(0, modelDestinationName.name().length() - 1);
        return destination.name().startsWith(prefix)
                && (modelDestinationName.name().endsWith("#")
                        || destination.name().indexOf('.', prefix.length()) < 0);
    }

    /** @param sender null for the broker */
    boolean admits(ModelMessage message, ModelConnectionId sender) {
        if (spec == null) {
            return true;
        }
        boolean isLocal = sender != null
                && (spec.kind().isDurable()
                        ? sender.client() == spec.session().client()
                        : sender.connection() == connection);
        return spec.selector().selects(message) && !(spec.isNoLocal() && isLocal);
    }

    List<ModelMessageCopy> inDeliveryOrder() {
        return copies.stream().sorted(ModelMessageCopy.DELIVERY_ORDER).toList();
    }

    void clear() {
        List.copyOf(copies).forEach(ModelMessageCopy::remove);
    }

    @Override
    public String toString() {
        return modelDestinationName + (spec == null ? "" : " " + spec.kind() + " " + key());
    }
}
