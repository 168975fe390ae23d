package io.epona.system.simulation.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.system.simulation.history.Outcome;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * Records the work around a forced promotion, and checks that the result is an earlier state plus all later work.
 *
 * <p>Each topic has a subscription that nobody consumes, the <em>witness</em>, which shows what has survived. Workers
 * consume its other subscription, and transacted ones forward each message to a queue.
 */
final class PromotionLedger {
    /** With shards, topic n and queue n are on shard n. */
    static final int TOPIC_COUNT = 2;

    static final String ID = "id";
    static final String UNIT = "unit";
    private static final long DRAIN_TIMEOUT_MS = 500;

    private final BiConsumer<String, String> events;
    private final List<Unit> units = new ArrayList<>();
    private final List<Unit> senders = new ArrayList<>();
    private final Set<Integer> seen = new HashSet<>();
    private final Set<Unit> forwarding = new HashSet<>();
    private final Set<Integer> consumedForGood = new HashSet<>();
    private final Set<Integer> seenAtOldSite = new HashSet<>();
    private final Set<Integer> mayBeUnflagged = new HashSet<>();
    private boolean isPromoted;

    /** @param events takes the kind of each event, and its details */
    PromotionLedger(BiConsumer<String, String> events) {
        this.events = events;
    }

    /** Creates the subscriptions. */
    static void subscribe(Session session) throws JMSException {
        for (int topic = 0; topic < TOPIC_COUNT; topic++) {
            work(session, topic).close();
            witness(session, topic).close();
        }
    }

    static MessageConsumer work(Session session, int topic) throws JMSException {
        return session.createSharedDurableConsumer(session.createTopic("in" + topic), "work" + topic);
    }

    private static MessageConsumer witness(Session session, int topic) throws JMSException {
        return session.createSharedDurableConsumer(session.createTopic("in" + topic), "witness" + topic);
    }

    /** Call when no response of the old site is on its way any more, and before the new one serves. */
    void onPromotion(boolean hasShards) {
        isPromoted = true;
        seenAtOldSite.addAll(seen);
        for (Unit unit : units) {
            // The standby may have it as prepared, and then publishes its sends as new messages.
            if (unit.isDecided || hasShards && unit.sent.size() > 1) {
                mayBeUnflagged.addAll(unit.sent);
            }
        }
    }

    /** A crash may take back the delivery count of a rollback. */
    void onRestart() {
        mayBeUnflagged.addAll(without(seen, seenAtOldSite));
    }

    Unit begin(String worker) {
        units.add(new Unit(units.size(), worker));
        return units.getLast();
    }

    /** Returns the id of the new message. */
    int onSend(Unit unit) {
        unit.sent.add(senders.size());
        senders.add(unit);
        return senders.size() - 1;
    }

    void onReceived(Unit unit, Message message, boolean isForwarded) throws JMSException {
        unit.received.add(checkDelivery(message));
        if (isForwarded) {
            forwarding.add(unit);
        }
    }

    private int checkDelivery(Message message) throws JMSException {
        int id = message.getIntProperty(ID);
        assertTrue(
                seen.add(id) || message.getJMSRedelivered() || mayBeUnflagged.contains(id),
                "redelivery is not marked: id=" + id);
        assertFalse(consumedForGood.contains(id), "delivered after its acknowledgement: id=" + id);
        return id;
    }

    void end(Unit unit, String call, Outcome outcome, String details) {
        unit.outcome = outcome;
        unit.isOfPromotedSite = isPromoted;
        if (unit.isBinding()) {
            unit.received.forEach(id -> assertTrue(consumedForGood.add(id), "acknowledged twice: " + unit));
        }
        events.accept(call + " " + outcome, unit + " " + details);
    }

