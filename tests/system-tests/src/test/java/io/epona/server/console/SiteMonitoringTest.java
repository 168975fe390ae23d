package io.epona.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.harness.Ports;
import io.epona.server.cli.CliResult;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.testing.Full;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Status, probes, metrics and the console of a primary and its standby. */
@Full
class SiteMonitoringTest {
    private static final String UNREACHABLE = "epona_site_problem{problem=\"unreachable\"} 1";

    private final int firstPort = Ports.next();
    private final int secondPort = Ports.next();

    @TempDir
    private Path directory;

    private MonitoredSite first;
    private MonitoredSite second;

    @BeforeEach
    void start() throws Exception {
        Path users = directory.resolve("users");
        HttpBrokerFixture.addUser(users, "ops", "admin");
        HttpBrokerFixture.addUser(users, "watcher", "monitor");
        HttpBrokerFixture.addUser(users, "app");
        Files.writeString(directory.resolve("password"), HttpBrokerFixture.PASSWORD);
        first = new MonitoredSite(directory, firstPort, secondPort, false);
        first.await("/health/member", 503, "problem=no_role");
        first.await("/metrics", 200, "epona_site_problem{problem=\"no_role\"} 1");
        assertEquals(200, first.get("/health/live", null).statusCode());
        second = new MonitoredSite(directory, secondPort, firstPort, true);
        awaitRoles(first, second, 1);
    }

    @AfterEach
    void stop() {
        second.close();
        first.close();
    }

    private static void awaitRoles(MonitoredSite primary, MonitoredSite standby, int epoch) throws Exception {
        awaitPassive(standby, "standby");
        primary.await("/health/ready", 200);
        primary.await("/metrics", 200, "epona_site_role{role=\"primary\"} 1", "epona_messages ");
        for (MonitoredSite site : List.of(primary, standby)) {
            site.await(
                    "/metrics", 200, "epona_site_epoch " + epoch, "epona_site_lag_bytes 0", "epona_site_lag_seconds ");
            ConsoleRoutesTest.described(site.await("/api/site", 200, "\"findings\":[]"));
        }
    }

    private static void awaitPassive(MonitoredSite site, String role) throws Exception {
        site.await("/health/member", 200, role);
        assertEquals(200, site.get("/health/live", null).statusCode());
        site.await("/health/ready", 503, "site is not the primary: role=" + role);
        site.await("/metrics", 200, "epona_site_role{role=\"" + role + "\"} 1");
        String metrics = site.await("/metrics", 200).body();
        assertTrue(metrics.lines().anyMatch(line -> line.matches("epona_disk_free_bytes [1-9].*")), metrics);
        site.await("/api/cluster", 404);
    }

    private static void assertPrints(CliResult run, int exitCode, String text) {
        assertEquals(exitCode, run.exitCode(), run::toString);
        assertTrue(run.toString().contains(text), run::toString);
    }

    @Test
    void shouldFollowASwitchoverAndRespondOnlyToMonitors() throws Exception {
        assertPrints(first.run("status"), 0, "site.lagBytes");
        assertPrints(second.run("cluster status --site SITE"), 1, "not part of a cluster");

        assertPrints(second.run("site switchover --site SITE"), 0, "epoch=2");

        awaitRoles(second, first, 2);
        assertPrints(second.run("status --json"), 0, "\"site\":{\"role\":\"primary\",\"epoch\":2,");
        for (MonitoredSite site : List.of(first, second)) {
            for (String path : List.of("/api/site", "/metrics")) {
                assertEquals(401, site.get(path, null).statusCode(), path);
                assertEquals(403, site.get(path, "app").statusCode(), path);
            }
        }
    }

    @Test
    void shouldShowALostSiteItsLagAndItsFence() throws Exception {
        first.close();
        second.await("/metrics", 200, UNREACHABLE);
        awaitPassive(second, "standby");

        assertPrints(second.run("site promote --force --site SITE"), 0, "epoch=2");
        second.await("/health/ready", 200);
        assertPrints(second.run("status"), 4, "the other site does not respond");
        Map<?, ?> alone = ConsoleRoutesTest.described(second.await("/api/site", 200));
        for (String field : List.of("lagMs", "lagBytes", "silentMs")) {
            assertTrue(((Number) alone.get(field)).longValue() > 0, alone::toString);
        }

        first = new MonitoredSite(directory, firstPort, secondPort, false);
        awaitPassive(first, "fenced");
        second.await("/metrics", 200, "epona_site_problem{problem=\"fenced\"} 1");
    }

    @Test
    void shouldOpenTheConsoleOfAStandbyOnItsSitePage(@TempDir Path profile) throws Exception {
        Optional<Path> program = HeadlessBrowser.program();
        assumeTrue(program.isPresent(), "no Chromium on the PATH");
        try (HeadlessBrowser browser = HeadlessBrowser.start(program.get(), profile)) {
            browser.signIn(second.url(), "watcher", HttpBrokerFixture.PASSWORD);
            browser.open(second.url());

            browser.awaitText("This site is the standby.");
            browser.await("!document.getElementById('site').hidden && document.getElementById('cluster').hidden");
            ConsoleBrowserTest.look(browser, "site");
        }
    }
}
