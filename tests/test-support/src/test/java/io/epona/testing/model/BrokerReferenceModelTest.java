package io.epona.testing.model;

import static io.epona.testing.driver.ModelDestinationName.queue;
import static io.epona.testing.driver.ModelDestinationName.topic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelMessageProperties;
import io.epona.testing.driver.ModelRoute;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ObservedDelivery;
import io.epona.testing.driver.SeededTestMessageBody;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/**
 * Where the manual leaves the broker a choice, the model accepts each outcome, and still rejects the wrong ones next to
 * it.
 */
class BrokerReferenceModelTest {
    private static final long START_MS = 1_000_000;
    private static final ModelSessionId SESSION = new ModelSessionId(0, ModelSessionId.Mode.TRANSACTED);
    private static final ModelDestinationName ORDERS = queue("orders");
    private static final ModelDestinationName AUDIT = queue("audit");
    private static final ModelDestinationName DLQ = queue("DLQ.orders");
    private static final Map<String, String> ROUTED = Map.of(ModelMessageProperties.ROUTED_FROM, ORDERS.uri());
    private static final Map<String, String> EVICTED = Map.of("JMS_Epona_DeadLetterCause", "limit");
    private static final Map<String, String> GROUPED = Map.of(ModelMessageProperties.GROUP, "g");

    private final BrokerReferenceModel model =
            new BrokerReferenceModel(new BrokerSetup(1, Set.of(), Map.of()), START_MS);

    private long lastTag;

    @Test
    void shouldAcceptThatARoutedCopyExpiresBeforeItsOriginal() {
        List<ObservedDelivery> browsed = List.of(expired(ROUTED), expired(Map.of()));

        expireWithRoutedCopy(browsed);

        model.sweeps().checkBrowsed(DLQ, ModelSelector.ALL, browsed);
    }

    @Test
    void shouldAcceptThatARoutedCopyExpiresAfterItsOriginal() {
        List<ObservedDelivery> browsed = List.of(expired(Map.of()), expired(ROUTED));

        expireWithRoutedCopy(browsed);

        model.sweeps().checkBrowsed(DLQ, ModelSelector.ALL, browsed);
    }

    @Test
    void shouldRejectADuplicateInPlaceOfTheRoutedCopy() {
        List<ObservedDelivery> browsed = List.of(expired(Map.of()), expired(Map.of()));

        expireWithRoutedCopy(browsed);

        assertViolates("browser sees other", () -> model.sweeps().checkBrowsed(DLQ, ModelSelector.ALL, browsed));
    }

    private ObservedDelivery expired(Map<String, String> properties) {
        Map<String, String> all = new HashMap<>(properties);
        all.put("JMS_Epona_DeadLetterCause", "expired");
        return seen("m1", DLQ, 1, all);
    }

    private void expireWithRoutedCopy(List<ObservedDelivery> browsed) {
        model.topology().setProperties(ORDERS, Map.of("expiryQueue", DLQ.name()));
        model.topology().setProperties(AUDIT, Map.of("expiryQueue", DLQ.name()));
        model.topology().routes().set(ORDERS, "route.r", route(false, AUDIT));
        model.publish(SESSION, message("m1", Map.of()).movedTo(ORDERS, START_MS + 1));
        settle();
        model.setClock(START_MS + 1);
        model.settle(List.of(), queue -> browsed, true);
    }

    @Test
    void shouldAcceptAnEvictionBetweenTheRoutedCopiesOfABurst() {
        evictDuringBurst(List.of(copy("m2"), evicted("m1"), copy("m3"), evicted("m2")));
    }

    @Test
    void shouldAcceptEvictionsAfterTheRoutedCopiesOfABurst() {
        evictDuringBurst(List.of(copy("m2"), copy("m3"), evicted("m1"), evicted("m2")));
    }

    @Test
    void shouldRejectRoutedCopiesOutOfSendOrder() {
        assertViolates(
                "browser sees other",
                () -> evictDuringBurst(List.of(copy("m3"), evicted("m1"), copy("m2"), evicted("m2"))));
    }

