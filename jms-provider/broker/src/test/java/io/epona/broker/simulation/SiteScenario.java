package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.settings.SiteSettings;
import io.epona.broker.simulation.SiteLedger.Contents;
import io.epona.broker.site.LinkFailure;
import io.epona.broker.site.SiteAgent;
import io.epona.broker.site.SiteProblem;
import io.epona.broker.storage.site.SiteRole;
import io.epona.journal.Journal;
import io.epona.journal.JournalConfig;
import io.epona.testing.driver.BrokerResponse;
import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelConsumerSpec;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelMessageProperties;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.driver.ModelXaBranchDecision;
import io.epona.testing.driver.ObservedDelivery;
import io.epona.testing.driver.RestartKind;
import io.epona.testing.driver.SeededTestMessageBody;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.concurrent.EpochClock;

/**
 * Two sites with small segments, and an application whose transactions consume from two queues and send to both. The
 * second site starts down.
 */
final class SiteScenario {
    static final int SEGMENT_LENGTH = 64 * 1024;

    private static final List<ModelDestinationName> QUEUES =
            List.of(ModelDestinationName.queue("orders"), ModelDestinationName.queue("wages"));
    private static final ModelSessionId LOCAL = new ModelSessionId(0, ModelSessionId.Mode.TRANSACTED);
    private static final ModelSessionId XA = new ModelSessionId(1, ModelSessionId.Mode.XA);

    final SimulatedSites sites;
    final SiteLedger ledger;
    private final SplittableRandom random;
    private final BrokerSimulation simulation;
    private final WireClients clients;

    /** The state that the clients have last read, or had confirmed. */
    private Contents confirmed = Contents.EMPTY;

    /** Differs from that while the outcome of a transaction is open. */
    private Contents attempted = Contents.EMPTY;

    private int lastId;

    SiteScenario(long seed, SiteSettings settings, boolean isCluster) {
        this(seed, settings, isCluster, true);
    }

    /** @param isForced whether the first site begins a deployment before it has met the second */
    SiteScenario(long seed, SiteSettings settings, boolean isCluster, boolean isForced) {
        random = new SplittableRandom(seed);
        Set<ModelTestFeature> features = isCluster ? Set.of(ModelTestFeature.REPLICATION) : Set.of();
        simulation =
                new BrokerSimulation(new BrokerSetup(seed, features, Map.of()), new WireCoverage(), this::settings);
        clients = new WireClients(simulation);
        sites = simulation.broker.addSite(settings);
        ledger = new SiteLedger(sites);
        if (!isForced) {
            sites.allowServingWithoutRole();
        }
        simulation.restart(RestartKind.GRACEFUL, Set.of());
    }

    private SimulatedSettings settings(EpochClock clock) {
        SimulatedSettings defaults = SimulatedSettings.defaults(clock, random.nextBoolean() ? 0 : 400_000);
        JournalConfig journal = JournalConfig.builder(defaults.journal().directory())
                .segmentLength(SEGMENT_LENGTH)
                .writeBufferLength(4096)
                .hotTailLength(0)
                .readCacheLength(256 * 1024)
                .spareSegments(random.nextInt(3))
                .clock(defaults.journal().clock())
                .build();
        return new SimulatedSettings(defaults.core(), journal, defaults.diskLatencyNs(), 1 + random.nextInt(4));
    }

    /**
     * Connects new clients to a site once it serves, and compares its contents with the ledger.
     *
     * @return whether it has all that was confirmed
     */
    boolean connect(SimulatedSite site) {
        simulation.startClientsAt(site);
        simulation.broker.idle(SimulatedSettings.GRACE_MS + 100);
        List<String> messages = ids(clients.browse(QUEUES.get(0), ModelSelector.ALL));
        assertEquals(messages, ids(clients.browse(QUEUES.get(1), ModelSelector.ALL)), "transaction is torn");
        Set<String> branches = clients.preparedBranches();
        Contents found = ledger.at(site).stream()
                .filter(each -> each.messages().equals(messages)
                        && each.branches().keySet().equals(branches))
                .findAny()
                .orElseThrow(() -> new AssertionError("site has other contents than at its mark: messages=" + messages
                        + " branches=" + branches + " expected=" + ledger.at(site) + sites));
        simulation.checkHealth();
        boolean isComplete = found.equals(confirmed) || found.equals(attempted);
        confirm(found);
        return isComplete;
    }

    private static List<String> ids(List<ObservedDelivery> deliveries) {
        return deliveries.stream().map(ObservedDelivery::id).toList();
    }

