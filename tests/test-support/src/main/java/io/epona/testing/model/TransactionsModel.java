package io.epona.testing.model;

import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelMessageProperties;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ModelXaBranchDecision;
import io.epona.testing.driver.SeededTestMessageBody;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Local transactions and XA branches. */
public final class TransactionsModel {
    /** The queue in which the broker asks about checked transactions. */
    public static final ModelDestinationName INQUIRIES = ModelDestinationName.queue("CHECK.model");

    /** With checked transactions, the broker asks about this client's branches as soon as they are prepared. */
    public static final int CHECKED_CLIENT = 3;

    private static final Map<String, String> INQUIRY_PROPERTIES = Map.of(
            "maxDeliveries", "0",
            "redeliveryDelayMs", "5000",
            "redeliveryBackoff", "2",
            "maxRedeliveryDelayMs", "3600000");

    private final DestinationTopologyModel topology;
    private final MessageLifecycleModel lifecycle;
    private final Map<ModelSessionId, List<Send>> open = new LinkedHashMap<>();
    private final Map<String, Branch> prepared = new LinkedHashMap<>();
    private final Set<String> uncommittable = new HashSet<>();
    private final Set<ModelDestinationName> deletedWhilePrepared = new HashSet<>();
    private final List<String> unasked = new ArrayList<>();

    /** @param copies the message as each destination stores it, by the routes at the time of the send */
    private record Send(ModelMessage message, List<Copy> copies) {}

    /** @param target the incarnation that it was sent to; null if there was none */
    private record Copy(ModelMessage message, ModelDestination target) {}

    private record Branch(
            ModelConnectionId sender, List<Send> sends, List<ModelMessageCopy> consumed, boolean isChecked) {
        List<ModelMessage> sent() {
            return sends.stream()
                    .flatMap(send -> send.copies().stream())
                    .map(Copy::message)
                    .toList();
        }
    }

    TransactionsModel(DestinationTopologyModel topology, MessageLifecycleModel lifecycle) {
        this.topology = topology;
        this.lifecycle = lifecycle;
    }

    public void send(ModelSessionId session, ModelMessage message) {
        sends(session).add(route(message));
    }

    private Send route(ModelMessage message) {
        topology.use(message.destination());
        return new Send(
                message,
                topology.routes().copiesOf(message).stream()
                        .map(copy -> new Copy(copy, topology.find(copy.destination())))
                        .toList());
    }

    private Stream<Copy> copies(ModelSessionId session) {
        return sends(session).stream().flatMap(send -> send.copies().stream());
    }

    private List<Send> sends(ModelSessionId session) {
        return open.computeIfAbsent(session, key -> new ArrayList<>());
    }

    /** The messages that the session's transaction has sent. */
    public List<ModelMessage> pending(ModelSessionId session) {
        return copies(session).map(Copy::message).toList();
    }

    /** A client that resumes sends its open transactions again, to the destinations that exist now. */
    void resend(int client) {
        open.forEach((session, sends) ->
                sends.replaceAll(send -> session.client() == client ? route(send.message()) : send));
    }

    /**
     * Whether the routes have changed so that the session's transaction would reach other destinations if it were sent
     * again.
     */
    public boolean isRoutedDifferentlyNow(ModelSessionId session) {
        return !sends(session).stream()
                .allMatch(send -> topology.routes()
                        .leadsTo(
                                send.message(),
                                send.copies().stream().map(Copy::message).toList()));
    }

    void abandon(int client) {
        open.keySet().removeIf(session -> session.client() == client);
    }

    /** Whether a destination that it has sent to is missing, or was deleted since, and is not temporary. */
    public boolean isDoomed(ModelSessionId session) {
        return copies(session)
                .filter(send -> !send.message().destination().isTemporary())
                .anyMatch(send ->
                        send.target() == null || topology.find(send.target().modelDestinationName) != send.target());
    }

    /** Whether an open transaction has sent to a destination that is missing and is not created on first use. */
    public boolean awaitsDestination() {
        return open.values().stream()
                .flatMap(List::stream)
                .map(send -> send.message().destination())
                .anyMatch(destination -> !destination.isTemporary() && !topology.isUsable(destination));
    }

