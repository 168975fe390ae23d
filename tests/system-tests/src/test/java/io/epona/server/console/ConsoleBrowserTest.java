package io.epona.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.ReportType;
import io.epona.server.cluster.MonitoredNodes;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.server.http.HttpRoute;
import io.epona.server.monitor.BrokerStatusSnapshot;
import io.epona.testing.Extended;
import io.epona.testing.Full;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console in a real browser. Its pictures are in {@code target/console}. */
@Extended
class ConsoleBrowserTest {
    private static final Path PICTURES = Path.of("target/console");
    private static final int WIDE = 1200;
    private static final int LAPTOP = 1280;
    private static final int PHONE = 360;
    private static final long TIMEOUT_MS = 10_000;
    private static final String NASTY = "<img src=x onerror=\"document.title='hacked'\"><b>bold</b>";

    @TempDir
    private static Path profile;

    private static HeadlessBrowser browser;

    @BeforeAll
    static void startBrowser() throws Exception {
        Optional<Path> program = HeadlessBrowser.program();
        assumeTrue(program.isPresent(), "no Chromium on the PATH");
        browser = HeadlessBrowser.start(program.get(), profile);
    }

    @AfterAll
    static void endBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    private static void look(String name) throws Exception {
        look(browser, name);
    }

    /** Takes screenshots in all widths and colour schemes, and checks that nothing overflows the window. */
    static void look(HeadlessBrowser browser, String name) throws Exception {
        for (int width : new int[] {PHONE, WIDE}) {
            for (boolean isDark : new boolean[] {true, false}) {
                browser.look(width, isDark);
                browser.photograph(
                        PICTURES.resolve(name + (width == PHONE ? "-phone" : "") + (isDark ? "-dark" : "") + ".png"));
            }
            assertEquals(
                    0,
                    browser.value("Math.max(0, document.documentElement.scrollWidth - innerWidth)"),
                    name + " is too wide: width=" + width);
        }
    }

    static String click(String button) {
        return "[...document.querySelectorAll('dialog[open] button, main button')].find((each) => each.textContent === '"
                + button + "').click()";
    }

    /** The status of a broker degraded by a slow consumer, a full dead-letter queue and a lost transaction manager. */
    private static BrokerStatusSnapshot trouble(BrokerStatusSnapshot well) {
        Map<String, Object> status = new LinkedHashMap<>(well.statusColumns());
        status.put("preparedBranches", 1L);
        status.put("oldestPreparedMs", TimeUnit.HOURS.toMillis(2));
        Map<String, Object> letters = well.destinations().getFirst().toMap();
        letters.putAll(Map.of("destination", "queue://DLQ.orders", "messages", 48_211L, "deadLetterQueue", true));
        Map<String, Object> unread = well.destinations().getFirst().toMap();
        unread.putAll(Map.of("messages", 12L, "oldestMs", TimeUnit.HOURS.toMillis(3)));
        Map<String, Object> slow =
                Map.of("destination", "queue://orders", "address", "10.0.0.7:40112", "unacknowledged", 1_000L);
        return new BrokerStatusSnapshot(
                status,
                List.of(ReportType.DESTINATIONS.read(letters), ReportType.DESTINATIONS.read(unread)),
                List.of(ReportType.SLOW_CONSUMERS.read(slow)),
                Optional.empty(),
                Optional.empty());
    }

