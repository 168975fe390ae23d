package io.epona.system.permission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.server.cli.CliResult;
import io.epona.server.console.ConsoleRoutes;
import io.epona.testing.Extended;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Performs each operation of the manual's tables in every way that {@code probes.txt} lists. It must succeed with the
 * named permissions alone, and be denied to a user who has every permission but one of them.
 */
@Extended
class PermissionTableTest {
    private static final Pattern REQUEST =
            Pattern.compile("<sbe:message name=\"(\\w+)\" id=\"(\\d+)\"[^>]*>\\s*<field name=\"request\"");

    /**
     * The frames that the proxy cannot see. {@code Load} and {@code TimeOutDeliveries} move deliveries that the client
     * already has, gateways check destinations within the process, and a client reaches shards at the addresses of the
     * shard map.
     */
    private static final Set<String> UNSEEN = Set.of(
            "Load",
            "TimeOutDeliveries",
            "CheckDestination",
            "DestinationChecked",
            "CreateSubscription",
            "ReconcileShard",
            "TakeCut",
            "CutTaken",
            "EndBackupHold");

    /**
     * These need a cluster, a second site, a lost shard or 30 seconds. Their requests have probes:
     * {@code admin stepDown}, {@code admin changeMembers}, the other shard commands, and the reports {@code cluster},
     * {@code site} and {@code consumers}.
     */
    private static final Set<String> WITHOUT_PROBE = Set.of(
            "epona cluster step-down",
            "epona cluster replace",
            "epona cluster resize",
            "epona cluster cancel",
            "POST /api/cluster/step-down",
            "GET /api/cluster",
            "GET /api/site",
            "epona shards replace",
            "admin report slowConsumers");

    /** These use the site port, whose permissions {@code SiteAccessTest} checks. */
    private static final Set<String> ON_SITE_PORT = Set.of(
            "epona site status",
            "epona site switchover",
            "epona site promote",
            "epona site reseed",
            "epona site cancel");

    private final Set<Integer> seenFrames = ConcurrentHashMap.newKeySet();
    private List<Probe> probes;
    private Deployment shared;
    private int attemptCount;

    @TempDir
    private Path directory;

    @BeforeEach
    void start() throws Exception {
        probes = Probe.readAll();
        shared = new Deployment(directory, seenFrames);
    }

    @AfterEach
    void stop() throws IOException {
        shared.close();
    }

    @TestFactory
    Stream<DynamicTest> shouldRequireExactlyWhatTheManualNames() throws IOException {
        Stream<DynamicTest> checks = ManualRow.readAll().stream()
                .flatMap(row -> probes.stream()
                        .filter(probe -> probe.operation().equals(row.operation()))
                        .map(probe -> dynamicTest(row.operation() + ": " + probe, () -> check(row, probe))));
        return Stream.concat(checks, Stream.of(dynamicTest("every request has a probe", this::checkRequests)));
    }

    private void check(ManualRow row, Probe probe) throws Exception {
        for (Set<String> grants : row.alternatives()) {
            String user = grants.contains(ManualRow.MONITOR) ? Deployment.MONITOR : Deployment.USER;
            attempt(probe, user, rules("allow", grants), true);
        }
        for (Set<String> withheld : row.denials()) {
            String user = withheld.contains(ManualRow.MONITOR) ? Deployment.USER : Deployment.MONITOR;
            attempt(probe, user, rules("deny", withheld) + "allow tested all broker queue://# topic://#\n", false);
        }
    }

    private static String rules(String decision, Set<String> grants) {
        return grants.stream()
                .filter(grant -> !grant.equals(ManualRow.MONITOR))
                .map(grant -> decision + " tested " + grant + "\n")
                .collect(Collectors.joining());
    }

    private void attempt(Probe probe, String user, String rules, boolean isAllowed) throws Exception {
        boolean isSharded = probe.arguments().matches(".*\\{(shard|address)}.*");
        boolean isAlone = isSharded || probe.arguments().contains("{alone}");
        try (Deployment first = isAlone ? new Deployment(directory, seenFrames) : null;
                Deployment second = isSharded ? new Deployment(directory, seenFrames) : null;
                Scene scene = new Scene(isAlone ? first : shared, second, ++attemptCount)) {
            // What follows " after " only has to exist.
            String arguments = scene.fill(probe.arguments()).replaceFirst(" after .*", "");
            String expected = scene.fill(probe.expected());
            List<Deployment> brokers = isSharded ? List.of(first, second) : List.of(isAlone ? first : shared);
            for (Deployment broker : brokers) {
                broker.setRules(scene.fill(rules));
            }

            ProbeClient.Result result = new ProbeClient(brokers.getFirst(), user).perform(probe.kind(), arguments);

            // A commit reports a denied send as the reason for its rollback.
            boolean isRejected = result.text().contains(ErrorCode.NOT_AUTHORIZED.label())
                    || result.text().contains("reason=not allowed")
                    || result.text().startsWith("403 ");
            boolean isHidden = !result.text().contains(expected);
            assertTrue(
                    isAllowed
                            ? !isRejected && !isHidden && (result.isSuccess() || !expected.isEmpty())
                            : isRejected || isHidden,
                    () -> (isAllowed ? "not allowed" : "not denied") + ": user=" + user + " rules="
                            + rules.lines().toList() + " " + result);
        }
    }

    private void checkRequests() throws IOException {
        try (InputStream schema = Protocol.class.getResourceAsStream("/sbe/epona-wire.xml")) {
            Set<String> unsent = REQUEST.matcher(new String(schema.readAllBytes(), StandardCharsets.UTF_8))
                    .results()
                    .filter(frame -> !seenFrames.contains(Integer.parseInt(frame.group(2))))
                    .map(frame -> frame.group(1))
                    .collect(Collectors.toSet());
            assertEquals(UNSEEN, unsent, "add a row to permissions.md, and a probe");
        }
    }

    @Test
    void shouldProbeEveryRowOfTheManual() throws IOException {
        assertEquals(
                ManualRow.readAll().stream().map(ManualRow::operation).toList(),
                probes.stream().map(Probe::operation).distinct().toList());
    }

    @Test
    void shouldProbeEveryCommandRouteAndReport() throws Exception {
        String rejection = new ProbeClient(shared, Deployment.ADMIN)
                .perform("admin", "report unknown")
                .text();
        Stream<String> reports = Stream.of(
                        rejection.replaceAll(".*known=\\[|].*", "").split(", "))
                .map(name -> "admin report " + name);
        Stream<String> routes = ConsoleRoutes.routes().stream()
                .filter(route -> route.path().startsWith("/api/"))
                .map(route -> route.method() + " " + route.path());
        Stream<String> commands = CliResult.commandsWith("--user").stream();

        List<String> missing = Stream.of(reports, routes, commands)
                .flatMap(names -> names)
                .filter(name -> !WITHOUT_PROBE.contains(name) && !ON_SITE_PORT.contains(name))
                .filter(name ->
                        probes.stream().noneMatch(probe -> probe.toString().matches(Pattern.quote(name) + "([ ?].*)?")))
                .toList();

        assertEquals(List.of(), missing, "add a row to permissions.md, and a probe");
    }
}
