package io.epona.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.http.HttpBrokerFixture;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mistake in the permissions file stays visible to monitoring until it is corrected. */
class PermissionsFileMonitoringTest {
    @TempDir
    private Path directory;

    private HttpBrokerFixture start(String rules) throws Exception {
        Path users = directory.resolve("users.txt");
        HttpBrokerFixture.addUser(users, "ops", "admin");
        return new HttpBrokerFixture(users).withRights(write(rules)).start();
    }

    private Path write(String rules) throws Exception {
        return Files.writeString(directory.resolve("rights.txt"), rules);
    }

    private static String findings(HttpBrokerFixture rig) throws Exception {
        return ConsoleRoutesTest.described(rig.ask("GET", "/api/overview", "ops"))
                .get("findings")
                .toString();
    }

    private static boolean hasFailedReload(HttpBrokerFixture rig) throws Exception {
        return rig.ask("GET", "/metrics", "ops").body().contains("\nepona_reload_failed 1");
    }

    @Test
    void shouldReportADenyRuleThatProtectsNothingWhileItIsLoaded() throws Exception {
        try (HttpBrokerFixture rig = start("allow * send queue://a.>\ndeny * all queue://payroll\u00A0\n")) {
            String found = findings(rig);
            assertTrue(found.contains("invisible character: pattern=payroll"), found);

            write("allow * send queue://a.>\ndeny * all queue://payroll.#\n");
            rig.broker().reload();

            assertEquals("[]", findings(rig));
        }
    }

    @Test
    void shouldKeepTheRulesInForceIfAReloadFindsAHiddenDenyRule() throws Exception {
        try (HttpBrokerFixture rig = start("allow * send queue://a\n")) {
            write("allow * all queue://#\ndeny * all queue://payroll\n");
            rig.ask("POST", "/api/reload", "ops");

            String found = findings(rig);
            assertTrue(found.matches(".*previous files stay in force.* line=2 .* hiddenByLine=1.*"), found);
        }
    }

    @Test
    void shouldExportAFailedReloadUntilTheFileIsCorrected() throws Exception {
        try (HttpBrokerFixture rig = start("allow * send queue://a\n")) {
            assertFalse(hasFailedReload(rig));

            write("allow everything\n");
            rig.ask("POST", "/api/reload", "ops");
            assertTrue(hasFailedReload(rig));

            write("allow * send queue://b\n");
            rig.broker().reload();
            assertFalse(hasFailedReload(rig));
        }
    }
}
