package io.epona.system.jms.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.Budgets;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.DurableSubscriptionInfo;
import io.epona.jms.admin.DurableSubscriptions;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MessagesHandled;
import io.epona.system.jms.transaction.XaTest;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.InvalidSelectorException;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Topic;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Listing, browsing, purging and deleting single durable subscriptions through the Java API. */
class SubscriptionAdministrationTest extends XaTest {
    private static final LongConsumer QUIET = _ -> {};
    private static final long SMALL_HEAP = 1024 * 1024;

    /** Takes effect at the next start. */
    private Budgets budgets = Budgets.ofProcess();

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        // Without paging, a short history fills a small heap budget.
        return super.store(builder).budgets(budgets).queueCache(budgets.heap());
    }

    @Test
    void shouldListEveryKindWithItsDefinitionAndBacklog() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(uri());
                JMSContext anonymous = new EponaConnectionFactory(uri()).createContext();
                JMSContext named = new EponaConnectionFactory(uri()).createContext()) {
            named.setClientID("app");
            named.createDurableConsumer(named.createTopic("news.eu"), "own", "n > 1", true)
                    .close();
            named.createSharedDurableConsumer(named.createTopic("news.eu"), "team");
            anonymous
                    .createSharedDurableConsumer(anonymous.createTopic("news.#"), "team")
                    .close();
            anonymous.createConsumer(anonymous.createTopic("news.eu"));
            publish("news.eu", 1, 2, 3);

            List<DurableSubscriptionInfo> all = admin.durableSubscriptions().list("");

            assertEquals(
                    List.of(
                            List.of("news.eu", "app", "own", "n > 1", false, true, 0L, 2L),
                            List.of("news.eu", "app", "team", "", true, false, 1L, 3L),
                            List.of("news.#", "", "team", "", true, false, 0L, 3L)),
                    all.stream().map(SubscriptionAdministrationTest::columns).toList());
            assertEquals(2, admin.durableSubscriptions().list("news.eu").size());
            assertEquals(1, admin.durableSubscriptions().list("news.#").size());
            assertThrows(
                    InvalidDestinationException.class,
                    () -> admin.durableSubscriptions().list("none"));
        }
    }

    @Test
    void shouldBrowseAndPurgeOneSubscriptionAndLeaveTheOthers() throws Exception {
        subscribe("", "all", "news.#");
        subscribe("app", "all", "news.eu");
        publish("news.eu", IntStream.rangeClosed(1, 2_500).toArray());
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            DurableSubscriptions subscriptions = admin.durableSubscriptions();

            assertEquals(List.of("1", "2"), bodies(subscriptions.browse("", "all", "n < 3")));
            assertEquals(new MessagesHandled(1, 0), subscriptions.purge("", "all", "", 1, QUIET));
            assertEquals(
                    new MessagesHandled(2_497, 0), subscriptions.purge("", "all", "n > 3", EponaAdmin.NO_LIMIT, QUIET));
            assertThrows(InvalidSelectorException.class, () -> subscriptions.browse("", "all", "n >"));
            assertRejected("EPONA-1003", "too long", () -> subscriptions.browse("", "all", "x".repeat(70_000)));
        }
        restartBroker();
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            assertEquals(List.of("2", "3"), bodies(admin.durableSubscriptions().browse("", "all", "")));
            assertEquals(
                    2_500,
                    bodies(admin.durableSubscriptions().browse("app", "all", ""))
                            .size());
        }
    }

    @Test
    void shouldDeleteOnlyTheNamedSubscriptionAndItsMessagesOnlyByForce() throws Exception {
        subscribe("", "desk", "news");
        subscribe("app", "desk", "news");
        publish("news", 1, 2);
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            DurableSubscriptions subscriptions = admin.durableSubscriptions();

            assertRejected("EPONA-3001", "messages=2", () -> subscriptions.delete("", "desk", false));
            assertEquals(2, subscriptions.delete("", "desk", true));
            assertRejected("EPONA-3002", "clientIds=[\"app\"]", () -> subscriptions.delete("", "desk", true));
        }
        restartBroker();
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            assertNull(admin.durableSubscriptions().find("", "desk"));
            assertEquals(
                    2,
                    admin.durableSubscriptions().find("app", "desk").backlog().messages());
        }
    }

    @Test
    void shouldSpareConsumersAndPreparedBranchesEvenByForce() throws Exception {
        subscribe("", "desk", "news");
        publish("news", 1, 2, 3);
        try (EponaAdmin admin = EponaAdmin.connect(uri());
                XAConnection connection = connectXa("?prefetchMessages=0")) {
            DurableSubscriptions subscriptions = admin.durableSubscriptions();
            XASession session = connection.createXASession();
            XAResource resource = session.getXAResource();
            Topic news = session.createTopic("news");
            Xid xid = newXid();
            resource.start(xid, XAResource.TMNOFLAGS);
            try (MessageConsumer consumer = session.createSharedDurableConsumer(news, "desk")) {
                assertRejected("EPONA-3001", "consumers=1", () -> subscriptions.delete("", "desk", true));
                assertEquals(List.of("1"), receive(consumer, 1));
            }
            resource.end(xid, XAResource.TMSUCCESS);
            resource.prepare(xid);

            assertRejected("EPONA-3001", "inFlight=1", () -> subscriptions.delete("", "desk", true));
            assertEquals(new MessagesHandled(2, 1), subscriptions.purge("", "desk", "", EponaAdmin.NO_LIMIT, QUIET));
            resource.rollback(xid);
            assertEquals(List.of("1"), bodies(subscriptions.browse("", "desk", "")));
        }
    }

    @Test
    void shouldCountThePreparedSendsOfABranchAsMessages() throws Exception {
        subscribe("", "all", "news.#");
        try (EponaAdmin admin = EponaAdmin.connect(uri());
                XAConnection connection = connectXa()) {
            XASession session = connection.createXASession();
            XAResource resource = session.getXAResource();
            Xid xid = newXid();
            resource.start(xid, XAResource.TMNOFLAGS);
            session.createProducer(session.createTopic("news.eu")).send(session.createTextMessage("soon"));
            resource.end(xid, XAResource.TMSUCCESS);
            resource.prepare(xid);

            assertRejected(
                    "EPONA-3001",
                    "prepared=1",
                    () -> admin.durableSubscriptions().delete("", "all", false));
            assertEquals(0, admin.durableSubscriptions().delete("", "all", true));
            resource.commit(xid, false);
            assertEquals(List.of(), admin.durableSubscriptions().list(""));
        }
    }

    /** The history does not fit the heap budget, so each catch-up stalls until its backlog shrinks. */
    @Test
    void shouldEndAStalledCatchUpByPurgeOrDeletion() throws Exception {
        budgets = budgets.withHeap(SMALL_HEAP);
        restartBroker();
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            DurableSubscriptions subscriptions = admin.durableSubscriptions();
            admin.setTopicProperties("news", true, Map.of("retentionMs", "3600000"));
            for (int i = 0; i < 40; i++) {
                publish("news", IntStream.range(0, 1_000).toArray());
            }
            subscribe("", "gone", "news?from=start");
            assertRejected("EPONA-3001", "catching up", () -> subscriptions.delete("", "gone", false));
            subscriptions.delete("", "gone", true);
            subscribe("", "late", "news?from=start");
            assertTrue(subscriptions.find("", "late").backlog().isCatchingUp());

            assertRejected("EPONA-5003", "catching up", () -> subscriptions.purge("", "late", "n = 1", 1, QUIET));
            subscriptions.purge("", "late", "", EponaAdmin.NO_LIMIT, QUIET);
            publish("news", 7);
        }
        restartBroker();
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            assertFalse(admin.durableSubscriptions().find("", "late").backlog().isCatchingUp());
            assertEquals(List.of("7"), bodies(admin.durableSubscriptions().browse("", "late", "")));
            assertNull(admin.durableSubscriptions().find("", "gone"));
        }
    }

    private static void assertRejected(String code, String text, Executable call) {
        JMSException e = assertThrows(JMSException.class, call);
        assertEquals(code, e.getErrorCode(), e.getMessage());
        assertTrue(e.getMessage().contains(text), e.getMessage());
    }

    private static List<String> bodies(Enumeration<Message> messages) throws JMSException {
        List<String> bodies = new ArrayList<>();
        while (messages.hasMoreElements()) {
            bodies.add(messages.nextElement().getBody(String.class));
        }
        return bodies;
    }

    /** A subscription with a client id is unshared. */
    private void subscribe(String clientId, String name, String topic) {
        try (JMSContext context = new EponaConnectionFactory(uri() + "?prefetchMessages=0").createContext()) {
            if (clientId.isEmpty()) {
                context.createSharedDurableConsumer(context.createTopic(topic), name);
            } else {
                context.setClientID(clientId);
                context.createDurableConsumer(context.createTopic(topic), name);
            }
        }
    }

    private static List<Object> columns(DurableSubscriptionInfo info) {
        return List.of(
                info.topic(),
                info.clientId(),
                info.name(),
                info.selector(),
                info.isShared(),
                info.isNoLocal(),
                info.consumers(),
                info.backlog().messages());
    }

    /** Each message has its number as its body and in the property {@code n}. */
    private void publish(String topic, int... numbers) {
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            for (int n : numbers) {
                context.createProducer().setProperty("n", n).send(context.createTopic(topic), Integer.toString(n));
            }
            context.commit();
        }
    }
}
