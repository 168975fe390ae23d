package io.epona.broker;

import io.epona.broker.MessageLedger.Copy;
import io.epona.broker.MessageLedger.Message;
import io.epona.broker.MessageLedger.Outcome;
import io.epona.broker.MessageLedger.Source;
import io.epona.protocol.wire.ConsumerOpenedDecoder;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.SessionOpenedDecoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A scripted client's session, with one consumer of the same number. It tracks its send credit and its deliveries, and
 * follows the protocol, also when resuming. Its script decides what it does.
 */
final class SimulatedSession {
    private static final int MAX_CREDIT = 8;
    private static final int MAX_DELAY_MS = 40;
    private static final int GROUPS = 3;

    private final SimulatedClient client;
    private final Random random;
    private final int number;
    private final Source source;
    private final long producerId;
    private final SessionScript script;

    private WireClient wire;
    private int responsesAwaited;
    private int recoverRequest;
    private long sendCredit;
    private int credit;
    private long sentCount;
    private long lastDelivery;
    private long keptUntilMs;
    private boolean isLate;
    private final TreeMap<Long, Held> held = new TreeMap<>();

    /** A delivery, and by which acknowledgement, commit or branch it is settled; 0 for none. */
    private record Held(Copy message, long messageNumber, long settledBy) {}

    SimulatedSession(
            SimulatedClient client, int number, Source source, Function<SimulatedSession, SessionScript> script) {
        this.client = client;
        this.random = client.random();
        this.number = number;
        this.source = source;
        this.producerId = client.id() * 10 + number;
        this.script = script.apply(this);
    }

    SimulatedClient client() {
        return client;
    }

    Source source() {
        return source;
    }

    SessionScript script() {
        return script;
    }

    int number() {
        return number;
    }

    long producerId() {
        return producerId;
    }

    WireClient wire() {
        return wire;
    }

    /** Whether the broker must still reserve the session's messages. */
    boolean isSureAt(long ms) {
        return ms < keptUntilMs;
    }

    void keepUntil(long ms) {
        keptUntilMs = ms;
    }

    void endGracePeriod() {
        keptUntilMs = Math.min(keptUntilMs, client.nowMs());
    }

    /** Whether the session has resumed after its grace period, and the broker may yet forget that it has. */
    boolean isLate() {
        return isLate;
    }

    void onRemembered() {
        isLate = false;
    }

    /** Whether the session has learned which messages it still holds. */
    boolean isServed() {
        return client.isOpen();
    }

    /** Opens the session on a new socket and claims its unacknowledged deliveries. */
    void open(WireClient newWire, boolean isResumed) throws IOException {
        wire = newWire;
        recoverRequest = 0;
        credit = 0;
        responsesAwaited = 2;
        wire.openSession(number, producerId);
        long[][] named = held.entrySet().stream()
                .map(each -> new long[] {each.getKey(), each.getValue().messageNumber()})
                .toArray(long[][]::new);
        lastDelivery = isResumed ? Math.max(1, lastDelivery) : 0;
        wire.openConsumer(number, number, source.source(), lastDelivery + 1, named, 0);
    }

    boolean isOpen() {
        return responsesAwaited == 0;
    }

    void onSessionOpened(SessionOpenedDecoder opened) throws IOException {
        sendCredit = opened.creditBytes();
        script.onConfirmed(opened.lastSequence());
        if (opened.rejected().hasNext()) {
            throw new AssertionError("rejected: " + this);
        }
        responsesAwaited--;
    }

    void onConsumerOpened(ConsumerOpenedDecoder opened, long sentMs) {
        if (opened.holdEnded() != 0) {
            if (!isLate && !held.isEmpty() && isSureAt(sentMs)) {
                throw new AssertionError("grace period ended early: keptUntilMs=" + keptUntilMs + " session=" + this);
            }
            isLate = true;
        }
        for (ConsumerOpenedDecoder.RefusedDecoder refused : opened.refused()) {
            Held lost = held.remove(refused.deliveryId());
            if (lost != null) {
                lost.message().leave(this);
                script.onLost(lost.message());
            }
        }
        held.values().forEach(each -> each.message().keep(this));
        client.ledger().add(source);
        responsesAwaited--;
    }

    /** Grants credit for a few more messages. */
    void grantCredit() throws IOException {
        int more = random.nextInt(MAX_CREDIT + 1 - credit);
        if (more > 0) {
            credit += more;
            wire.credit(number, more);
        }
    }

