package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.Full;
import io.epona.testing.ManualBlock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's commands for a single broker, from the archive and from the Debian package. */
@Timeout(600)
@Full
class InstallationSystemTest {
    private static final List<String> ORDERS = List.of("one", "two", "three");
    private static final String AS_OPS = " --user ops --password-file ops.password";
    private static final String AS_ADMIN = ". broker/admin.env\n";
    private static final String RUN_SECURED = "epona run --config broker/epona.properties";
    private static final String PACKAGED = "With the Debian package";
    private static final String NEW_JOURNAL = "no journal found";

    @RegisterExtension
    private final ManualSections manual = new ManualSections();

    private DebianMachine machine;

    @BeforeEach
    void boot(@TempDir Path directory) throws Exception {
        machine = DebianMachine.boot(directory);
        machine.run("printf '%s\\n' " + String.join(" ", ORDERS) + " >orders.txt");
    }

    @AfterEach
    void shutDown() {
        if (machine != null) {
            machine.close();
        }
    }

    @Test
    @Follows({"installation.md#Archive", "backup.md#Taking backups", "backup.md#Permissions", "backup.md#Restoring"})
    void shouldRunBackUpAndRestoreFromTheArchive() throws Exception {
        try (ShellCommand broker = startInOwnGroup(manual.block("Archive", 1))) {
            broker.awaitReady();
            machine.set("PATH", machine.run("echo \"$PWD\"/epona-*/bin").getFirst() + ":/usr/bin:/bin");
            machine.run("epona send queue://orders <orders.txt");
            stopGroup();
        }
        machine.run("epona init broker");
        try (ShellCommand broker = startInOwnGroup(RUN_SECURED)) {
            broker.awaitReady();
            machine.run(AS_ADMIN + "epona send queue://orders <orders.txt");
            machine.run(manual.block("Taking backups", 1));
            machine.run(AS_ADMIN + manual.block("Taking backups", 2));
            machine.run("cmp backups/epona/backup.manifest backups/epona-*/backup.manifest");
            machine.set("rights", manual.block("Permissions", 1));
            machine.run("echo \"$rights\" >>broker/rights.txt; echo 'battery staple' >backup.password");
            machine.run(AS_ADMIN + manual.block("Permissions", 2));
            stopGroup();
        }

        machine.run(manual.block("Restoring", 1));

        try (ShellCommand broker = startInOwnGroup(RUN_SECURED)) {
            broker.awaitReady();
            assertEquals(ORDERS, machine.run(AS_ADMIN + "epona receive queue://orders --count 3"));
        }
    }

    /** The shell leads a process group, to which Ctrl-C would go. */
    private ShellCommand startInOwnGroup(String script) throws IOException {
        machine.set("block", "echo $$ >group\n" + script);
        return machine.start("exec setsid --wait bash -ec \"$block\"");
    }

    private void stopGroup() throws Exception {
        machine.run("kill -- -$(cat group)");
        machine.await("! kill -0 -- -$(cat group)");
    }

    @Test
    @Follows({"installation.md#Debian package", "backup.md#" + PACKAGED})
    void shouldServeFromInstallationThroughRestoreAndUpgradeToPurge() throws Exception {
        machine.run(manual.block("Debian package", 1));
        assertTrue(machine.log().matches("(?s).*level=info [^\n]*" + NEW_JOURNAL + ".*"), machine::log);
        machine.run(manual.block(PACKAGED, 1));
        backUpWithThePermissionsOfTheManual();
        machine.run("echo 'after the backup' | epona send queue://orders" + AS_OPS);

        machine.run(manual.block(PACKAGED, 4));
        assertFalse(machine.log().contains(NEW_JOURNAL), machine::log);
        machine.run("sudo apt install ./epona_*_all.deb");

        machine.run("echo end | epona send queue://orders" + AS_OPS);
        assertEquals(
                List.of("one", "two", "three", "end"), machine.run("epona receive queue://orders --count 4" + AS_OPS));
        refuseToStartWithoutTheRestoredJournal();
        machine.run(manual.block("Debian package", 4));
        assertEquals(List.of(), machine.run("""
                for path in /etc/epona /etc/default/epona /usr/share/epona /usr/bin/epona /var/lib/epona /var/cache/epona; do
                    [ ! -e $path ] || echo $path
                done"""));
    }

    private void backUpWithThePermissionsOfTheManual() throws Exception {
        machine.set(
                "rights",
                ManualBlock.readSection("backup.md", "Permissions").getFirst().text());
        machine.run("""
                echo 'correct horse' >ops.password
                echo 'battery staple' >backup.password
                sudo install -o epona -m 600 backup.password /etc/epona
                echo "$rights" | sudo tee /etc/epona/rights.txt
                echo rights=/etc/epona/rights.txt | sudo tee -a /etc/epona/epona.properties""");
        machine.run("exec <ops.password\n" + manual.block("Debian package", 2));
        machine.run(manual.block(PACKAGED, 2));
        machine.await("sudo journalctl -u epona | grep 'users and permissions reloaded'");
        machine.run(manual.block(PACKAGED, 3));
    }

    /** The journal lies one level too high, as after a restore into the service's working directory. */
    private void refuseToStartWithoutTheRestoredJournal() throws Exception {
        machine.run("""
                sudo systemctl stop epona
                sudo mv /var/lib/epona/epona-data/journal /var/lib/epona
                ! sudo systemctl start epona""");
        assertTrue(machine.log().contains("refusing to create a new, empty journal"), machine::log);

        machine.run("sudo -u epona mkdir /var/lib/epona/epona-data/journal; sudo systemctl start epona");
    }
}
