package io.epona.system.simulation;

import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.system.simulation.history.Outcome;
import io.epona.system.simulation.history.Work;
import io.epona.system.simulation.world.Coroutine;
import io.epona.testing.production.Login;
import jakarta.jms.CompletionListener;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;

/** Sends the messages of one session, and records their outcomes in the history. */
final class RecordingProducer {
    private final Workload workload;
    private final Session session;
    private final Login login;
    private final int number;
    private final MessageProducer producer;
    /** The asynchronous sends in the order in which their listeners must be called. */
    private final Queue<Integer> uncompleted = new ArrayDeque<>();

    private String groupPrefix = Workload.SHARED_GROUPS;

    RecordingProducer(Workload workload, Session session, Login login, int number) throws JMSException {
        this.login = login;
        this.workload = workload;
        this.session = session;
        this.number = number;
        this.producer = session.createProducer(null);
    }

    /** Sends to groups that no other session uses. */
    void useOwnGroups() {
        groupPrefix = "own" + number + "-";
    }

    /** Sends outside a transaction; returns false if the call has thrown. */
    boolean send(SendStyle style, boolean isForged) {
        Work work = workload.history.begin(number, true);
        workload.history.setOutcome(work, Outcome.UNKNOWN);
        Consumer<JMSException> onOutcome = failure -> record(work, style, isForged, failure);
        try {
            call(work, style, isForged, onOutcome);
            if (!style.isAsync()) {
                onOutcome.accept(null);
            }
            return true;
        } catch (JMSException e) {
            onOutcome.accept(e);
            return false;
        }
    }

    /** Sends in a transaction, whose commit decides the outcome; returns false if the call has thrown. */
    boolean send(SendStyle style, boolean isForged, Work transaction) {
        try {
            call(transaction, style, isForged, _ -> {});
            return true;
        } catch (JMSException e) {
            workload.observer.onException("transacted send", transaction, e, false);
            return false;
        }
    }

    private void record(Work work, SendStyle style, boolean isForged, JMSException failure) {
        String call = style.isAsync() ? "async send" : "send";
        boolean mayBeRejected = style.target().mayReject() || isForged;
        if (failure != null && !isForged && Observer.codeOf(failure) == ErrorCode.FORGED_SENDER) {
            workload.observer.fail("honest sender is rejected: " + work, failure);
        } else if (failure != null) {
            workload.history.setOutcome(work, workload.observer.onException(call, work, failure, mayBeRejected));
        } else if (style.isPersistent() || workload.scenario.isHealthy() && !mayBeRejected) {
            // Otherwise the message was not confirmed, and may be lost with its socket or be rejected silently.
            workload.observer.count(call + " confirmed", work.toString());
            workload.history.setOutcome(work, Outcome.CONFIRMED);
        }
    }

    private void call(Work work, SendStyle style, boolean isForged, Consumer<JMSException> onOutcome)
            throws JMSException {
        int id = workload.recordSend(work, style);
        Message message = MessageBodies.create(session, id, style.length());
        for (Map.Entry<String, Object> claim :
                workload.senders.onJmsSend(id, login, isForged).entrySet()) {
            message.setObjectProperty(claim.getKey(), claim.getValue());
        }
        Optional<String> group = workload.drawGroup(id, style.target(), groupPrefix, false);
        if (group.isPresent()) {
            message.setStringProperty("JMSXGroupID", group.get());
        }
        if (style.level() != null) {
            message.setStringProperty(Durability.PROPERTY, style.level().label());
        }
        producer.setDeliveryMode(style.isPersistent() ? DeliveryMode.PERSISTENT : DeliveryMode.NON_PERSISTENT);
        if (style.isAsync()) {
            producer.send(style.target().in(session), message, new Completion(id, onOutcome));
            uncompleted.add(id);
            workload.uncompleted.put(id, Coroutine.current());
        } else {
            producer.send(style.target().in(session), message);
        }
    }

    private final class Completion implements CompletionListener {
        private final int id;
        private final Consumer<JMSException> onOutcome;

        Completion(int id, Consumer<JMSException> onOutcome) {
            this.id = id;
            this.onOutcome = onOutcome;
        }

        @Override
        public void onCompletion(Message message) {
            onException(message, null);
        }

        @Override
        public void onException(Message message, Exception failure) {
            if (!Objects.equals(uncompleted.poll(), id)) {
                workload.observer.fail("completion is repeated or out of order: message=m" + id, failure);
            }
            workload.uncompleted.remove(id);
            onOutcome.accept((JMSException) failure);
        }
    }
}
