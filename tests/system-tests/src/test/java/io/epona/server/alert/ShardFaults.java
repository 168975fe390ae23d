package io.epona.server.alert;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.server.cli.CliResult;
import io.epona.server.shard.ShardFixture;
import io.epona.testing.production.Login;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Faults that only shards can have. */
final class ShardFaults {
    private ShardFaults() {}

    static void moveUnacknowledgedMessage(MonitoredDeployment deployment) {
        String queue = ClientFaults.createQueue(deployment);
        JMSContext consumer = ClientFaults.receiveOne(deployment, queue, 1);
        deployment.inBackground(() -> deployment.run("shards move queue://" + queue + " --to 1"));
        deployment.onRepair(consumer);
    }

    static void hangCommit(MonitoredDeployment deployment) throws IOException {
        JMSContext context = deployment.connect("app", JMSContext.SESSION_TRANSACTED);
        for (int group = 0; group < ShardFixture.GROUPS; group++) {
            context.createProducer()
                    .setProperty("JMSXGroupID", "g" + group)
                    .send(context.createQueue("partitioned"), "text");
        }
        deployment.serving().disk.delaySyncs(Long.MAX_VALUE);
        deployment.inBackground(context::commit);
    }

    static void addUserToOne(MonitoredDeployment deployment) throws IOException {
        Path users = deployment.other().file("users");
        deployment.overwrite(users, Files.readString(users) + "extra " + Login.VERIFIER + " user");
    }

    /** The emptied shard responds to scrapes, but rejects clients and has no shard metrics. */
    static void loseData(MonitoredDeployment deployment) throws Exception {
        ScrapedBroker shard = deployment.other();
        shard.set("data", deployment.directory.resolve("empty")).restart();
        MonitoredDeployment.awaitAbove(shard, "up", 0);
        deployment.onRepair(() -> shard.set("data", shard.file("data")).restart());
    }

    /** Restores a shard with an old map and old definitions. Its supervisor lacks the permissions to reconcile it. */
    static void restoreAlone(MonitoredDeployment deployment) throws IOException {
        ScrapedBroker shard = deployment.other();
        Path backup = shard.file("backup");
        deployment.run("backup " + backup);
        deployment.run("shards move queue://later --to all");
        deployment.run("destinations create queue://later --set maxDeliveries=3");
        CliResult restore = CliResult.run(
                "", "restore", backup.toString(), "--shard=1", "--alone", "--data=" + shard.file("restored"));
        assertEquals(0, restore.exitCode(), restore::toString);
        shard.set("data", shard.file("restored")).set("shards.user", "app").restart();
        deployment.onRepair(() -> shard.set("shards.user", "ops").restart());
    }
}
