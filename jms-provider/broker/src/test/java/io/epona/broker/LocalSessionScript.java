package io.epona.broker;

import io.epona.broker.MessageLedger.Copy;
import io.epona.broker.MessageLedger.Message;
import io.epona.broker.MessageLedger.Outcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;

/** A client script that uses either local transactions or a confirmation for each message. */
final class LocalSessionScript implements SessionScript {
    private static final int MAX_UNCONFIRMED = 5;
    private static final int MAX_TRANSACTED = 20;

    private final SimulatedSession session;
    private final SimulatedClient client;
    private final Random random;
    private final boolean isTransacted;

    /** The sequence of the last individually confirmed send or commit. */
    private long lastSequence;

    private long lastAcknowledge;
    private final TreeMap<Long, Message> unconfirmed = new TreeMap<>();
    private final List<Message> transaction = new ArrayList<>();
    private boolean isCommitting;
    /** A consumed message may have been reassigned, so the transaction must not commit. */
    private boolean isDoomed;

    /** The last sequence requested before the client resumed. */
    private long formerSequence;

    private long formerAcknowledge;

    LocalSessionScript(SimulatedSession session, boolean isTransacted) {
        this.session = session;
        this.client = session.client();
        this.random = client.random();
        this.isTransacted = isTransacted;
    }

    @Override
    public void step() throws IOException {
        if (session.isRecovering() || isCommitting) {
            return;
        }
        switch (random.nextInt(8)) {
            case 0, 1, 2 -> sendNew();
            case 3, 4 -> session.grantCredit();
            case 5, 6 -> settle();
            default -> {
                if (random.nextInt(5) == 0) {
                    drop();
                    recover();
                }
            }
        }
    }

    private void sendNew() throws IOException {
        if (!session.maySend()) {
            return;
        } else if (!isTransacted && unconfirmed.size() < MAX_UNCONFIRMED) {
            unconfirmed.put(++lastSequence, session.newMessage(Outcome.MAYBE));
            session.send(lastSequence, false, unconfirmed.get(lastSequence));
        } else if (isTransacted && transaction.size() < MAX_TRANSACTED) {
            transaction.add(session.newMessage(Outcome.NO));
            session.send(transaction.size(), true, transaction.getLast());
        }
    }

    private void settle() throws IOException {
        if (isTransacted) {
            isCommitting = true;
            transaction.forEach(each -> each.store(Outcome.MAYBE));
            session.settle(++lastSequence, Integer.MAX_VALUE).forEach(each -> each.consume(Outcome.MAYBE));
            commit();
            return;
        }
        session.settle(++lastAcknowledge, 1 + random.nextInt(3)).forEach(each -> each.consume(Outcome.MAYBE));
        acknowledge(lastAcknowledge, session.settled().getOrDefault(lastAcknowledge, List.of()));
        if (random.nextBoolean()) {
            session.wire().askConfirmed(session.number(), lastAcknowledge);
        }
    }

    private void acknowledge(long sequence, List<Long> deliveries) throws IOException {
        for (long id : deliveries) {
            session.wire().acknowledge(session.number(), sequence, session.number(), id, id);
        }
    }

    private void commit() throws IOException {
        List<Long> consumed = session.settled().getOrDefault(lastSequence, List.of());
        session.wire().commit(session.number(), lastSequence, transaction.size(), session.number(), consumed);
    }

    @Override
    public void repeat() throws IOException {
        formerSequence = lastSequence;
        formerAcknowledge = lastAcknowledge;
        for (var each : unconfirmed.entrySet()) {
            session.send(each.getKey(), false, each.getValue());
        }
        if (isDoomed) {
            drop();
            if (isCommitting) {
                // An empty commit with the same sequence, so that the original can no longer take effect.
                session.wire().commit(session.number(), lastSequence, 0);
            } else {
                recover();
            }
            return;
        }
        session.settleAgain();
        for (int i = 0; i < transaction.size(); i++) {
            session.send(i + 1, true, transaction.get(i));
        }
        if (isCommitting) {
            commit();
        } else if (!isTransacted) {
            for (var each : session.settled().entrySet()) {
                acknowledge(each.getKey(), each.getValue());
            }
        }
    }

    @Override
    public void onLost(Copy message) {
        isDoomed |= isTransacted;
    }

    /** Discards the transaction and the unacknowledged messages. */
    private void drop() {
        transaction.forEach(each -> each.store(Outcome.NO));
        transaction.clear();
        session.requeue(isTransacted);
    }

    private void recover() throws IOException {
        isDoomed = false;
        session.recover();
    }

    @Override
    public void onConfirmed(long sequence) throws IOException {
        if (sequence > lastSequence) {
            throw new AssertionError("more is known than was sent: sequence=" + sequence + " session=" + session);
        } else if (session.isOpen() && sequence > formerSequence) {
            client.onRemembered();
        }
        var confirmed = unconfirmed.headMap(sequence, true);
        confirmed.values().forEach(each -> each.store(Outcome.YES));
        confirmed.clear();
        if (isCommitting && sequence >= lastSequence) {
            isCommitting = false;
            transaction.forEach(each -> each.store(Outcome.YES));
            transaction.clear();
            session.consume(lastSequence);
        }
        if (session.isOpen() && isDoomed && !isCommitting) {
            recover();
        }
    }

    @Override
    public void onAcknowledged(long sequence) {
        if (sequence > formerAcknowledge) {
            client.onRemembered();
        }
        session.consume(sequence);
    }

    @Override
    public void vanish() {
        if (!isCommitting) {
            drop();
        }
    }
}