    /** Whether the message is for a temporary destination that is gone. The broker may drop it before the commit. */
    public boolean isLateReply(ModelMessage message) {
        return message.destination().isTemporary() && topology.find(message.destination()) == null;
    }

    /** Whether a destination that it has sent to is paused or full. */
    public boolean isBlocked(ModelSessionId session, List<ModelMessageCopy> consumed) {
        Set<ModelQueue> sources = consumed.stream().map(copy -> copy.source).collect(Collectors.toSet());
        return pending(session).stream()
                .map(ModelMessage::destination)
                .distinct()
                .anyMatch(destination -> topology.isClosed(destination, sources));
    }

    /**
     * An XA branch ends and completes in one step of the model, but with two requests. If the first ends an isolation,
     * dispatch resumes while the branch still holds its groups, so other messages pass them.
     */
    private static void noteBranchEnd(List<ModelMessageCopy> consumed) {
        for (ModelMessageCopy copy : consumed) {
            String group = copy.message().properties().group();
            boolean isInBranch = copy.holder != null && copy.holder.session().mode() == ModelSessionId.Mode.XA;
            if (group != null && isInBranch && copy.source.mayIsolate()) {
                copy.source.groupsHeldAfterIsolation.add(group);
            }
        }
    }

    void commit(ModelSessionId session, List<ModelMessageCopy> consumed, ModelConnectionId sender) {
        noteBranchEnd(consumed);
        consumed.forEach(ModelMessageCopy::noteSettled);
        apply(new Branch(sender, sends(session), consumed, false));
        sends(session).clear();
    }

    private void apply(Branch branch) {
        for (Send send : branch.sends()) {
            List<ModelMessage> copies = send.copies().stream()
                    .map(Copy::message)
                    .filter(copy -> topology.isUsable(copy.destination()))
                    .toList();
            topology.publishSent(send.message(), copies, branch.sender());
        }
        for (ModelMessageCopy copy : branch.consumed()) {
            String group = copy.message().properties().group();
            if (group != null) {
                copy.source.acknowledgedGroups.add(group);
            }
            copy.remove();
        }
    }

    /** Drops what the transaction has sent, and requeues what the application has seen. */
    public void rollBack(ModelSessionId session, List<ModelMessageCopy> seen) {
        sends(session).clear();
        noteBranchEnd(seen);
        seen.forEach(lifecycle::fail);
    }

    /** Whether the model knows when these messages are redelivered after {@link #onBlocked}. */
    public boolean canPredictBackoff(List<ModelMessageCopy> consumed) {
        return consumed.stream().allMatch(lifecycle::canPredictBackoff);
    }

    /** Requeues what a transaction has consumed whose commit was rejected under backpressure. */
    public void onBlocked(List<ModelMessageCopy> consumed) {
        noteBranchEnd(consumed);
        consumed.forEach(ModelMessageCopy::noteSettled);
        consumed.forEach(copy -> lifecycle.requeue(copy, MessageLifecycleModel.Return.BLOCKED));
    }

    void prepare(
            String id,
            ModelSessionId session,
            List<ModelMessageCopy> consumed,
            ModelConnectionId sender,
            boolean isChecked) {
        prepared.put(id, new Branch(sender, List.copyOf(sends(session)), consumed, isChecked));
        sends(session).clear();
        consumed.forEach(ModelMessageCopy::noteSettled);
        consumed.forEach(copy -> copy.release(ModelMessageCopy.State.LOCKED));
        if (isChecked) {
            unasked.add(id);
        }
    }

    /** Sends the next inquiry about a checked transaction; whether there was one. */
    boolean ask() {
        if (unasked.isEmpty()) {
            return false;
        } else if (topology.find(INQUIRIES) == null) {
            topology.setProperties(INQUIRIES, INQUIRY_PROPERTIES);
        }
        if (topology.isClosed(INQUIRIES)) {
            return false;
        }
        String id = unasked.remove(0);
        ModelMessage inquiry = new ModelMessage(
                id,
                INQUIRIES,
                true,
                ModelMessage.DEFAULT_PRIORITY,
                0,
                0,
                ModelMessageProperties.NONE,
                new SeededTestMessageBody(0, 0));
        topology.unordered.addAll(topology.publish(ModelMessageArrival.of(inquiry), null));
        return true;
    }

