package io.epona.server.console;

import static io.epona.server.console.ConsoleBrowserTest.look;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.testing.Full;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the console's lists and results with what the broker has. Screenshots are in {@code target/console}. */
@Full
class ConsoleActionsBrowserTest {
    private static final long TIMEOUT_MS = 30_000;
    private static final String ORDERS = "#/destination/queue%3A%2F%2Forders";
    private static final String SELECTOR = "[aria-label=Selector]";

    @TempDir
    private static Path profile;

    private static HeadlessBrowser browser;

    private HttpBrokerFixture rig;
    private EponaAdmin admin;
    private JMSContext context;

    @BeforeAll
    static void startBrowser() throws Exception {
        Optional<Path> program = HeadlessBrowser.program();
        assumeTrue(program.isPresent(), "no Chromium on the PATH");
        browser = HeadlessBrowser.start(program.get(), profile);
        browser.look(1200, false);
    }

    @AfterAll
    static void endBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        rig = new HttpBrokerFixture(null).onDisk(directory.resolve("data")).start();
        admin = EponaAdmin.connect(rig.broker().uri());
        context = new EponaConnectionFactory(rig.broker().uri()).createContext(JMSContext.SESSION_TRANSACTED);
        admin.createQueue("orders");
    }

    @AfterEach
    void stop() throws Exception {
        context.close();
        admin.close();
        rig.close();
    }

    private void send(int count, String kind, long delayMs) {
        for (int i = 0; i < count; i++) {
            context.createProducer()
                    .setProperty("kind", kind)
                    .setDeliveryDelay(delayMs)
                    .send(context.createQueue("orders"), kind + " " + i);
        }
        context.commit();
    }

    private void publish(String pattern, int count) {
        context.createSharedDurableConsumer(context.createTopic(pattern), "desk")
                .close();
        for (int i = 0; i < count; i++) {
            context.createProducer().send(context.createTopic("news.eu"), "edition " + i);
        }
        context.commit();
    }

    private static void openFirstMessage() throws Exception {
        browser.await("document.querySelector('summary') !== null");
        browser.value("document.querySelector('summary').click()");
        browser.awaitText("JMSPriority\t4");
    }

    @Test
    void shouldListNewMessagesAndKeepAnOpenOneThatHasLeft() throws Exception {
        browser.open(rig.url() + ORDERS);
        browser.awaitText("no messages");
        send(2, "saddle", 0);
        browser.awaitText("1 to 2");
        openFirstMessage();

        admin.purge("orders", "", 1, _ -> {});

        browser.awaitText("1 to 1");
        browser.awaitText("no longer on this page");
        browser.awaitText("JMSPriority\t4");
        browser.awaitNoText("Remove…");
        look(browser, "departed");
    }

    @Test
    void shouldReturnToTheFirstPageWhenTheSecondIsEmpty() throws Exception {
        send(21, "saddle", 0);
        browser.open(rig.url() + ORDERS);
        browser.awaitText("1 to 20");
        browser.click("Next");
        browser.awaitText("21 to 21");
        openFirstMessage();

        browser.click("Remove…");
        browser.click("Remove");

        browser.awaitText("1 to 20");
    }

    @Test
    void shouldShowAWildcardSubscriptionOnItsTopics() throws Exception {
        admin.createTopic("news.eu");
        publish("news.#", 50);

        browser.open(rig.url() + "#/destination/topic://news.eu");

        browser.awaitText("desk\t50");
        browser.awaitText("50\nmessages");
        look(browser, "wildcard");
    }

    @Test
    void shouldKeepSelectedTextAndSayThatItIsOld() throws Exception {
        browser.open(rig.url() + "#/destinations");
        browser.awaitText("queue://orders\t0");
        browser.value("getSelection().selectAllChildren(document.querySelector('td a'))");
        send(3, "saddle", 0);

        browser.awaitText("Selected text has not been updated since");
        browser.awaitRefresh();

        assertEquals("queue://orders", browser.value("getSelection().toString()"));
        look(browser, "selected");
        browser.value("getSelection().removeAllRanges()");
        browser.awaitText("queue://orders\t3");
        browser.awaitNoText("Selected text");
    }

    @Test
    void shouldKeepAClickThatSpansARefresh() throws Exception {
        browser.open(rig.url() + "#/destinations");
        browser.awaitText("queue://orders");

        browser.mouse("document.querySelector('td a')", true);
        browser.awaitRefresh();
        browser.mouse("document.querySelector('td a')", false);

        browser.await("document.querySelector('h1').innerText === 'queue://orders'");
    }

    @Test
    void shouldPurgeNoMoreThanTheDialogHasCounted() throws Exception {
        send(1, "new", 0);
        browser.open(rig.url() + ORDERS);
        browser.fill(SELECTOR, "kind = 'old'");
        browser.click("Purge…");
        browser.awaitText("nothing to remove");
        browser.awaitText("no messages");
        send(3, "old", 0);
        send(2, "old", 3_600_000);

        browser.click("Purge…");
        browser.awaitText("Remove 5 messages of queue://orders matching kind = 'old'?");
        look(browser, "purge");
        context.createProducer()
                .setPriority(9)
                .setProperty("kind", "old")
                .send(context.createQueue("orders"), "urgent");
        context.commit();
        browser.click("Remove");

        browser.awaitText("5 removed, 0 left in flight, 1 matching left");
        browser.awaitText("urgent");
        assertEquals(2, admin.queue("orders").messages());
    }

    @ParameterizedTest
    @ValueSource(strings = {"dropOldest", "deadLetter"})
    void shouldSendBackOnlyWhatFitsAndShowItAsReturned(String atLimit) throws Exception {
        admin.setQueueProperties("orders", false, Map.of("maxDeliveries", "1"));
        send(3, "dead", 0);
        try (JMSConsumer consumer = context.createConsumer(context.createQueue("orders"))) {
            for (int i = 0; i < 3; i++) {
                assertNotNull(consumer.receive(TIMEOUT_MS));
                context.rollback();
            }
        }
        send(1, "live", 0);
        admin.setQueueProperties("orders", false, Map.of("maxMessages", "2", "atLimit", atLimit));
        browser.open(rig.url() + "#/destination/DLQ.orders");
        browser.awaitText("1 to 3");

        browser.click("Send back…");
        browser.click("Send back");

        browser.awaitText("target=queue://orders maxMessages=2 atLimit=" + atLimit + " moved=1 remaining=2");
        browser.awaitText("1 to 2");
        look(browser, "send-back-full");
        browser.open(rig.url() + ORDERS);
        browser.awaitText("live 0");
        browser.value("document.querySelectorAll('summary')[1].click()");
        browser.awaitText("Remove…");
        String text = browser.value("document.body.innerText").toString();
        assertFalse(text.contains("too many deliveries") || text.contains("Send back"), text);
    }

    @Test
    void shouldWarnOfASeekAndShowItsResult() throws Exception {
        publish("news.eu", 3);
        browser.open(rig.url() + "#/subscriptions");
        browser.click("desk");
        browser.awaitText("edition 2");

        browser.click("Seek…");
        browser.awaitText(
                "It has 3 messages. A seek forwards removes those before the position, and a seek to end removes them all.");
        browser.fill("dialog input", "end");
        browser.awaitText("messages that arrive after it are included");
        look(browser, "seek");
        publish("news.eu", 2);
        browser.click("Seek");

        browser.awaitText("desk moved to end: it had 5 messages, and has 0");
        browser.awaitNoText("edition 2");
    }

    @Test
    void shouldShowTheResultOfADeletionOnTheNextPage() throws Exception {
        send(2, "saddle", 0);
        browser.open(rig.url() + ORDERS);
        browser.click("Delete…");
        browser.awaitText("Delete queue://orders with its 2 messages");

        browser.click("Delete");

        browser.awaitText("New…");
        browser.awaitText("queue://orders deleted, 2 messages discarded");
    }

    @Test
    void shouldCreateOnlyANewQueueAndClearTheEarlierError() throws Exception {
        browser.open(rig.url() + "#/destinations");
        browser.click("New…");
        browser.fill("dialog input", "queue://orders ");
        browser.click("Create");
        browser.awaitText("queue://orders exists already");

        browser.click("New…");
        browser.awaitNoText("exists already");
        browser.fill("dialog input", " bills ");
        browser.click("Create");

        browser.awaitText("queue://bills created");
        assertNotNull(admin.queue("bills"));
        assertNull(admin.queue("orders "));
    }

    @Test
    void shouldClearTheErrorOfASelectorOnceItIsCorrected() throws Exception {
        send(1, "saddle", 0);
        browser.open(rig.url() + ORDERS);
        browser.awaitText("saddle 0");
        browser.fill(SELECTOR, "kind =");
        browser.click("Show");
        browser.awaitText("invalid selector");
        browser.awaitNoText("saddle 0");

        browser.fill(SELECTOR, "JMSPriority = 4");
        browser.click("Show");

        browser.awaitText("saddle 0");
        browser.awaitNoText("invalid selector");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bills", " queue://bills "})
    void shouldTakeADestinationWithOrWithoutItsPrefix(String typed) throws Exception {
        admin.createQueue("bills");
        send(1, "saddle", 0);
        browser.open(rig.url() + ORDERS);
        browser.click("Move…");
        browser.fill("dialog input", typed);
        browser.click("Move");
        browser.awaitText("1 moved");
        browser.click("Settings…");
        browser.fill("[name=deadLetterQueue]", typed);
        browser.click("Save");
        browser.awaitText("deadLetterQueue saved");
        browser.click("Schedules");
        browser.fill("[aria-label=Name]", "nightly");
        browser.fill("[aria-label='Cron expression']", "0 3 1 1 *");
        browser.fill("[aria-label=Destination]", typed);
        browser.click("Create");

        browser.awaitText("UTC\tqueue://bills");
        assertEquals(Map.of("deadLetterQueue", "bills"), admin.queue("orders").properties());
    }

    @Test
    void shouldCloseADialogAndRestoreASearchOnBack() throws Exception {
        send(1, "saddle", 0);
        browser.open(rig.url() + "#/search");
        browser.fill("[aria-label=Destination]", "orders");
        browser.click("Find");
        browser.click("queue://orders");
        browser.click("Purge…");
        browser.awaitText("Remove 1 message");

        browser.value("history.back()");

        browser.awaitText("1 found");
        assertEquals("orders", browser.value("document.querySelector('[aria-label=Destination]').value"));
        assertEquals(0, browser.value("document.querySelectorAll('dialog').length"));
        assertEquals(1, admin.queue("orders").messages());
    }

    @Test
    void shouldRestoreAFilterOnBack() throws Exception {
        admin.createQueue("bills");
        browser.open(rig.url() + "#/destinations");
        browser.fill("#search", "bil");
        browser.awaitText("1 to 1 of 1");
        browser.click("queue://bills");
        browser.awaitText("no messages");

        browser.value("history.back()");

        browser.awaitText("1 to 1 of 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"typo", "constructor", "destination", "destination/", "destination/%E0", "subscription/7"})
    void shouldSayThatAnAddressIsUnknown(String address) throws Exception {
        browser.open(rig.url() + "#/" + address);

        browser.awaitText("No such page");
    }

    @Test
    void shouldSendAPropertyWithSpacesAroundItsEqualsSign() throws Exception {
        browser.open(rig.url() + ORDERS);
        browser.click("Send…");
        browser.fill("dialog textarea[placeholder]", "region = eu \n\n");

        browser.click("Send");

        assertNotNull(context.createConsumer(context.createQueue("orders"), "region = 'eu'")
                .receive(TIMEOUT_MS));
    }
}
