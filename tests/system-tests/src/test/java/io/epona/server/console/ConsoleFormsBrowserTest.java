package io.epona.server.console;

import static io.epona.server.console.ConsoleBrowserTest.click;
import static io.epona.server.console.ConsoleBrowserTest.look;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.testing.Full;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console's charts, forms and values in a real browser. Its pictures are in {@code target/console}. */
@Full
class ConsoleFormsBrowserTest {
    private static final String ORDERS = "#/destination/queue%3A%2F%2Forders";

    @TempDir
    private static Path profile;

    private static HeadlessBrowser browser;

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

    @Test
    void shouldChartWhatHappenedBeforeThePageWasOpened(@TempDir Path directory) throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null)
                        .onDisk(directory.resolve("data"))
                        .start();
                JMSContext context = new EponaConnectionFactory(rig.broker().uri()).createContext()) {
            rig.broker().sampleMetrics(Duration.ofMillis(200));
            for (int i = 0; i < 7; i++) {
                context.createProducer().send(context.createQueue("orders"), "saddle");
            }
            browser.open(rig.url());

            browser.await("document.querySelectorAll('figure canvas').length === 3");
            browser.await("/messages\\s*7/.test(document.querySelectorAll('.u-legend')[1].textContent)");
            look(browser, "charts");
            assertEquals(
                    true,
                    browser.value(
                            "performance.getEntriesByType('resource').every((each) => each.name.startsWith(location.origin))"));
        }
    }

    @Test
    void shouldSendAMessageAndShowItsValuesExactly() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                EponaAdmin admin = EponaAdmin.connect(rig.broker().uri())) {
            admin.createQueue("orders");
            browser.open(rig.url() + ORDERS);
            browser.awaitText("Send…");
            browser.value(click("Send…"));
            browser.fill("dialog textarea", "{\"id\":9007199254740993,\"2\":[1.10,{}],\"1\":\"<b>a, \\\"b\\\"</b>\"}");
            browser.fill("dialog textarea[placeholder]", "id:long=many");
            browser.value(click("Send"));
            browser.awaitText("id:long=many");
            look(browser, "send");
            browser.fill(
                    "dialog textarea[placeholder]",
                    "id:long=9007199254740993\nratio:double=NaN\nzero:float=-0.0\nnote=<i>a  b</i>");
            browser.value(click("Send"));

            browser.await("document.querySelector('summary') !== null");
            browser.value("document.querySelector('summary').click()");
            for (String row : List.of(
                    "id\t9007199254740993\tlong",
                    "ratio\tNaN\tdouble",
                    "zero\t-0.0\tfloat",
                    "note\t<i>a  b</i>\tstring")) {
                browser.awaitText(row);
            }
            browser.value(click("JSON"));
            assertEquals(
                    "{\n  \"id\": 9007199254740993,\n  \"2\": [\n    1.10,\n    {}\n  ],\n  \"1\": \"<b>a, \\\"b\\\"</b>\"\n}",
                    browser.value("document.querySelector('pre').textContent"));
            browser.value("document.querySelector('summary').scrollIntoView()");
            look(browser, "exact");
            assertEquals(
                    "9,007,199,254,740,993",
                    browser.value("Promise.all([import('./exact.js'), import('./page.js')])"
                            + ".then(([exact, page]) => page.count(exact.parseJson('[9007199254740993]')[0]))"));
        }
    }

    @Test
    void shouldPurgeByASelectorThatWasOnlyTyped() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                JMSContext context = new EponaConnectionFactory(rig.broker().uri()).createContext()) {
            Queue orders = context.createQueue("orders");
            context.createProducer().setProperty("kind", "old").send(orders, "saddle");
            context.createProducer().setProperty("kind", "new").send(orders, "bridle");
            context.createConsumer(orders, "kind = 'rare'");
            browser.open(rig.url() + ORDERS);
            browser.awaitText("bridle");
            browser.awaitText("kind = 'rare'");

            browser.fill("[aria-label=Selector]", "kind = 'old'");
            browser.value(click("Purge…"));
            browser.awaitText("matching kind = 'old'?");
            browser.value(click("Remove"));

            browser.awaitText("1 removed");
            look(browser, "selectors");
            assertEquals("bridle", context.createConsumer(orders).receiveBody(String.class, 30_000));
        }
    }

    @Test
    void shouldSaveOnlyTheEditedSettings() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                EponaAdmin admin = EponaAdmin.connect(rig.broker().uri())) {
            admin.setQueueProperties("orders", true, Map.of("maxDeliveries", "3", "atLimit", "refuse"));
            browser.open(rig.url() + ORDERS);
            browser.awaitText("Settings…");
            browser.value(click("Settings…"));
            browser.fill("[name=maxDeliveries]", "");
            browser.fill("[name=maxMessages]", "many");
            browser.value("document.querySelector('dialog [type=checkbox]').click()");
            browser.value(click("Save"));
            browser.awaitText("EPONA-2010");
            look(browser, "settings");

            admin.setQueueProperties("orders", false, Map.of("atLimit", "block"));
            browser.fill("[name=maxMessages]", "1000");
            browser.press("Enter", "\r");

            browser.awaitText("maxMessages saved");
            assertEquals(
                    Map.of("maxMessages", "1000", "deadLetterQueue", "", "atLimit", "block"),
                    admin.queue("orders").properties());
        }
    }

    @Test
    void shouldAddAndDeleteARoute() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                EponaAdmin admin = EponaAdmin.connect(rig.broker().uri())) {
            admin.createQueue("orders");
            browser.open(rig.url() + ORDERS);
            browser.awaitText("Add route…");
            browser.value(click("Add route…"));
            browser.fill("[name=route]", "audit");
            browser.fill("[name=targets]", "audit, topic://events");
            browser.fill("dialog [name=selector]", "amount > 100");
            browser.value(click("Save"));
            String route = "copy queue://audit, topic://events where amount > 100";
            browser.awaitText(route);
            look(browser, "routes");
            assertEquals(Map.of("route.audit", route), admin.queue("orders").properties());

            browser.value(click("Delete route…"));
            browser.value("document.querySelector('dialog [value=yes]').click()");
            browser.awaitText("route audit deleted");
            assertEquals(Map.of(), admin.queue("orders").properties());
        }
    }

    @Test
    void shouldShowEffectivePermissionsWithTheirRules(@TempDir Path directory) throws Exception {
        Path users = directory.resolve("users.txt");
        HttpBrokerFixture.addUser(users, "ops", "admin");
        HttpBrokerFixture.addUser(users, "<b>a/b</b>", "shop");
        Path rights = Files.writeString(
                directory.resolve("rights.txt"), "deny * all queue://payroll\nallow shop send,create queue://#\n");
        try (HttpBrokerFixture rig =
                new HttpBrokerFixture(users).withRights(rights).start()) {
            rig.ask("POST", "/api/destinations/create?destination=queue://orders", "ops");
            browser.signIn(rig.url(), "ops", HttpBrokerFixture.PASSWORD);
            browser.open(rig.url() + "#/users");
            browser.awaitText("<b>a/b</b>\tshop");
            look(browser, "users");

            browser.value("document.querySelector('td a').click()");
            browser.awaitText("queue://orders\tyes (line 2)\tno (no rule)");
            look(browser, "permissions");
            browser.fill("#search", "queue://payroll");
            browser.press("Enter", "\r");
            browser.awaitText("deny * all queue://payroll");
        }
    }

    @Test
    void shouldNameTheBrokerAndShowTimesInTheChosenZone() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start()) {
            Object name = ConsoleRoutesTest.described(rig.get("/api/broker")).get("name");
            browser.open(rig.url());
            browser.value("localStorage.setItem('timeZone', 'Asia/Tokyo')");
            browser.open(rig.url() + "#/clients");
            browser.awaitText(" GMT+9");
            browser.awaitText("Epona\n" + name);
            assertTrue(browser.value("document.title").toString().startsWith(name.toString()));

            browser.value("{ const zone = document.getElementById('zone'); zone.value = 'UTC'; zone.onchange(); }");

            browser.await("/\\d UTC/.test(document.body?.innerText)");
        }
    }

    @Test
    void shouldOfferAnApplicationUserOnlySendingAndBrowsing(@TempDir Path directory) throws Exception {
        Path users = directory.resolve("users.txt");
        HttpBrokerFixture.addUser(users, "alice", "shop");
        Path rights = Files.writeString(
                directory.resolve("rights.txt"), "allow shop send,create,receive,browse queue://orders.#\n");
        try (HttpBrokerFixture rig =
                new HttpBrokerFixture(users).withRights(rights).start()) {
            rig.ask("POST", "/api/destinations/create?destination=queue://orders", "alice");
            browser.signIn(rig.url(), "alice", HttpBrokerFixture.PASSWORD);
            browser.open(rig.url());
            browser.awaitText("Only the destinations that you administer are listed");
            browser.value(click("Open…"));
            browser.fill("dialog input", "queue://orders");
            browser.press("Enter", "\r");

            browser.awaitText("Statistics need the role monitor");
            browser.value(click("Send…"));
            browser.fill("dialog textarea", "saddle");
            browser.value(click("Send"));
            browser.await("document.querySelector('summary') !== null");
            browser.value("document.querySelector('summary').click()");
            browser.awaitText("Hex");

            look(browser, "application-user");
            String text = browser.value("document.body.innerText").toString();
            for (String misleading : List.of("does not exist", "Move…", "Purge…", "Delete…", "Remove…", "Last hour")) {
                assertFalse(text.contains(misleading), text);
            }
        }
    }

    @Test
    void shouldAnnounceTheFirstSampleOnlyIfThereIsNone() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start()) {
            browser.open(rig.url() + ORDERS);
            browser.awaitText("This destination does not exist.");

            assertEquals(
                    "Loading…",
                    browser.value("import('./charts.js').then(({ charts, rateChart }) =>"
                            + " charts([rateChart]).root.querySelector('p').textContent)"));
        }
    }
}
