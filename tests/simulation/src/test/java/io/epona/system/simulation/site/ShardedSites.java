package io.epona.system.simulation.site;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.site.NodeStop;
import io.epona.broker.site.SiteRequest;
import io.epona.broker.site.SiteStatus;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.SimulatedAdmins;
import io.epona.jms.link.Credentials;
import io.epona.protocol.shard.ShardSets;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedSite;
import io.epona.system.simulation.world.SimulatedSitePair;
import io.epona.system.simulation.world.VirtualScheduler;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assertions;

/** Three brokers at two sites, with real supervisors and unequal links. The first two start as shards. */
final class ShardedSites {
    private static final int COUNT = 3;
    private static final int MAX_ATTEMPTS = 20;

    final List<SimulatedSitePair> pairs = new ArrayList<>();

    private final SiteWorld world;

    /** The index of the site that serves. */
    private int active;

    interface Script {
        void run(EponaAdmin admin) throws JMSException;
    }

    interface Change {
        void run(ShardCommands commands) throws IOException, RequestRejectedException;
    }

    ShardedSites(SiteWorld world) {
        this.world = world;
        for (int shard = 0; shard < COUNT; shard++) {
            pairs.add(new SimulatedSitePair(
                    world.scheduler,
                    world.newBroker(port(shard), world.random.nextBoolean()),
                    world.newBroker(port(shard) + 2, false),
                    VirtualScheduler.ms(1L << world.random.nextInt(8))));
            for (SimulatedSite site : pairs.get(shard).sites()) {
                site.broker().onStart(world::supervise);
                site.broker().start();
            }
        }
        awaitCaughtUp();
        administer(admin -> {
            admin.shards().add(address(1), MoveOptions.DEFAULT);
            admin.shards().move("queue://second.#", List.of(1), false, MoveOptions.DEFAULT);
        });
    }

    static int port(int shard) {
        return 7000 + 10 * shard;
    }

    static String address(int shard) {
        return SiteWorld.address(port(shard), port(shard) + 1, port(shard) + 2);
    }

    void administer(Script script) {
        world.run(() -> {
            try (EponaAdmin admin = SimulatedAdmins.connect(address(0), Credentials.ANONYMOUS, world.newPlatform(1))) {
                script.run(admin);
            }
        });
    }

    SimulatedSite primary(int shard) {
        return pairs.get(shard).sites().get(active);
    }

    SimulatedSite standby(int shard) {
        return pairs.get(shard).sites().get(1 - active);
    }

    /** Runs until the standby of each shard has applied what its primary has now. */
    void awaitCaughtUp() {
        world.pass(1_000);
        for (int shard = 0; shard < COUNT; shard++) {
            SimulatedSitePair pair = pairs.get(shard);
            SimulatedSite primary = primary(shard);
            SimulatedSite standby = standby(shard);
            world.await("primary serves", primary.broker()::isServing);
            long sequence = primary.status().mark().sequence();
            world.await(
                    "standby catches up: shard=" + shard,
                    () -> isDrained(primary.status())
                            || standby.status().mark().sequence() >= sequence && pair.isReplicating());
        }
    }

    static boolean isDrained(SiteStatus status) {
        return status.shard().exists()
                && !ShardSets.contains(status.shard().shards(), status.shard().number());
    }

    void crash(SimulatedSite site) {
        site.broker().stop(SimulatedBroker.Stop.POWER_LOSS);
        world.pass(world.random.nextInt(500));
        site.broker().start();
    }

    /** The sites lose contact for good, and clients still reach both. */
    void separate() {
        pairs.forEach(pair -> pair.partition(TimeUnit.DAYS.toNanos(1)));
    }

    void shutDown(int shard) {
        primary(shard).shutDown();
        world.await("primary shuts down", () -> !primary(shard).broker().isRunning());
    }

    /** Two followers announce their stops, and the leader fails soon after they have left. */
    void stopFollowersFirst(int shard) {
        announceStop(shard, 1);
        announceStop(shard, 2);
        world.pass(3_000);
        primary(shard).broker().stop(SimulatedBroker.Stop.KILL);
    }

    void announceStop(int shard, int node) {
        announceStop(shard, node, 0b111);
    }

    void announceStop(int shard, int node, long reachable) {
        SiteRequest notice = SiteRequest.of(new NodeStop(1L << node, reachable, 2));
        standby(shard).command(agent -> agent.onRequest(notice), Assertions::fail);
    }

    /** The primaries fail one after the other. */
    void loseActiveSite() {
        int first = world.random.nextInt(COUNT);
        for (int i = 0; i < COUNT; i++) {
            primary((first + i) % COUNT).broker().stop(SimulatedBroker.Stop.POWER_LOSS);
            world.pass(world.random.nextInt(100));
        }
    }

    /** Runs a command for these shards at the other site. Returns its error, or an empty text. */
    String attempt(List<Integer> shards, int diesAfter, Change change) {
        StringBuilder error = new StringBuilder();
        world.run(() -> {
            try {
                change.run(new ShardCommands(
                        world.scheduler, shards.stream().map(pairs::get).toList(), 1 - active, diesAfter));
            } catch (IOException | RequestRejectedException e) {
                error.append(e.getMessage());
            }
        });
        return error.toString();
    }

    /** Repeats a command until the other site serves. */
    void finish(List<Integer> shards, Change change) {
        for (int attempt = 1;
                !shards.stream().allMatch(shard -> standby(shard).broker().isServing());
                attempt++) {
            String error = attempt(shards, ShardCommands.NEVER, change);
            if (error.isEmpty()) {
                break;
            }
            assertTrue(attempt < MAX_ATTEMPTS, error);
            world.pass(1_000);
        }
        active = 1 - active;
    }
}
