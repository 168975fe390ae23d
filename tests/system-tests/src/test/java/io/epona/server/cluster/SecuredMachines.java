package io.epona.server.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.replica.ClusterView;
import io.epona.cluster.AeronAgreement;
import io.epona.cluster.ClusterMember;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.harness.CommandResult;
import io.epona.harness.Jdk;
import io.epona.harness.Ports;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.cli.CliProcess;
import io.epona.server.cli.CliResult;
import io.epona.server.cli.EponaCli;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.server.monitor.ClusterReportReader;
import io.epona.system.jvm.QuickJvm;
import io.epona.testing.production.SmallDisk;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Node processes with users and TLS between them. Each machine has a loopback address, a certificate and a file of its
 * own.
 */
final class SecuredMachines implements AutoCloseable {
    private static final int COUNT = 5;

    private final Path directory;
    private final Path secrets;
    private final List<Integer> clientPorts = new ArrayList<>();
    private final Map<Integer, List<String>> moreSettings = new HashMap<>();
    private final List<String> addresses = new ArrayList<>();
    private final Map<Integer, CliProcess> processes = new HashMap<>();
    private final Map<Integer, SmallDisk> disks = new HashMap<>();

    /** @param secrets the directory of {@link #createSecrets} */
    SecuredMachines(Path directory, Path secrets) throws IOException {
        this.directory = directory;
        this.secrets = secrets;
        for (int machine = 0; machine < COUNT; machine++) {
            clientPorts.add(Ports.next());
            addresses.add(host(machine) + ":" + Ports.nextRange(ClusterMember.PORTS));
            Files.createDirectories(home(machine));
        }
    }

    private static String host(int machine) {
        return "127.0.0." + (2 + machine);
    }

    /** Creates the users, a self-signed certificate for each machine, and a truststore with all of those. */
    static void createSecrets(Path secrets) throws Exception {
        HttpBrokerFixture.addUser(secrets.resolve("users"), "ops", "admin");
        HttpBrokerFixture.addUser(secrets.resolve("users"), "watch", "monitor");
        String password = HttpBrokerFixture.PASSWORD;
        Files.writeString(secrets.resolve("password"), password);
        StringBuilder trusted = new StringBuilder();
        for (int machine = 0; machine < COUNT; machine++) {
            Path store = secrets.resolve(machine + ".p12");
            List<String> command = new ArrayList<>(
                    List.of(Jdk.tool("keytool"), "-keystore", store.toString(), "-storepass", password));
            command.addAll(List.of(
                    "-J-XX:TieredStopAtLevel=1 -genkeypair -keyalg EC -alias node -dname CN=%1$s -ext san=ip:%1$s"
                            .formatted(host(machine))
                            .split(" ")));
            CommandResult.run(new ProcessBuilder(command)).requireSuccess();
            byte[] certificate = KeyStore.getInstance(store.toFile(), password.toCharArray())
                    .getCertificate("node")
                    .getEncoded();
            trusted.append("-----BEGIN CERTIFICATE-----\n")
                    .append(Base64.getMimeEncoder().encodeToString(certificate))
                    .append("\n-----END CERTIFICATE-----\n");
        }
        Files.writeString(secrets.resolve("trusted.pem"), trusted);
    }

    Path home(int machine) {
        return directory.resolve("machine" + machine);
    }

    String members(List<Integer> machines) {
        return machines.stream().map(addresses::get).collect(Collectors.joining(","));
    }

    String url() {
        return clientPorts.stream()
                .map(port -> "127.0.0.1:" + port)
                .collect(Collectors.joining(",", "epona://", "?connectTimeoutMs=60000"));
    }

    /** Makes the last machine a primary, and the others its standby. Returns their site ports. */
    String configureSites() {
        List<Integer> ports = Stream.generate(Ports::next).limit(COUNT).toList();
        String standby =
                ports.stream().limit(COUNT - 1).map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        for (int machine = 0; machine < COUNT; machine++) {
            boolean isStandby = machine < COUNT - 1;
            moreSettings.put(
                    machine,
                    List.of(
                            "site.port=" + ports.get(machine),
                            "site.partner=" + (isStandby ? "127.0.0.1:" + ports.get(COUNT - 1) : standby),
                            "site.standby=" + isStandby,
                            "site.user=ops",
                            "site.passwordFile=" + secrets.resolve("password")));
        }
        return standby;
    }

