package io.epona.stomp;

import io.epona.gateway.FrameGate;
import io.epona.gateway.core.Completion;
import io.epona.gateway.core.CoreConnection;
import io.epona.gateway.core.CoreConsumer;
import io.epona.gateway.core.Settlement;
import io.epona.protocol.ErrorCode;
import io.epona.stomp.frame.Command;
import io.epona.stomp.frame.Frame;
import io.epona.stomp.frame.StompException;
import io.epona.stomp.message.StompDestination;
import io.epona.stomp.message.StompToEpona;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Performs the frames of a connected client. A handler either throws {@link StompException} before it returns, or
 * completes the frame's outcome.
 */
final class StompSession {
    static final int MAX_TRANSACTIONS = 100;

    private final CoreConnection core;
    private final FrameGate gate;
    private final Subscriptions subscriptions;
    private final Destinations destinations;
    private final String messageIdPrefix;
    private final String clientId;
    private final Map<String, StompTransaction> transactions = new HashMap<>();
    private final SendSequence sends;

    private long sentCount;

    StompSession(CoreConnection core, FrameGate gate, Subscriptions subscriptions, String id, String clientId) {
        this.core = core;
        this.gate = gate;
        this.subscriptions = subscriptions;
        this.destinations = new Destinations(core.destinations());
        this.sends = new SendSequence(core);
        this.messageIdPrefix = "ID:" + id + ":";
        this.clientId = clientId;
    }

    void onFrame(Frame frame, Completion outcome) {
        if (!sends.haveSucceeded() && mustFollowSends(frame)) {
            retryAfter(done -> sends.afterSuccess(() -> done.done(null)), frame, outcome);
            return;
        }
        switch (frame.command()) {
            case SEND -> onSend(frame, outcome);
            case SUBSCRIBE -> onSubscribe(frame, outcome);
            case UNSUBSCRIBE -> onUnsubscribe(frame, outcome);
            case ACK -> onSettle(frame, Settlement.ACKNOWLEDGE, outcome);
            case NACK -> onSettle(frame, isRequeued(frame) ? Settlement.REDELIVER : Settlement.DEAD_LETTER, outcome);
            case BEGIN -> onBegin(frame, outcome);
            case COMMIT, ABORT -> onEnd(frame, outcome);
            default -> throw new IllegalArgumentException("not a session's frame: command=" + frame.command());
        }
    }

    /**
     * Whether a frame has to wait until the earlier sends have succeeded. The frequent ones need not, since their
     * effects wait instead: for the sends, or for a commit.
     */
    private static boolean mustFollowSends(Frame frame) {
        return switch (frame.command()) {
            case SEND, ACK, BEGIN -> false;
            default -> true;
        };
    }

    /** Holds back all frames until the core has done something that this one needs, and then performs it again. */
    private void retryAfter(Consumer<Completion> request, Frame frame, Completion outcome) {
        gate.suspend();
        request.accept(error -> gate.resume(() -> {
            try {
                if (error == null) {
                    onFrame(frame, outcome);
                } else {
                    outcome.done(error);
                }
            } catch (StompException e) {
                outcome.done(e.error());
            }
        }));
    }

    private void onSend(Frame frame, Completion outcome) {
        StompTransaction transaction = transactionOf(frame);
        StompDestination target =
                StompDestination.parse(frame.required("destination"), frame.header("destination-type"));
        String replyHeader = frame.headers().getOrDefault("reply-to", "");
        StompDestination replyTo = replyHeader.isEmpty() ? null : StompDestination.parse(replyHeader, null);
        if (destinations.isMissing(target)) {
            retryAfter(done -> destinations.create(target, done), frame, outcome);
        } else if (replyTo != null && destinations.isMissing(replyTo)) {
            retryAfter(done -> destinations.create(replyTo, done), frame, outcome);
        } else {
            byte[] message = StompToEpona.convert(
                    frame,
                    destinations.addressOf(target),
                    replyTo == null ? null : destinations.addressOf(replyTo),
                    messageIdPrefix + ++sentCount,
                    core.nowMs());
            if (transaction == null) {
                sends.send(message, outcome);
            } else {
                transaction.send(message);
                outcome.done(null);
            }
        }
    }