    @Test
    void shouldShowProblemsOnTheFirstScreen() throws Exception {
        HttpRoute troubled = new HttpRoute("GET", "/api/overview", request -> {
            BrokerStatusSnapshot brokerStatusSnapshot =
                    BrokerStatusSnapshot.of(request.connection().admin());
            return BrokerApi.overview(trouble(brokerStatusSnapshot));
        });
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null, troubled).start();
                EponaAdmin admin = EponaAdmin.connect(rig.broker().uri())) {
            admin.createQueue("orders");
            browser.look(WIDE, false);
            browser.open(rig.url());
            browser.awaitText("Needs attention");

            for (String problem : List.of(
                    "has 1 slow consumer.",
                    "the oldest 2 hours ago.",
                    "holds 48,211 dead letters.",
                    "has no consumer.")) {
                Object bottom = browser.value("[...document.querySelectorAll('.findings li')].find((each) =>"
                        + " each.innerText.includes('" + problem + "')).getBoundingClientRect().bottom < innerHeight");
                assertEquals(true, bottom, problem);
            }
            look("trouble");
            assertEquals(true, browser.value("document.getElementById('cluster').hidden"), "no cluster");
        }
    }

    @Test
    void shouldShowTheProtocolOfAnAmqpClient() throws Exception {
        try (HttpBrokerFixture rig = HttpBrokerFixture.of(ServerConfiguration.defaults()
                                .override(ConfigKey.HTTP_PORT, 0)
                                .override(ConfigKey.AMQP_PORT, 0))
                        .start();
                JMSContext amqp = new JmsConnectionFactory(
                                "amqp://127.0.0.1:" + rig.broker().amqpPort())
                        .createContext()) {
            amqp.createConsumer(amqp.createQueue("orders"));

            browser.look(WIDE, false);
            browser.open(rig.url() + "#/clients");

            // Once for the connection, and once for its consumer.
            browser.await(
                    "[...document.querySelectorAll('td')].filter((cell) => cell.innerText === 'amqp').length === 2");
        }
    }

    @Test
    void shouldShowAConsumersSelectorAndStateOnALaptopScreen() throws Exception {
        String selector = "region IN ('north', 'south') AND amount > 100";
        try (HttpBrokerFixture rig = HttpBrokerFixture.of(
                                ServerConfiguration.defaults().override(ConfigKey.HTTP_PORT, 0))
                        .start();
                JMSContext context = new EponaConnectionFactory(rig.broker().uri()).createContext()) {
            context.createConsumer(context.createQueue("orders"), selector);

            browser.look(LAPTOP, false);
            browser.open(rig.url() + "#/clients");
            browser.awaitText(selector);
            browser.photograph(PICTURES.resolve("consumers.png"));

            assertEquals(
                    0,
                    browser.value("Math.max(...[...document.querySelectorAll('.scroll')]"
                            + ".map((table) => table.scrollWidth - table.clientWidth))"));
        }
    }

    @Test
    void shouldShowTheClusterOnEveryNodeAndStepDown(@TempDir Path directory) throws Exception {
        try (MonitoredNodes nodes = new MonitoredNodes(directory, null)) {
            browser.look(WIDE, false);
            browser.open(nodes.url(1));
            browser.awaitText("Node 0 at 10.0.0.1 is the leader");
            browser.await("document.getElementById('name').innerText !== ''");
            look("follower");

            browser.open(nodes.url(0));
            browser.awaitText("No problems found");
            browser.await("!document.getElementById('cluster').hidden");
            browser.value("document.getElementById('cluster').click()");
            browser.awaitText("All members are healthy");
            browser.value(click("Step down…"));
            browser.value(click("Step down"));
            browser.awaitText("Node 1 at 10.0.0.2 is the leader");

            nodes.stop(2);
            browser.open(nodes.url(1) + "#/cluster");
            browser.awaitText("Node 2 is unreachable");
            look("cluster");
        }
    }

    @Test
    @Full
    void shouldFollowAFailoverOnTheClusterPage(@TempDir Path directory) throws Exception {
        try (MonitoredNodes nodes = new MonitoredNodes(directory, null)) {
            browser.look(WIDE, false);
            browser.open(nodes.url(1) + "#/cluster");
            browser.awaitText("All members are healthy");

            nodes.kill(0);
            browser.awaitText("No leader is known");
            browser.awaitNoText("All members are healthy");
            browser.awaitText("The cluster is electing a leader");
            browser.awaitNoText("no quorum");
            look("failover");
            nodes.electAmongSurvivors(1);

            browser.awaitText("This is node 1, the leader.");
            browser.awaitText("Node 0 is unreachable");
            nodes.kill(1);
            browser.awaitText("The broker does not respond. The figures on this page are from");
            look("failover-lost");
        }
    }

    @Test
    void shouldNavigateManyQueuesByKeyboard() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                EponaAdmin admin = EponaAdmin.connect(rig.broker().uri())) {
            for (int i = 100; i < 220; i++) {
                admin.createQueue("shop." + i);
            }
            browser.look(WIDE, false);
            browser.open(rig.url() + "#/destinations");
            browser.awaitText("1 to 50 of 120");
            look("destinations");
            browser.value(click("Next"));
            browser.awaitText("51 to 100 of 120");

            browser.press("/", "/");
            browser.type("shop.21");
            browser.awaitText("1 to 10 of 10");
            browser.await("document.activeElement.id === 'search'");
            for (int i = 0;
                    i < 20 && !"queue://shop.210".equals(browser.value("document.activeElement.innerText"));
                    i++) {
                browser.press("Tab", "");
            }
            browser.press("Enter", "\r");
            browser.await("document.querySelector('h1').innerText === 'queue://shop.210'");
        }
    }

    @Test
    void shouldCreateASchedule() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start()) {
            browser.look(WIDE, false);
            browser.open(rig.url() + "#/schedules");
            browser.awaitText("none");
            for (String[] field : new String[][] {
                {"Name", "nightly"}, {"Cron expression", "0 3 * * *"}, {"Destination", "queue://jobs"}
            }) {
                browser.value("document.querySelector('input[aria-label=\"" + field[0] + "\"]').focus()");
                browser.type(field[1]);
            }
            browser.press("Enter", "\r");
            browser.awaitText("nightly created");
            browser.await("document.querySelector('td code')?.innerText === '0 3 * * *'");
            look("schedules");

            browser.open(rig.url() + "#/search");
            browser.value(click("Find"));
            browser.awaitText("EPONA-5003");
            look("search");
        }
    }

    @Test
    void shouldCreateASubscriptionThatStartsInHistory(@TempDir Path directory) throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null)
                        .onDisk(directory.resolve("data"))
                        .start();
                EponaAdmin admin = EponaAdmin.connect(rig.broker().uri())) {
            admin.setTopicProperties("news", true, Map.of("retentionMs", "3600000"));
            browser.look(WIDE, false);
            browser.open(rig.url() + "#/destination/topic%3A%2F%2Fnews");
            browser.awaitText("Durable subscriptions");
            for (String[] field : new String[][] {{"Subscription", "desk"}, {"Start position", "start"}}) {
                browser.value("document.querySelector('input[aria-label=\"" + field[0] + "\"]').focus()");
                browser.type(field[1]);
            }
            browser.press("Enter", "\r");
            browser.awaitText("desk created");
            browser.awaitText("desk\t0");
            look("topic");
        }
    }

    @Test
    void shouldRequeueADeadLetterOnlyAfterConfirmation() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                EponaAdmin admin = EponaAdmin.connect(rig.broker().uri());
                JMSContext context =
                        new EponaConnectionFactory(rig.broker().uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            admin.setQueueProperties("orders", true, Map.of("maxDeliveries", "1"));
            Queue queue = context.createQueue("orders");
            context.createProducer().setProperty("customer", NASTY).send(queue, NASTY);
            context.commit();
            try (JMSConsumer consumer = context.createConsumer(queue)) {
                consumer.receive(TIMEOUT_MS);
                context.rollback();
            }
            browser.look(WIDE, false);
            browser.open(rig.url() + "#/destination/queue%3A%2F%2FDLQ.orders");
            browser.awaitText("too many deliveries, from queue://orders");
            browser.value("document.querySelector('summary').click()");
            browser.awaitText("customer");
            look("dead-letter");
            assertEquals(NASTY, browser.value("document.querySelector('pre').textContent"));
            assertEquals(0, browser.value("document.querySelectorAll('main img, main td b').length"));
            assertNotEquals("hacked", browser.value("document.title"));

            browser.value(click("Send back…"));
            browser.awaitText("Send 1 message of queue://DLQ.orders back");
            browser.photograph(PICTURES.resolve("question.png"));
            browser.value(click("Cancel"));
            browser.await("!document.querySelector('dialog')");
            assertEquals(1, admin.queue("DLQ.orders").messages());

            browser.click("Send back…");
            browser.await("document.querySelector('dialog[open]') !== null");
            browser.press("Enter", "\r");
            browser.awaitText("1 sent back");
            assertEquals(1, admin.queue("orders").messages());
        }
    }

    @Test
    void shouldPauseAQueueWithAReasonThatIsShown() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                EponaAdmin admin = EponaAdmin.connect(rig.broker().uri())) {
            admin.setQueueProperties("orders", true, Map.of("maxMessages", "1000", "atLimit", "refuse"));
            browser.look(WIDE, false);
            browser.open(rig.url() + "#/destination/queue%3A%2F%2Forders");
            browser.awaitText("max messages (refuse)");
            browser.value(click("Pause…"));
            browser.value("document.querySelector('dialog input').focus()");
            browser.type("disk is changed");
            browser.photograph(PICTURES.resolve("pause.png"));
            browser.press("Enter", "\r");

            browser.awaitText("Paused for producers and consumers: disk is changed");
            look("paused");
            browser.value(click("Resume"));
            browser.await("!document.body.innerText.includes('disk is changed')");
        }
    }

    @Test
    void shouldShowTheHeaderInOneRowAndTheMessagesOnTheFirstScreenOfALaptop() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                JMSContext context = new EponaConnectionFactory(rig.broker().uri()).createContext()) {
            context.createProducer().send(context.createQueue("orders"), "only");
            browser.look(1_300, false);
            browser.open(rig.url() + "#/destination/queue%3A%2F%2Forders");
            browser.awaitText("1 to 1");

            browser.await("document.querySelector('summary').getBoundingClientRect().bottom < innerHeight / 2");
            browser.await("document.querySelectorAll('nav a').forEach((each) => each.hidden = false),"
                    + " document.querySelector('header').offsetHeight < 60");
        }
    }

    @Test
    void shouldDisableNextAtTheLastPageOfMessages() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                JMSContext context = new EponaConnectionFactory(rig.broker().uri()).createContext()) {
            for (int i = 0; i < 21; i++) {
                context.createProducer().send(context.createQueue("orders"), "order");
            }
            browser.open(rig.url() + "#/destination/queue%3A%2F%2Forders");
            browser.awaitText("1 to 20");

            browser.value(click("Next"));

            browser.awaitText("21 to 21");
            assertEquals("Next", browser.value("document.querySelector('main button:disabled')?.textContent"));
        }
    }

    @Test
    void shouldFitAPhoneOnEveryPage() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                JMSContext context = new EponaConnectionFactory(rig.broker().uri()).createContext()) {
            context.setClientID("billing-" + "x".repeat(60));
            context.createConsumer(context.createQueue("a.very.long.name." + "of.a.queue.".repeat(12)));
            for (String page : List.of("", "clients", "transactions", "disk")) {
                browser.look(WIDE, false);
                browser.open(rig.url() + "#/" + page);
                browser.await("document.querySelector('main h1') !== null");
                look(page.isEmpty() ? "overview" : page);
            }
            assertNotEquals(background(false), background(true));
        }
    }

    private static Object background(boolean isDark) throws Exception {
        browser.look(WIDE, isDark);
        return browser.value("getComputedStyle(document.body).backgroundColor");
    }
}