    void onDelivery(DeliveryDecoder delivery, long sentMs) {
        if (delivery.deliveryId() != lastDelivery + 1) {
            throw new AssertionError("expected=" + (lastDelivery + 1) + " received=" + delivery.deliveryId());
        }
        lastDelivery++;
        credit--;
        if (isRecovering()) {
            return;
        }
        long id = delivery.deliveryId();
        long messageNumber = delivery.messageNumber();
        Copy message = client.ledger().deliver(source, WireClient.body(delivery), this);
        message.hold(this, sentMs);
        held.put(id, new Held(message, messageNumber, 0));
    }

    boolean maySend() {
        return sendCredit > 0;
    }

    void onSendCredit(long bytes) {
        sendCredit += bytes;
    }

    /** A message for a random destination. Most belong to a group, and some are delayed. */
    Message newMessage(Outcome stored) {
        long dueMs = random.nextInt(8) == 0 ? client.nowMs() + 1 + random.nextInt(MAX_DELAY_MS) : 0;
        String text = "p" + producerId + " " + ++sentCount;
        String group = random.nextInt(4) == 0 ? "" : "g" + random.nextInt(GROUPS);
        return client.ledger().create(client.anyDestination(), text, dueMs, group, stored);
    }

    void send(long sequence, boolean isTransacted, Message message) throws IOException {
        byte[] encoded = WireClient.message(
                SimulatedClient.kindOf(message.destination()),
                message.destination(),
                message.text(),
                message.dueMs(),
                message.group());
        sendCredit -= encoded.length;
        wire.send(number, sequence, isTransacted, encoded);
    }

    /** Settles and returns up to {@code limit} unsettled messages. */
    List<Copy> settle(long by, int limit) {
        List<Copy> settled = new ArrayList<>();
        for (var each : held.entrySet()) {
            Held delivery = each.getValue();
            if (delivery.settledBy() == 0 && settled.size() < limit) {
                each.setValue(new Held(delivery.message(), delivery.messageNumber(), by));
                settled.add(delivery.message());
            }
        }
        return settled;
    }

    /** The ids of the deliveries that are settled and not confirmed, by what settles them. */
    TreeMap<Long, List<Long>> settled() {
        TreeMap<Long, List<Long>> settled = new TreeMap<>();
        held.forEach((id, each) -> {
            if (each.settledBy() != 0) {
                settled.computeIfAbsent(each.settledBy(), _ -> new ArrayList<>())
                        .add(id);
            }
        });
        return settled;
    }

    /** Repeats all pending settlements. */
    void settleAgain() {
        held.values().stream()
                .filter(each -> each.settledBy() != 0)
                .forEach(each -> each.message().consumeAgain(this));
    }

    /** Marks everything settled up to this sequence as consumed. */
    void consume(long settledBy) {
        for (Iterator<Held> each = held.values().iterator(); each.hasNext(); ) {
            Held delivery = each.next();
            if (delivery.settledBy() > 0 && delivery.settledBy() <= settledBy) {
                delivery.message().consume(Outcome.YES);
                delivery.message().leave(this);
                each.remove();
            }
        }
    }

    /**
     * Releases the session's deliveries.
     *
     * @param isAll whether to release the settled ones too
     */
    void requeue(boolean isAll) {
        for (Iterator<Held> each = held.values().iterator(); each.hasNext(); ) {
            Held delivery = each.next();
            if (isAll || delivery.settledBy() == 0) {
                delivery.message().requeue(this);
                each.remove();
            }
        }
    }

    /** Forgets the deliveries settled by this sequence. Some may have been redelivered meanwhile. */
    void release(long settledBy) {
        List<Copy> released = new ArrayList<>();
        held.values().removeIf(each -> each.settledBy() == settledBy && released.add(each.message()));
        held.values().forEach(each -> released.remove(each.message()));
        released.forEach(each -> each.leave(this));
    }

    /** Asks the broker to requeue the session's unacknowledged messages and discard its transaction. */
    void recover() throws IOException {
        recoverRequest = client.nextRequest();
        wire.recover(recoverRequest, number, number, lastDelivery);
    }

    /** Deliveries that arrive before the response no longer belong to the client. */
    boolean isRecovering() {
        return recoverRequest != 0;
    }

    void onResponse(long request) {
        if (request == recoverRequest) {
            recoverRequest = 0;
            credit = 0;
        }
    }

    /** The application exits abruptly. */
    void vanish() {
        script.vanish();
        held.values().forEach(each -> each.message().leave(this));
    }

    @Override
    public String toString() {
        return "p" + producerId + " " + script.getClass().getSimpleName() + " of " + client;
    }
}