    private void onSubscribe(Frame frame, Completion outcome) {
        StompDestination source =
                StompDestination.parse(frame.required("destination"), frame.header("subscription-type"));
        if (destinations.isMissing(source)) {
            retryAfter(done -> destinations.create(source, done), frame, outcome);
            return;
        }
        SubscribeRequest request = SubscribeRequest.of(frame, subscriptions.newId(frame));
        // A later SEND must find the subscription, and must not happen if that is rejected.
        gate.suspend();
        Completion onOpened = error -> gate.resume(() -> outcome.done(error));
        core.destinations().resolve(destinations.addressOf(source), (address, error) -> {
            try {
                if (error != null || gate.isShut()) {
                    onOpened.done(error);
                } else {
                    subscriptions.open(
                            request, SubscribeRequest.spec(frame, request.id(), address, clientId), onOpened);
                }
            } catch (StompException e) {
                onOpened.done(e.error());
            }
        });
    }

    private void onUnsubscribe(Frame frame, Completion outcome) {
        Subscription subscription = subscriptions.find(frame);
        String durableName = SubscribeRequest.nameToDelete(frame, subscription == null ? null : subscription.address());
        gate.suspend();
        Completion onDone = error -> gate.resume(() -> outcome.done(error));
        Completion onClosed = error -> {
            if (error == null && durableName != null && !gate.isShut()) {
                core.destinations().unsubscribe(clientId, durableName, onDone);
            } else {
                onDone.done(error);
            }
        };
        if (subscription == null) {
            onClosed.done(null);
        } else {
            subscriptions.close(subscription, onClosed);
        }
    }

    private static boolean isRequeued(Frame frame) {
        return frame.header("requeue") == null || frame.flag("requeue");
    }

    private void onSettle(Frame frame, Settlement settlement, Completion outcome) {
        StompTransaction transaction = transactionOf(frame);
        boolean hasReceipt = frame.header("receipt") != null;
        AckIds.Match match = subscriptions.findDelivery(frame);
        Subscription subscription = match == null ? null : match.subscription();
        if (subscription == null) {
            // A late ACK is common after UNSUBSCRIBE or a reconnect, and harmless unless the client relies on its
            // effect.
            if (hasReceipt || transaction != null) {
                throw new StompException(
                        ErrorCode.TAKEN_BY_OTHERS,
                        "message is not awaiting acknowledgement: id="
                                + StompException.excerpt(subscriptions.ackIds().idOf(frame)));
            }
        } else if (transaction == null) {
            CoreConsumer consumer = subscription.consumer();
            subscription.take(match, deliveryId -> sends.afterSuccess(() -> consumer.settle(deliveryId, settlement)));
        } else {
            subscription.take(match, deliveryId -> transaction.settle(subscription, deliveryId, settlement));
        }
        if (hasReceipt && transaction == null) {
            sends.afterSuccess(() -> core.consumers().whenSettled(() -> outcome.done(null)));
        } else {
            outcome.done(null);
        }
    }

    private void onBegin(Frame frame, Completion outcome) {
        String name = frame.requiredName("transaction");
        if (transactions.containsKey(name)) {
            throw StompException.violation(
                    "transaction has already begun: transaction=" + StompException.excerpt(name));
        } else if (transactions.size() == MAX_TRANSACTIONS) {
            throw new StompException(
                    ErrorCode.RESOURCES_EXHAUSTED, "too many open transactions: limit=" + MAX_TRANSACTIONS);
        }
        transactions.put(name, new StompTransaction(core));
        outcome.done(null);
    }

    private void onEnd(Frame frame, Completion outcome) {
        String name = frame.required("transaction");
        StompTransaction transaction = transactionOf(frame);
        transactions.remove(name);
        gate.suspend();
        Completion onEnded = error -> gate.resume(() -> outcome.done(error));
        if (frame.command() == Command.ABORT) {
            transaction.abort(onEnded);
        } else {
            transaction.commit(onEnded);
        }
    }

    /** Returns null if the frame names no transaction. */
    private StompTransaction transactionOf(Frame frame) {
        String name = frame.header("transaction");
        StompTransaction transaction = name == null ? null : transactions.get(name);
        if (name != null && transaction == null) {
            throw StompException.violation("no such transaction: transaction=" + StompException.excerpt(name));
        }
        return transaction;
    }

    void onDisconnect() {
        sends.afterSuccess(subscriptions::onEndedByClient);
    }

    void stopDeliveries() {
        subscriptions.stopDeliveries();
    }

    /** Stops the deliveries, and runs a task once no frame waits for a send. No frame may follow. */
    void finish(Runnable task) {
        stopDeliveries();
        sends.whenComplete(task);
    }

    void onWritable() {
        subscriptions.onWritable();
    }

    boolean awaitsAcknowledgements() {
        return !subscriptions.ackIds().isEmpty();
    }

    long heldBytes() {
        long bytes = subscriptions.heldBytes() + destinations.heldBytes() + sends.heldBytes();
        for (StompTransaction transaction : transactions.values()) {
            bytes += transaction.heldBytes();
        }
        return bytes;
    }
}