    @Test
    void shouldRejectAnEvictionBeforeTheSendThatCausesIt() {
        assertViolates(
                "browser sees other",
                () -> evictDuringBurst(List.of(evicted("m1"), copy("m2"), copy("m3"), evicted("m2"))));
    }

    private ObservedDelivery copy(String id) {
        return seen(id, DLQ, 1, ROUTED);
    }

    private ObservedDelivery evicted(String id) {
        return seen(id, DLQ, 1, EVICTED);
    }

    private void evictDuringBurst(List<ObservedDelivery> browsed) {
        model.topology().setProperties(ORDERS, Map.of("maxMessages", "1", "atLimit", "deadLetter"));
        model.publish(SESSION, message("m1", Map.of()));
        settle();
        model.topology().routes().set(ORDERS, "route.r", route(false, DLQ));
        model.publish(SESSION, message("m2", Map.of()));
        model.publish(SESSION, message("m3", Map.of()));
        model.settle(List.of(), queue -> browsed, true);
        model.sweeps().checkBrowsed(DLQ, ModelSelector.ALL, browsed);
    }

    @Test
    void shouldRouteToEveryQueueThatAWildcardTargetMatches() {
        List.of(DLQ, queue("DLQ.#"), queue("DLQ"), queue("DLQs"), topic("DLQ.news"))
                .forEach(model.topology()::create);
        model.topology().routes().set(ORDERS, "route.r", route(true, queue("DLQ.#")));

        assertEquals(List.of(DLQ, queue("DLQ.#"), queue("DLQ")), destinationsOfASend());
    }

    @Test
    void shouldNotDivertToAWildcardTargetThatMatchesNothing() {
        model.topology().create(queue("DLQ.prices.eu"));
        model.topology().routes().set(ORDERS, "route.r", route(true, queue("DLQ.*")));

        assertEquals(List.of(ORDERS), destinationsOfASend());
    }

    private List<ModelDestinationName> destinationsOfASend() {
        return model.topology().routes().copiesOf(message("m1", Map.of())).stream()
                .map(ModelMessage::destination)
                .toList();
    }

    @Test
    void shouldFindACycleThroughAWildcardTarget() {
        RoutesModel routes = model.topology().routes();
        routes.set(ORDERS, "route.r", route(false, queue("DLQ.#")));

        assertTrue(routes.wouldFormCycle(DLQ, route(false, ORDERS)));
        assertFalse(routes.wouldFormCycle(AUDIT, route(false, ORDERS)));
    }

    @Test
    void shouldKnowThatAResentTransactionWouldTakeANewRoute() {
        model.transactions().send(SESSION, message("m1", Map.of()));
        assertFalse(model.transactions().isRoutedDifferentlyNow(SESSION));

        model.topology().routes().set(ORDERS, "route.r", route(false, AUDIT));

        assertTrue(model.transactions().isRoutedDifferentlyNow(SESSION));
        assertNull(model.topology().find(AUDIT));
    }

    @Test
    void shouldLetOthersPassAGroupWhoseRedeliveryIsNotReleasedYet() {
        endRedeliveryDelays();

        settle(seen("m4", ORDERS, 2, Map.of()), grouped("m1", 2), grouped("m2", 2), grouped("m3", 1));
    }

    @Test
    void shouldRejectPassingAGroupWhoseRedeliveriesAreDone() {
        endRedeliveryDelays();

        assertViolates(
                "delivered out of order",
                () -> settle(grouped("m1", 2), grouped("m2", 2), seen("m4", ORDERS, 2, Map.of()), grouped("m3", 1)));
    }

    @Test
    void shouldRejectRedeliveriesOfAGroupOutOfOrder() {
        endRedeliveryDelays();

        assertViolates(
                "delivered out of order",
                () -> settle(grouped("m2", 2), grouped("m1", 2), grouped("m3", 1), seen("m4", ORDERS, 2, Map.of())));
    }

    @Test
    void shouldLetOthersPassAGroupWhoseBranchHasEndedAnIsolation() {
        commitIsolated(ModelSessionId.Mode.XA);

        settle(seen("m4", ORDERS, 1, Map.of()), grouped("m2", 1), grouped("m3", 1));
    }