    /** Commits a transaction, prepares a branch, or commits one. */
    void transact() {
        simulation.broker.setClock(simulation.nowMs() + 1);
        if (!confirmed.branches().isEmpty() && random.nextInt(4) == 0) {
            String branch = confirmed.branches().keySet().iterator().next();
            change(confirmed.commit(branch), () -> clients.decide(branch, ModelXaBranchDecision.COMMIT));
            return;
        }
        transact(
                random.nextInt(6) == 0 ? XA : LOCAL,
                random.nextInt(1 + confirmed.deliverable().size() / 2));
    }

    private void transact(ModelSessionId session, int count) {
        List<ObservedDelivery> consumed = new ArrayList<>();
        QUEUES.forEach(queue -> consumed.addAll(receive(session, queue, count)));
        List<String> sent = Stream.generate(() -> "m" + ++lastId)
                .limit(random.nextInt(1, 4))
                .toList();
        QUEUES.forEach(queue -> clients.sendInTransaction(
                session, sent.stream().map(id -> message(id, queue)).toList()));
        SiteLedger.Work work = new SiteLedger.Work(ids(consumed), sent);
        if (session.equals(XA)) {
            change(confirmed.prepare(clients.branch(XA), work), () -> clients.prepare(XA, consumed));
        } else {
            change(confirmed.commit(work), () -> clients.commit(LOCAL, consumed));
        }
    }

    /** Starts the second site, and waits until it has copied the first segment of the log. */
    void bootstrapStandby() {
        write(1);
        sites.second.start();
        sites.catchUp(sites.first);
    }

    /** Runs transactions until the log has grown by so many segments. */
    void write(int segments) {
        repeat(this::transact, segments);
    }

    /** Likewise, without consuming. */
    void store(int segments) {
        repeat(() -> transact(LOCAL, 0), segments);
    }

    private void repeat(Runnable transaction, int segments) {
        Journal journal = simulation.broker.journal();
        long end = journal.appendPosition() + (long) segments * SEGMENT_LENGTH;
        while (journal.appendPosition() < end) {
            transaction.run();
        }
    }

    private List<ObservedDelivery> receive(ModelSessionId session, ModelDestinationName queue, int count) {
        int consumer = ++lastId;
        clients.open(new ModelConsumerSpec(
                consumer, session, queue, ModelSelector.ALL, ModelConsumerSpec.Kind.PLAIN, "", false, 0, 0));
        clients.pull(consumer, count);
        List<ObservedDelivery> received = clients.takeDeliveries();
        assertEquals(confirmed.deliverable().subList(0, count), ids(received));
        clients.close(consumer, received);
        return received;
    }

    private ModelMessage message(String id, ModelDestinationName queue) {
        SeededTestMessageBody body = new SeededTestMessageBody(1, random.nextInt(8, 1 << random.nextInt(8, 15)));
        return new ModelMessage(
                id, queue, true, ModelMessage.DEFAULT_PRIORITY, 0, 0, ModelMessageProperties.NONE, body);
    }

    private void change(Contents next, Supplier<BrokerResponse> request) {
        attempted = next;
        ledger.set(simulation.broker.site(), Set.of(confirmed, next));
        BrokerResponse response = request.get();
        assertTrue(response.isAccepted(), response::toString);
        confirm(next);
    }

    private void confirm(Contents contents) {
        confirmed = contents;
        attempted = contents;
        ledger.set(simulation.broker.site(), Set.of(contents));
    }

    /** Fails unless the standby catches up, takes over with all that was confirmed, and is followed in turn. */
    void assertSwitchesOver(SimulatedSite primary) {
        sites.catchUp(primary);
        assertEquals(Optional.empty(), primary.command(SiteAgent::switchOver));
        assertTrue(connect(sites.partnerOf(primary)), "switchover has lost a transaction");
        sites.catchUp(sites.partnerOf(primary));
    }

    /** Fails unless a promotion after a graceful shutdown under load loses nothing. The former primary stays down. */
    void assertDrains(SimulatedSite primary) {
        SimulatedSite standby = sites.partnerOf(primary);
        transact();
        primary.shutDown();
        sites.await(() -> standby.command(SiteAgent::promote).isEmpty(), "a promotion");
        assertFalse(primary.isUp());
        assertTrue(connect(standby), "shutdown has not shipped a transaction");
    }

    /** Fails if a replaced primary serves while the promoted site responds without its status. */
    void assertWaitsForItsFence(SimulatedSite replaced, LinkFailure.Kind response) {
        simulation.broker.setClock(simulation.nowMs() + TimeUnit.SECONDS.toMillis(30));
        sites.refuse(response);
        sites.idle(200);
        replaced.start();
        sites.idle(4_000);
        assertEquals(SiteProblem.Kind.UNKNOWN_ROLE, replaced.problem());
        assertFalse(replaced.isServing());
        sites.setPartitioned(false);
        sites.await(() -> replaced.status().role() == SiteRole.FENCED, "a fence");
    }
}
