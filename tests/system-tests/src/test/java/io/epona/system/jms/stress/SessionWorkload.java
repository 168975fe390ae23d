package io.epona.system.jms.stress;

import io.epona.harness.ledger.DeliveryOutcome;
import io.epona.harness.ledger.SendOutcome;
import io.epona.protocol.ErrorCode;
import jakarta.jms.CompletionListener;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * What an application does with one session, on its own thread or in a message listener, until it or another thread
 * closes it.
 */
final class SessionWorkload {
    private static final int STEPS = 12;
    private static final long LISTEN_MS = 30;

    private final CloseStressRound round;
    private final StressEndpoint endpoint;
    private final int mode;
    private final Random random;
    private final List<Integer> uncommittedSends = new ArrayList<>();
    private final List<Integer> unacknowledged = new ArrayList<>();
    private Message lastReceived;

    SessionWorkload(CloseStressRound round, StressEndpoint endpoint, int mode, long seed) {
        this.round = round;
        this.endpoint = endpoint;
        this.mode = mode;
        this.random = new Random(seed);
    }

    void run() throws Exception {
        if (random.nextInt(3) == 0) {
            listen();
            return;
        }
        for (int i = 0; i < STEPS; i++) {
            if (random.nextBoolean()) {
                send();
            } else {
                onReceived(endpoint.receive(random.nextInt(3)));
            }
            maybeSettle();
        }
    }

    private void listen() throws Exception {
        CountDownLatch steps = new CountDownLatch(STEPS);
        endpoint.listen(message -> round.inListener(() -> {
            steps.countDown();
            onReceived(message);
            if (random.nextBoolean()) {
                send();
            }
            maybeSettle();
            if (random.nextInt(STEPS) == 0) {
                endpoint.closeConsumer();
            }
        }));
        // The caller then closes the session, while the listener may still be running.
        steps.await(LISTEN_MS, TimeUnit.MILLISECONDS);
    }

    private void send() throws JMSException {
        boolean isTransacted = mode == Session.SESSION_TRANSACTED;
        List<Integer> id = List.of(round.messages().nextId(isTransacted));
        Runnable onSent = isTransacted ? () -> {} : () -> round.messages().onSent(id, SendOutcome.CONFIRMED);
        if (random.nextBoolean()) {
            endpoint.send(id.getFirst(), null);
            onSent.run();
        } else {
            endpoint.send(id.getFirst(), completionListener(onSent));
            round.countCompletions(1);
        }
        if (isTransacted) {
            uncommittedSends.addAll(id);
        }
    }

    private CompletionListener completionListener(Runnable onSent) {
        return new CompletionListener() {
            @Override
            public void onCompletion(Message message) {
                round.countCompletions(-1);
                round.inListener(onSent::run);
            }

            @Override
            public void onException(Message message, Exception exception) {
                round.countCompletions(-1);
                round.inListener(() -> {
                    throw exception;
                });
            }
        };
    }

    private void onReceived(Message message) throws JMSException {
        if (message == null) {
            return;
        }
        int id = Integer.parseInt(message.getBody(String.class));
        String delivery = "mode=%d count=%d thread=%s time=%s"
                .formatted(
                        mode,
                        message.getIntProperty("JMSXDeliveryCount"),
                        Thread.currentThread().getName(),
                        Clock.systemUTC().instant());
        round.messages().onDelivered(id, delivery);
        if (mode == Session.AUTO_ACKNOWLEDGE || mode == Session.DUPS_OK_ACKNOWLEDGE) {
            round.onAutoAcknowledged(id);
        } else {
            unacknowledged.add(id);
            lastReceived = message;
        }
    }

    private void maybeSettle() throws JMSException {
        round.onProgress();
        int choice = random.nextInt(8);
        if (choice > 3 || uncommittedSends.isEmpty() && unacknowledged.isEmpty()) {
            return;
        }
        SendOutcome outcome = SendOutcome.ROLLED_BACK;
        try {
            if (choice == 0) {
                endpoint.undo();
            } else {
                outcome = SendOutcome.UNKNOWN;
                outcome = commit();
            }
        } finally {
            round.messages().onSent(uncommittedSends, outcome);
            round.messages().onSettled(unacknowledged, ofDeliveries(outcome));
            uncommittedSends.clear();
            unacknowledged.clear();
        }
    }

    private static DeliveryOutcome ofDeliveries(SendOutcome commit) {
        return switch (commit) {
            case CONFIRMED -> DeliveryOutcome.CONSUMED;
            case ROLLED_BACK -> DeliveryOutcome.RETURNED;
            case UNKNOWN -> DeliveryOutcome.UNKNOWN;
        };
    }

    private SendOutcome commit() {
        CloseStressRound.Call commit =
                mode == Session.SESSION_TRANSACTED ? endpoint::commit : lastReceived::acknowledge;
        ErrorCode code = round.attempt(commit, CloseStressRound.COMMIT_ERRORS);
        if (code == null) {
            return SendOutcome.CONFIRMED;
        }
        return code == ErrorCode.TRANSACTION_ROLLED_BACK || code == ErrorCode.TAKEN_BY_OTHERS
                ? SendOutcome.ROLLED_BACK
                : SendOutcome.UNKNOWN;
    }
}