    @Test
    void shouldRejectAGroupOutOfOrderAfterAnIsolation() {
        commitIsolated(ModelSessionId.Mode.XA);

        assertViolates("delivered out of order", () -> settle(grouped("m3", 1)));
    }

    @Test
    void shouldRejectPassingAGroupAfterALocalCommit() {
        commitIsolated(ModelSessionId.Mode.TRANSACTED);

        assertViolates("delivered out of order", () -> settle(seen("m4", ORDERS, 1, Map.of())));
    }

    /** Commits m1, with which two consumers were lost. m2 and m3 of its group are next, and then m4. */
    private void commitIsolated(ModelSessionId.Mode mode) {
        List.of("m1", "m2", "m3").forEach(id -> model.publish(SESSION, message(id, GROUPED)));
        model.publish(SESSION, message("m4", Map.of()));
        ModelSessionId session = new ModelSessionId(1, mode);
        for (int count = 1; count <= 2; count++) {
            ModelConsumer lost = open(session);
            lost.setCredit(1);
            settle(grouped("m1", count));
            model.consumers().giveUp(lost, false);
        }
        ModelConsumer consumer = open(session);
        consumer.setCredit(4);
        settle(grouped("m1", 3));
        model.commit(session, consumer.held());
    }

    private ModelConsumer open(ModelSessionId session) {
        return model.open(new ModelConsumerSpec(
                1, session, ORDERS, ModelSelector.ALL, ModelConsumerSpec.Kind.PLAIN, "", false, 0, 0));
    }

    private ObservedDelivery grouped(String id, int count) {
        return seen(id, ORDERS, count, GROUPED);
    }

    /** The delays of m1, m2 and m4 end. m3 has been ready all the time, behind the first two of its group. */
    private void endRedeliveryDelays() {
        model.topology().setProperties(ORDERS, Map.of("redeliveryDelayMs", "500"));
        List.of("m1", "m2", "m3").forEach(id -> model.publish(SESSION, message(id, GROUPED)));
        model.publish(SESSION, message("m4", Map.of()));
        ModelConsumer consumer = model.open(new ModelConsumerSpec(
                1, SESSION, ORDERS, ModelSelector.ALL, ModelConsumerSpec.Kind.PLAIN, "", false, 0, 0));
        consumer.setCredit(4);
        settle(grouped("m1", 1), grouped("m2", 1), grouped("m3", 1), seen("m4", ORDERS, 1, Map.of()));
        List<ModelMessageCopy> held = new ArrayList<>(consumer.held());
        model.consumers().requeue(held.remove(2));
        model.transactions().rollBack(SESSION, held);
        consumer.setCredit(4);
        settle();
        model.setClock(START_MS + 1_000);
    }

    private void settle(ObservedDelivery... deliveries) {
        model.settle(List.of(deliveries), queue -> List.of(), true);
    }

    private static ModelRoute route(boolean isDivert, ModelDestinationName target) {
        return new ModelRoute(isDivert, List.of(target), ModelSelector.ALL);
    }

    private static ModelMessage message(String id, Map<String, String> properties) {
        return new ModelMessage(
                id,
                ORDERS,
                true,
                ModelMessage.DEFAULT_PRIORITY,
                0,
                0,
                ModelMessageProperties.of(properties),
                new SeededTestMessageBody(0, 0));
    }

    /** Each is later in the order of arrival than the one before. */
    private ObservedDelivery seen(String id, ModelDestinationName queue, int count, Map<String, String> properties) {
        Map<String, String> all = new HashMap<>(properties);
        all.put(ModelMessage.ID, id);
        ObservedDelivery.Headers headers = new ObservedDelivery.Headers(true, ModelMessage.DEFAULT_PRIORITY, false);
        return new ObservedDelivery(1, ++lastTag, count, queue, headers, all, new byte[0]);
    }

    private static void assertViolates(String rule, Executable step) {
        String message = assertThrows(ModelViolation.class, step).getMessage();
        assertTrue(message.startsWith(rule), message);
    }
}
