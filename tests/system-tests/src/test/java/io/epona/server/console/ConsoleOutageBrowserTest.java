package io.epona.server.console;

import static io.epona.server.console.ConsoleBrowserTest.look;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.cli.CliProcess;
import io.epona.testing.Full;
import jakarta.jms.JMSContext;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console of a broker process that stops, freezes and returns. Screenshots are in {@code target/console}. */
@Full
class ConsoleOutageBrowserTest {
    private static final String OUTDATED = "The broker does not respond. The figures on this page are from 20";

    @TempDir
    private static Path profile;

    private static HeadlessBrowser browser;

    private final int port = Ports.next();
    private final String url = "http://127.0.0.1:" + port + "/";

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

    private CliProcess startBroker() throws Exception {
        return CliProcess.start("run", "--memory", "--port", "0", "--http-port", "" + port);
    }

    private static void signal(CliProcess broker, String name) throws Exception {
        assertEquals(
                0,
                new ProcessBuilder("sh", "-c", "kill -" + name + " " + broker.pid())
                        .start()
                        .waitFor());
    }

    @Test
    void shouldClaimNoHealthForAStoppedBroker() throws Exception {
        try (CliProcess broker = startBroker()) {
            broker.awaitReady();
            browser.open(url);
            browser.awaitText("No problems found.");
            browser.awaitRefresh();
        }

        browser.awaitText(OUTDATED);
        String text = browser.value("document.body.innerText").toString();
        assertFalse(text.contains("Healthy") || text.contains("No problems"), text);
        look(browser, "stopped");
        try (CliProcess broker = startBroker()) {
            broker.awaitReady();
            browser.awaitText("No problems found.");
            browser.awaitNoText("does not respond");
        }
    }

    @Test
    void shouldReportAFrozenBrokerInADialogAndOnTheSearchPage() throws Exception {
        try (CliProcess broker = startBroker()) {
            broker.awaitReady();
            browser.open(url + "#/destinations");
            browser.click("New…");
            browser.awaitRefresh();

            signal(broker, "STOP");
            browser.await("document.querySelector('dialog').innerText.includes('" + OUTDATED + "')");
            look(browser, "frozen");
            signal(broker, "CONT");
            browser.awaitNoText("does not respond");

            browser.value("location.hash = '#/search'");
            browser.awaitRefresh();
            signal(broker, "STOP");
            browser.awaitText(OUTDATED);
            signal(broker, "CONT");
        }
    }

    @Test
    void shouldReloadTheMessagesAfterARestart() throws Exception {
        try (CliProcess broker = startBroker();
                JMSContext context = new EponaConnectionFactory(broker.awaitReady()).createContext()) {
            context.createProducer().send(context.createQueue("orders"), "saddle");
            browser.open(url + "#/destination/orders");
            browser.awaitText("saddle");
        }
        browser.awaitText("does not respond");

        try (CliProcess broker = startBroker();
                JMSContext context = new EponaConnectionFactory(broker.awaitReady()).createContext()) {
            context.createProducer().send(context.createQueue("orders"), "bridle");

            browser.awaitText("bridle");
            browser.awaitNoText("saddle");
        }
    }
}
