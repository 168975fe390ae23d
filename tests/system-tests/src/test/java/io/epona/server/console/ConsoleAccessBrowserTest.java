package io.epona.server.console;

import static io.epona.server.console.ConsoleBrowserTest.click;
import static io.epona.server.console.ConsoleBrowserTest.look;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.server.text.JsonWriter;
import io.epona.testing.Full;
import jakarta.jms.JMSContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The console's pages and actions for users with different permissions. Screenshots are in {@code target/console}. */
@Full
class ConsoleAccessBrowserTest {
    private static final String ORDERS = "#/destination/queue%3A%2F%2Forders";
    private static final String NEWS = "#/destination/topic%3A%2F%2Fnews";
    private static final String ARCHIVE = "#/subscription/%5B%22%22%2C%22archive%22%5D";
    private static final String RULES = """
            allow shop send,browse queue://orders
            allow shop receive topic://news
            allow desk administer queue://orders topic://news
            """;

    @TempDir
    private static Path directory;

    private static HeadlessBrowser browser;
    private static HttpBrokerFixture rig;
    private static Path rights;

    @BeforeAll
    static void start() throws Exception {
        Optional<Path> program = HeadlessBrowser.program();
        assumeTrue(program.isPresent(), "no Chromium on the PATH");
        Path users = directory.resolve("users.txt");
        HttpBrokerFixture.addUser(users, "ops", "admin");
        HttpBrokerFixture.addUser(users, "watch", "monitor");
        HttpBrokerFixture.addUser(users, "alice", "shop");
        HttpBrokerFixture.addUser(users, "dora", "desk");
        HttpBrokerFixture.addUser(users, "newcomer", "trainee");
        rights = Files.writeString(directory.resolve("rights.txt"), RULES);
        rig = new HttpBrokerFixture(users).withRights(rights).start();
        for (String change : new String[] {
            "destinations/create?destination=queue://orders",
            "messages/send?destination=queue://orders",
            "subscriptions/create?topic=news&subscription=archive",
            "schedules/create?name=orders&cron=0+3+1+1+*&destination=queue://orders",
            "schedules/create?name=payroll&cron=0+3+1+1+*&destination=queue://payroll"
        }) {
            ConsoleRoutesTest.described(rig.ask("POST", "/api/" + change, "ops"));
        }
        browser = HeadlessBrowser.start(program.get(), directory.resolve("profile"));
        browser.look(1200, false);
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
        }
        if (rig != null) {
            rig.close();
        }
    }

    private static void signIn(String user) throws Exception {
        browser.signIn(rig.url(), user, HttpBrokerFixture.PASSWORD);
        browser.open(rig.url());
        browser.awaitText("Signed in as " + user);
    }

    private static void awaitVisible(String selector, String... labels) throws Exception {
        browser.await("[...document.querySelectorAll('" + selector + "')].filter((each) => each.checkVisibility())"
                + ".map((each) => each.textContent).join() === " + JsonWriter.quoted(String.join(",", labels)));
    }

    /** Opens a page, and expects exactly these buttons, apart from those that sort, and no error. */
    private static void assertOffers(String page, String text, String... buttons) throws Exception {
        assertOffersNoError(page, text);
        awaitVisible("main button:not(th *)", buttons);
    }

    private static void assertOffersNoError(String page, String text) throws Exception {
        browser.value("location.hash = '" + page + "'");
        browser.awaitText(text);
        awaitVisible("#state.bad, #outage, .note .bad");
    }

    @Test
    void shouldOfferAnAdministratorEverything() throws Exception {
        signIn("ops");

        awaitVisible(
                "nav a",
                "Overview",
                "Destinations",
                "Subscriptions",
                "Search",
                "Schedules",
                "Clients",
                "Users",
                "Transactions",
                "Journal");
        assertOffers("#/destinations", "queue://orders", "Previous", "Next", "New…");
        assertOffers(
                ORDERS,
                "1 to 1",
                "Pause…",
                "Settings…",
                "Send…",
                "Delete…",
                "Move…",
                "Replay…",
                "Purge…",
                "Show",
                "Previous",
                "Next",
                "Add route…",
                "List delayed messages");
        assertOffers("#/schedules", "payroll", "Create", "Delete…", "Delete…");
    }

    @Test
    void shouldOfferAMonitorNoChange() throws Exception {
        signIn("watch");

        awaitVisible("nav a", "Overview", "Destinations", "Subscriptions", "Search", "Schedules", "Clients", "Journal");
        assertOffers("#/destinations", "queue://orders", "Previous", "Next");
        assertOffers("#/clients", "in-VM");
        assertOffers("#/schedules", "payroll");
        assertOffers(ARCHIVE, "Durable subscription to");
        assertOffers(NEWS, "Durable subscriptions", "Settings…");
        assertOffers(ORDERS, "queue://orders", "Settings…");
        browser.value(click("Settings…"));
        awaitVisible("dialog button", "Close");
        awaitVisible("dialog :is(input, select):enabled");
        look(browser, "settings-read-only");
    }

    @Test
    void shouldOfferAnAdministratorOfDestinationsOnlyThose() throws Exception {
        signIn("dora");

        awaitVisible("nav a", "Destinations", "Subscriptions", "Search", "Schedules");
        assertOffers("#/destinations", "queue://orders", "Open…", "Previous", "Next");
        assertOffers(
                ORDERS,
                "in flight",
                "Pause…",
                "Settings…",
                "Delete…",
                "Move…",
                "Replay…",
                "Purge…",
                "Add route…",
                "List delayed messages");
        assertOffers(NEWS, "Durable subscriptions", "Pause…", "Settings…", "Delete…", "Seek…", "Add route…");
        assertOffers(ARCHIVE, "Durable subscription to", "Seek…", "Purge…", "Delete…");
        assertOffers("#/schedules", "queue://orders", "Delete…");
    }

    @Test
    void shouldOfferAnApplicationUserWhatTheRulesAllow() throws Exception {
        signIn("alice");

        awaitVisible("nav a", "Destinations");
        assertOffers("#/destinations", "open a destination by its name", "Open…");
        assertOffers(ORDERS, "1 to 1", "Send…", "Show", "Previous", "Next");
        assertOffers(NEWS, "topic://news", "Create", "Open subscription…");
        assertOffers(ARCHIVE, "no messages", "Delete…", "Show", "Previous", "Next");
    }

    @Test
    void shouldLetAnAdministratorWhoMayNotBrowsePurgeByASelector() throws Exception {
        ConsoleRoutesTest.described(
                rig.ask("POST", "/api/messages/send?destination=queue://orders&property=kind=old", "ops"));
        signIn("dora");
        browser.value("location.hash = '" + ORDERS + "'");
        browser.awaitText("Listing the messages needs the permission browse on queue://orders.");

        browser.fill("[aria-label=Selector]", "kind = 'old'");
        browser.click("Purge…");
        browser.awaitText("Remove 1 message of queue://orders matching kind = 'old'?");
        browser.click("Remove");

        browser.awaitText("1 removed");
        browser.awaitText("1\nmessages");
        look(browser, "administer-only");
    }

    @Test
    void shouldLetAReceiverCreateReachAndDeleteASubscription() throws Exception {
        signIn("alice");
        browser.value("location.hash = '" + NEWS + "'");
        browser.awaitText("Open subscription…");
        browser.fill("[aria-label=Subscription]", "mine");
        browser.click("Create");
        browser.awaitText("Durable subscription to");
        browser.click("topic://news");
        browser.click("Open subscription…");
        browser.fill("dialog [aria-label=Name]", "mine");
        browser.click("Open");
        browser.awaitText("Durable subscription to");

        browser.click("Delete…");
        browser.click("Delete");

        browser.awaitText("mine deleted, 0 messages discarded");
        assertEquals(
                0,
                ConsoleRoutesTest.described(rig.ask("GET", "/api/subscriptions?subscription=mine", "ops"))
                        .get("total"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            alice | clients                   | This page needs the role monitor.
            alice | subscriptions             | This page needs the role monitor, or the permission administer on a destination.
            watch | users                     | This page needs the permission administer on broker.
            dora  | connection/1              | This page needs the role monitor.
            alice | destination/payroll       | Listing the messages needs the permission browse on queue://payroll.
            alice | destination/topic://other | Using a subscription needs the permission receive on topic://other.
            watch | destination/orders        | Listing the messages needs the permission browse on queue://orders.
            """)
    void shouldNameTheMissingPermission(String user, String page, String text) throws Exception {
        signIn(user);

        assertOffersNoError("#/" + page, text);
    }

    @Test
    void shouldFollowAReloadOfThePermissions() throws Exception {
        signIn("newcomer");
        assertOffers(ORDERS, "Statistics need");

        Files.writeString(rights, "allow trainee browse queue://orders\n", StandardOpenOption.APPEND);
        try (EponaAdmin admin = EponaAdmin.connect(rig.broker().uri(), "ops", HttpBrokerFixture.PASSWORD)) {
            admin.reload();
        }

        browser.awaitText("1 to 1");
        awaitVisible("main button", "Show", "Previous", "Next");
    }

    @Test
    void shouldOfferAnAnonymousUserToSignIn() throws Exception {
        ServerConfiguration settings = ServerConfiguration.defaults()
                .override(ConfigKey.USERS, directory.resolve("users.txt"))
                .override(ConfigKey.ANONYMOUS, true);
        try (HttpBrokerFixture open = HttpBrokerFixture.of(settings).start()) {
            browser.open(open.url());

            awaitVisible("button", "Sign in", "Open…");
            look(browser, "anonymous");
            assertEquals(401, open.get("/api/me?signIn=true").statusCode());
            browser.signIn(open.url(), "ops", HttpBrokerFixture.PASSWORD);
            browser.open(open.url());
            browser.awaitText("Signed in as ops (admin)");
        }
    }

    @Test
    void shouldShowTheBudgets() throws Exception {
        signIn("watch");

        browser.await(
                "/B of [\\d.]+ [MG]iB\\s+heap budget, \\d+% used\\s+The JVM uses \\d/.test(document.body.innerText)");
        browser.await("/\\d of [\\d,]+\\s+file descriptor budget/.test(document.body.innerText)");
        look(browser, "budgets");
        assertEquals(
                "false,true,true",
                browser.value("import('./budgets.js').then(({ budgets }) => [...budgets({ process: {}, status: {"
                        + " heapBudgetUsedBytes: 79, heapBudgetBytes: 100, sockets: 80, socketBudget: 100,"
                        + " socketBufferBytes: 81, socketBufferBudgetBytes: 100 } }).querySelectorAll('b')]"
                        + ".map((each) => each.className === 'bad').join())"));
    }

    @Test
    void shouldShowAConnectionUntilItIsClosed() throws Exception {
        try (JMSContext context =
                new EponaConnectionFactory(rig.broker().uri()).createContext("alice", HttpBrokerFixture.PASSWORD)) {
            context.setClientID("<b>billing</b>");
            context.createConsumer(context.createTopic("news"), "region = 'eu'");
            signIn("ops");
            browser.value("location.hash = '#/clients'");
            browser.awaitText("<b>billing</b>");

            browser.value(
                    "[...document.querySelectorAll('td a')].find((each) => each.text.includes('billing')).click()");

            browser.awaitText("Connection <b>billing</b>");
            browser.awaitText("topic://news\t–\tregion = 'eu'");
            look(browser, "connection");
            browser.value(click("Close…"));
            browser.value(click("Close"));
            browser.awaitText("This connection is closed.");
        }
    }
}