    public List<String> prepared() {
        return List.copyOf(prepared.keySet());
    }

    /** The decisions whose result the manual fixes. */
    public List<ModelXaBranchDecision> decisionsFor(String id) {
        if (uncommittable.contains(id)) {
            return List.of(ModelXaBranchDecision.ROLLBACK, ModelXaBranchDecision.OPERATOR_ROLLBACK);
        }
        return Stream.of(ModelXaBranchDecision.values())
                .filter(decision -> decision != ModelXaBranchDecision.DEAD_LETTER || canDeadLetter(prepared.get(id)))
                .toList();
    }

    private boolean canDeadLetter(Branch branch) {
        return branch.isChecked()
                && branch.consumed().isEmpty()
                && branch.sent().stream().noneMatch(this::isLateReply)
                && branch.sent().stream().allMatch(message -> deadLetterQueueOf(message) != null);
    }

    private ModelDestinationName deadLetterQueueOf(ModelMessage message) {
        return topology.policy(message.destination()).queueOf("deadLetterQueue");
    }

    public boolean hasConsumed(String id) {
        return !prepared.get(id).consumed().isEmpty();
    }

    /** The messages that the branch has sent. */
    public List<ModelMessage> sent(String id) {
        return prepared.get(id).sent();
    }

    public void decide(String id, ModelXaBranchDecision decision) {
        Branch branch = prepared.remove(id);
        unasked.remove(id);
        switch (decision) {
            case COMMIT, OPERATOR_COMMIT -> apply(branch);
            case DEAD_LETTER -> branch.sent().forEach(this::deadLetter);
            default -> branch.consumed().forEach(lifecycle::fail);
        }
    }

    private void deadLetter(ModelMessage message) {
        ModelMessage moved = message.movedTo(deadLetterQueueOf(message), 0);
        topology.publish(new ModelMessageArrival(moved, "undecided", false, message.deliveryTimeMs()), null);
    }

    /** Whether a prepared branch has sent to a destination of this name that was deleted since. */
    public boolean isPreparedForFormer(ModelDestinationName destination) {
        return isPreparedFor(destination) && deletedWhilePrepared.contains(destination);
    }

    void onDeleted(ModelDestinationName destination) {
        if (isPreparedFor(destination)) {
            deletedWhilePrepared.add(destination);
        }
    }

    /** Whether a prepared branch will send to the destination. */
    public boolean isPreparedFor(ModelDestinationName destination) {
        return prepared.values().stream()
                .flatMap(branch -> branch.sent().stream())
                .anyMatch(message -> message.destination().equals(destination));
    }

    /** Whether a prepared branch, or an open transaction that can still commit, has sent to the destination. */
    boolean willSendTo(ModelDestinationName destination) {
        // A branch does not depend on a namesake of its deleted destination: the commit creates one if need be.
        return isPreparedFor(destination) && !isPreparedForFormer(destination)
                || List.copyOf(open.keySet()).stream()
                        .filter(session -> !isDoomed(session))
                        .flatMap(this::copies)
                        .anyMatch(copy -> copy.message().destination().equals(destination));
    }

    /** Whether any transaction has a send for the destination, even one that is diverted or cannot commit. */
    boolean involves(ModelDestinationName destination) {
        return Stream.concat(open.values().stream(), prepared.values().stream().map(Branch::sends))
                .flatMap(List::stream)
                .flatMap(send -> Stream.concat(
                        Stream.of(send.message()), send.copies().stream().map(Copy::message)))
                .anyMatch(message -> message.destination().equals(destination));
    }

    /** Whether a prepared branch will send to a topic that the subscription covers. */
    public boolean isPreparedFor(ModelQueue subscription) {
        return prepared.values().stream()
                .flatMap(branch -> branch.sent().stream())
                .anyMatch(message -> subscription.covers(message.destination()));
    }

    /** A prepared branch may or may not keep its volatile messages over a restart. */
    void onRestart() {
        prepared.forEach((id, branch) -> {
            if (branch.sent().stream().anyMatch(ModelMessage::isVolatile)) {
                uncommittable.add(id);
            }
        });
    }
}