    /** Completes the prepared branches by the transaction manager's log. */
    void recover(XAResource resource) throws XAException {
        for (Xid xid : resource.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN)) {
            Unit unit = units.get(Unit.numberOf(xid));
            assertFalse(unit.isBinding(), "in doubt after its commit: " + unit);
            unit.isRecovered = true;
            if (unit.isDecided) {
                resource.commit(xid, false);
            } else {
                resource.rollback(xid);
            }
            end(unit, "recovery", unit.isDecided ? Outcome.CONFIRMED : Outcome.REJECTED, "");
        }
    }

    /** Drains everything, and throws {@link AssertionError} if a guarantee is violated. */
    void check(Session session, XAResource resource) throws JMSException {
        Set<Integer> survivors = new HashSet<>();
        Map<Integer, Unit> forwarded = new HashMap<>();
        Set<Integer> left = new HashSet<>();
        for (int topic = 0; topic < TOPIC_COUNT; topic++) {
            readWitness(drain(witness(session, topic)), survivors);
            for (Message message : drain(work(session, topic))) {
                assertTrue(left.add(checkDelivery(message)), "queued twice");
            }
            for (Message copy : drain(session.createConsumer(session.createQueue("out" + topic)))) {
                Unit unit = units.get(copy.getIntProperty(UNIT));
                assertNull(forwarded.put(copy.getIntProperty(ID), unit), "forwarded twice: " + unit);
            }
        }
        Set<Integer> accounted = new HashSet<>(left);
        forwarded.forEach((id, unit) -> assertTrue(accounted.add(id), "forwarded but not acknowledged: " + unit));
        assertEquals(Set.of(), without(accounted, survivors), "have survived without their sends");
        assertEquals(Set.of(), without(consumedForGood, survivors), "acknowledged although they are lost");
        Set<String> withLoss = new HashSet<>();
        for (Unit unit : units) {
            if (forwarding.contains(unit)) {
                checkEffect(unit, unit.received, id -> forwarded.get(id) == unit, withLoss, resource);
            } else if (!unit.sent.isEmpty()) {
                checkEffect(unit, unit.sent, survivors::contains, withLoss, resource);
            } else if (unit.outcome != Outcome.REJECTED) {
                accounted.addAll(unit.received);
            }
        }
        assertEquals(Set.of(), without(survivors, accounted), "removed without an acknowledgement");
    }

    private void readWitness(List<Message> messages, Set<Integer> survivors) throws JMSException {
        Map<String, Integer> lastIds = new HashMap<>();
        for (Message message : messages) {
            int id = message.getIntProperty(ID);
            Unit unit = senders.get(id);
            assertTrue(survivors.add(id), "stored twice: " + unit);
            if (!unit.isRecovered && unit.outcome == Outcome.CONFIRMED) {
                assertEquals(id, lastIds.merge(unit.worker, id, Math::max), "out of order: " + unit);
            }
        }
    }

    /** @param withLoss the workers that have lost an earlier unit */
    private void checkEffect(
            Unit unit, List<Integer> ids, Predicate<Integer> hasEffect, Set<String> withLoss, XAResource resource) {
        if (ids.stream().allMatch(hasEffect)) {
            assertNotEquals(Outcome.REJECTED, unit.outcome, "has taken effect: " + unit);
            assertFalse(!unit.isOfPromotedSite && withLoss.contains(unit.worker), "has survived a loss: " + unit);
            return;
        }
        assertTrue(ids.stream().noneMatch(hasEffect), "torn: " + unit);
        assertFalse(unit.isBinding(), "confirmed by the promoted site, and lost: " + unit);
        if (unit.outcome == Outcome.CONFIRMED) {
            withLoss.add(unit.worker);
            events.accept("confirmed work lost", unit.toString());
        } else if (unit.outcome == Outcome.REJECTED) {
            assertTrue(Collections.disjoint(unit.sent, seen), "has taken effect at the old site: " + unit);
        }
        if (unit.isDecided) {
            assertThrows(XAException.class, () -> resource.commit(unit.xid(), false), "lost branch commits: " + unit);
        }
    }

    private static Set<Integer> without(Set<Integer> all, Set<Integer> some) {
        return all.stream().filter(id -> !some.contains(id)).collect(Collectors.toSet());
    }

    private static List<Message> drain(MessageConsumer consumer) throws JMSException {
        List<Message> messages = new ArrayList<>();
        for (Message next = consumer.receive(DRAIN_TIMEOUT_MS);
                next != null;
                next = consumer.receive(DRAIN_TIMEOUT_MS)) {
            messages.add(next);
        }
        consumer.close();
        return messages;
    }
}
