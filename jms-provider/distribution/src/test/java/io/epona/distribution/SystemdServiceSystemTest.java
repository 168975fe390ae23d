package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.epona.testing.Full;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the unit and the maintainer scripts of the Debian package under systemd. */
@Full
class SystemdServiceSystemTest {
    private static final String IS_READY = PackagedCluster.HTTP + "/health/ready";
    private static final String REINSTALL = "sudo apt install ./epona_*_all.deb";
    private static final String NODE =
            "cluster.node=0 cluster.logLength=64MB cluster.members=mq0:7670,10.7.0.2:7670,10.7.0.3:7670";

    private static DebianMachine template;

    private DebianMachine machine;

    @BeforeAll
    static void install(@TempDir Path directory) throws Exception {
        template = DebianMachine.boot(directory);
        template.run("sudo update-alternatives --set java /usr/lib/jvm/java-21-openjdk-*/bin/java");
        template.run(REINSTALL);
        template.powerOff();
    }

    @AfterAll
    static void shutDownTemplate() {
        if (template != null) {
            template.close();
        }
    }

    @BeforeEach
    void boot() throws Exception {
        machine = template.copy("10.7.0.1");
    }

    @AfterEach
    void shutDown() {
        if (machine != null) {
            machine.close();
        }
    }

    @Test
    void shouldRunOnJava25ThoughTheDefaultIsOlder() throws Exception {
        machine.await(IS_READY);

        assertLinesMatch(List.of("openjdk 21\\..*"), machine.run("java --full-version"));
        machine.run("tr '\\0' ' ' </proc/" + property("MainPID")
                + "/cmdline | grep '^/usr/lib/jvm/java-[1.]*25.*EponaCli run'");
        assertLinesMatch(List.of("Epona .* on Java 25"), machine.run("epona --version"));
    }

    @Test
    void shouldBeReadyWhenARestartReturns() throws Exception {
        machine.run("sudo systemctl restart epona; " + IS_READY);

        assertEquals("infinity", property("TimeoutStartUSec"), "a long recovery is not interrupted");
    }

    @ParameterizedTest
    @ValueSource(strings = {"resumeGraceMs=soon", NODE + " cluster.tls.required=false users=missing.txt"})
    void shouldFailARestartWithABrokenConfiguration(String settings) throws Exception {
        machine.run("cp /etc/epona/epona.properties good; echo 10.7.0.1 mq0 | sudo tee -a /etc/hosts");
        configure(settings + " data=other/data");

        machine.run("! sudo systemctl restart epona");

        machine.run("sudo journalctl --sync; sudo journalctl -u epona | grep -E 'resumeGraceMs|missing.txt'");
        machine.run("sudo cp good /etc/epona/epona.properties; sudo systemctl restart epona; " + IS_READY);
    }

    @Test
    void shouldOutlastAnAddressThatIsLateAtBoot() throws Exception {
        configure("host=192.0.2.77");
        machine.reboot();
        machine.await("[ $(systemctl show -P NRestarts epona) -ge 2 ]");
        assertEquals("0", property("StartLimitIntervalUSec"), "systemd never gives up");
        assertEquals("activating", property("ActiveState"), machine::log);

        machine.run("sudo ip address add 192.0.2.77/24 dev eth0");

        machine.await("systemctl is-active epona");
        machine.run("epona send queue://orders --count 1 --url epona://192.0.2.77");
    }

    @Test
    void shouldStartANodeWithoutAQuorumOrItsName() throws Exception {
        configure(NODE + " data=node/data");

        machine.run("sudo systemctl restart epona; " + PackagedCluster.HTTP + "/health/live; ! " + IS_READY);

        machine.await("sudo journalctl -u epona | grep 'host name does not resolve'");
        machine.run("echo 10.7.0.1 mq0 | sudo tee -a /etc/hosts");
        machine.await("ss -Hltn 'sport = 7670' | grep .");
    }

    @Test
    void shouldRestartAKilledBrokerWithItsMessages() throws Exception {
        machine.run("echo order | epona send queue://orders; sudo systemctl kill --signal KILL epona");

        machine.await("[ $(systemctl show -P NRestarts epona) = 1 ] && systemctl is-active epona");

        assertEquals(List.of("order"), machine.run("epona receive queue://orders --count 1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"enable", "disable"})
    void shouldRestartARunningServiceInAReinstall(String atBoot) throws Exception {
        machine.run("sudo systemctl " + atBoot + " epona");
        String invocation = property("InvocationID");

        machine.run(REINSTALL + "; " + IS_READY);

        assertNotEquals(invocation, property("InvocationID"));
        assertEquals(atBoot + "d", property("UnitFileState"));
    }

    @Test
    void shouldNotStartADisabledServiceInAReinstall() throws Exception {
        machine.run("sudo systemctl disable --now epona; " + REINSTALL);

        assertEquals("inactive", property("ActiveState"));
    }

    @Test
    void shouldServeItsMessagesAfterARemovalAndANewInstallation() throws Exception {
        machine.run("echo order | epona send queue://orders; sudo apt remove epona; ! " + IS_READY);

        machine.run(REINSTALL + "; " + IS_READY);

        assertEquals(List.of("order"), machine.run("epona receive queue://orders --count 1"));
        assertEquals("enabled", property("UnitFileState"));
    }

    private void configure(String settings) throws Exception {
        machine.run("printf '%s\\n' " + settings + " | sudo tee -a /etc/epona/epona.properties");
    }

    private String property(String name) throws Exception {
        return machine.run("systemctl show -P " + name + " epona").getFirst();
    }
}
