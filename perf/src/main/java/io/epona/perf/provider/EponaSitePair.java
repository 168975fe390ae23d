package io.epona.perf.provider;

import io.epona.harness.ChildProcess;
import io.epona.harness.CommandResult;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A primary and its standby on this machine, connected with TLS over a link with a delay.
 * Starts one {@link BenchmarkTarget}, and is closed after it.
 */
public final class EponaSitePair implements ProviderPreset, AutoCloseable {
    private static final int SITES = 2;
    private static final long COMMAND_LIMIT_NS = TimeUnit.MINUTES.toNanos(5);

    private final EponaBenchmarkPreset single = new EponaBenchmarkPreset();
    private final int roundTripMs;
    private final Path standbyDirectory;

    /** By the site that each leads to. */
    private final List<LoopbackProxy> links = new ArrayList<>();

    private Path authority;
    private int firstSitePort;

    /** @param standbyParent where the standby's data directory is created */
    public EponaSitePair(int roundTripMs, Path standbyParent) throws IOException {
        this.roundTripMs = roundTripMs;
        standbyDirectory =
                Files.createTempDirectory(Files.createDirectories(standbyParent).toAbsolutePath(), "perf-standby-");
    }

    @Override
    public String name() {
        return "epona-standby";
    }

    @Override
    public String description() {
        return single.description() + ", with a standby at a round trip of " + roundTripMs + " ms";
    }

    @Override
    public List<Path> jars() throws ProviderException {
        return single.jars();
    }

    /** The ports for clients, for the other site, and for clients with TLS, which stay unused. */
    @Override
    public int portCount() {
        return 3 * SITES;
    }

    @Override
    public String url(int port) {
        return "epona://" + BrokerLaunchSpec.addresses(SITES, port, 1);
    }

    @Override
    public ConnectionFactorySpec factory(String url) throws ProviderException {
        return single.factory(url);
    }

    @Override
    public BrokerLaunchSpec launch(Path directory, int port) throws ProviderException, IOException {
        Path certificates = directory.resolve("certificates");
        authority = certificates.resolve("authority.pem");
        firstSitePort = port + SITES;
        epona(directory, "certificate", "create").requireSuccess();
        for (int site = 0; site < SITES; site++) {
            links.add(LoopbackProxy.delaying(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), firstSitePort + site),
                    TimeUnit.MILLISECONDS.toNanos(roundTripMs)));
        }
        List<List<String>> commands = new ArrayList<>();
        for (int site = 0; site < SITES; site++) {
            Map<String, String> settings = Map.of(
                    "site.port",
                    Integer.toString(firstSitePort + site),
                    "site.partner",
                    "localhost:" + links.get(1 - site).port(),
                    "site.standby",
                    Boolean.toString(site == 1),
                    "site.tls.trust",
                    authority.toString(),
                    "tls.certificate",
                    certificates.resolve("broker.pem").toString(),
                    "tls.port",
                    Integer.toString(firstSitePort + SITES + site));
            commands.add(single.with(settings)
                    .command(List.of(), (site == 0 ? directory : standbyDirectory).resolve("data"), port + site));
        }
        return new BrokerLaunchSpec(commands.getFirst(), single.settings(), commands.subList(1, SITES), "");
    }

    /** Waits for the seed. */
    @Override
    public void configure(int port) throws ProviderException {
        repeatAtStandby("status");
    }

    /** Makes the standby the primary, once it is close enough. Any thread. */
    public void switchOver() throws ProviderException {
        repeatAtStandby("switchover");
    }

    /** The bytes that the first primary has sent to its standby. */
    public long shippedBytes() {
        return links.getFirst().bytesToClient();
    }

    private void repeatAtStandby(String command) throws ProviderException {
        long startNs = System.nanoTime();
        CommandResult result;
        do {
            result = epona(
                    standbyDirectory,
                    "site",
                    command,
                    "--site",
                    "localhost:" + (firstSitePort + 1),
                    "--url",
                    "epona+tls://localhost?tlsTrust=" + authority);
        } while (result.exitCode() != 0 && System.nanoTime() - startNs < COMMAND_LIMIT_NS);
        if (result.exitCode() != 0) {
            throw new ProviderException("epona site keeps failing: command=" + command + " output=" + result.output());
        }
    }

    private CommandResult epona(Path directory, String... arguments) throws ProviderException {
        List<String> command = BrokerLaunchSpec.java(List.of("-XX:TieredStopAtLevel=1"), jars());
        command.add("io.epona.server.cli.EponaCli");
        command.addAll(List.of(arguments));
        try {
            return CommandResult.run(
                    ChildProcess.withoutEponaVariables(new ProcessBuilder(command).directory(directory.toFile())));
        } catch (IOException e) {
            throw new ProviderException("cannot run epona: arguments=" + List.of(arguments) + " problem=" + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ProviderException("interrupted while epona ran: arguments=" + List.of(arguments), e);
        }
    }

    @Override
    public void close() throws IOException {
        for (LoopbackProxy link : links) {
            link.close();
        }
        BenchmarkTarget.delete(standbyDirectory);
    }
}