    /** Gives these machines their list, and starts those that are not started. One alone is a single broker. */
    void configureAndStart(List<Integer> machines) throws IOException {
        for (int machine : machines) {
            List<String> lines = new ArrayList<>(moreSettings.getOrDefault(machine, List.of()));
            lines.addAll(List.of(
                    "port=" + clientPorts.get(machine),
                    "data=" + home(machine).resolve("data"),
                    "audit=" + home(machine).resolve("audit"),
                    "users=" + secrets.resolve("users"),
                    "journal.segmentLength=4MB"));
            if (machines.size() > 1) {
                lines.addAll(List.of(
                        "cluster.logLength=64MB",
                        "cluster.heartbeatTimeoutMs=2s",
                        "cluster.tls.certificate=" + secrets.resolve(machine + ".p12"),
                        "cluster.tls.passwordFile=" + secrets.resolve("password"),
                        "cluster.tls.trust=" + secrets.resolve("trusted.pem"),
                        "cluster.node=" + machines.indexOf(machine),
                        "cluster.members=" + members(machines)));
            }
            Path draft = Files.write(home(machine).resolve("draft"), lines);
            Files.move(draft, home(machine).resolve("epona.conf"), StandardCopyOption.ATOMIC_MOVE);
            if (!processes.containsKey(machine)) {
                start(machine);
            }
        }
    }

    void stop(int machine) throws InterruptedException {
        try (CliProcess process = processes.remove(machine)) {
            process.terminate();
        }
    }

    void start(int machine) throws IOException {
        List<String> options = new ArrayList<>(QuickJvm.options());
        options.addAll(AeronAgreement.JVM_FLAGS);
        options.add("-Xmx256m");
        String[] arguments = {
            "run",
            "--http-port",
            "0",
            "--config",
            home(machine).resolve("epona.conf").toString()
        };
        processes.put(
                machine,
                disks.containsKey(machine)
                        ? CliProcess.startOn(disks.get(machine), options, arguments)
                        : CliProcess.startJvm(options, EponaCli.class.getName(), arguments));
    }

    /** Gives a stopped machine a data disk of this size. Returns false if this system cannot. */
    boolean limitDisk(int machine, long size) throws IOException {
        disks.put(machine, SmallDisk.mount(home(machine).resolve("data"), size));
        return !disks.get(machine).commandPrefix().isEmpty();
    }

    /** Stops the machine, and moves its files to a large disk. */
    void enlargeDisk(int machine) throws IOException, InterruptedException {
        stop(machine);
        disks.remove(machine).close();
    }

    CliProcess process(int machine) {
        return processes.get(machine);
    }

    /** Runs a command line that begins with {@code epona}. */
    CliResult run(String user, String line) {
        List<String> words =
                new ArrayList<>(List.of(line.replace("\"$url\"", url()).split(" ")));
        words.addAll(List.of(
                "--user", user, "--password-file", secrets.resolve("password").toString()));
        return CliResult.run("", words.stream().skip(1).toArray(String[]::new));
    }

    /**
     * Waits until all members are healthy and have the effects version of this release; returns the leader's number.
     */
    int awaitHealthy() throws JMSException {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(90);
        try (EponaAdmin admin = EponaAdmin.connect(url(), "ops", HttpBrokerFixture.PASSWORD)) {
            while (true) {
                ClusterView view = ClusterReportReader.read(admin).orElseThrow();
                if (view.members().stream()
                        .allMatch(member -> member.role().isHealthy()
                                && member.activeEffectsVersion() == member.supportedEffectsVersion())) {
                    return view.node();
                }
                assertTrue(System.nanoTime() - deadlineNs < 0, view::toString);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
            }
        }
    }

    @Override
    public void close() throws IOException {
        processes.values().forEach(CliProcess::close);
        for (SmallDisk disk : disks.values()) {
            disk.close();
        }
        for (MemberEndpoints member :
                MemberList.parse(String.join(",", addresses)).addresses()) {
            NodeDataDirectories.delete(Path.of(member.aeronDirectory()));
        }
    }
}
