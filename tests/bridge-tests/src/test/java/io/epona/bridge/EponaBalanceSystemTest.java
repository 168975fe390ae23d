package io.epona.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Paused;
import io.epona.testing.Full;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnectionFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The source is a second Epona. Also covers the migrations that do not reach their end. */
@Full
class EponaBalanceSystemTest extends BalanceTest {
    private static final int SIGTERM_EXIT_CODE = 143;

    private EponaBroker source;

    @Override
    void startSource() throws Exception {
        source = epona("source");
    }

    @Override
    void stopSource() {
        source.close();
    }

    @Override
    List<String> sourceOptions() {
        return List.of("--from", source.uri());
    }

    @Override
    ConnectionFactory source() {
        return new EponaConnectionFactory(source.uri());
    }

    @Override
    XAConnectionFactory xaSource() {
        return new EponaXAConnectionFactory(source.uri());
    }

    private void limitTarget(String queue, int maxMessages) throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(target.uri())) {
            admin.setQueueProperties(
                    queue, true, Map.of("maxMessages", Integer.toString(maxMessages), "atLimit", "refuse"));
        }
    }

    @Test
    void shouldPrintTheBalanceWhenItIsInterruptedAndContinueInTheNextIncarnation() throws Exception {
        Numbers.send(source(), "stopped", 0, 10);
        limitTarget("stopped", 4);
        String command =
                "epona migrate queue://stopped --batch-size 1 --from " + source.uri() + " --to " + target.uri();
        try (ManualShell shell = new ManualShell(directory, command)) {
            Numbers.awaitQueued(targetFactory(), "stopped", 4, shell::output);

            shell.interrupt();

            shell.expect(SIGTERM_EXIT_CODE, "balance: source=queue://stopped found=10 moved=4 parked=0 left=6\n");
        }
        limitTarget("stopped", 10);
        migrate("queue://stopped").expect(0, "found=6 moved=6 parked=0 left=0\n");
        Numbers.assertReceived(targetFactory(), "stopped", 10, () -> "");
    }

    @Test
    void shouldPrintTheBalanceOfEveryQueueWhenOneFails() throws Exception {
        Numbers.send(source(), "full", 0, 3);
        Numbers.send(source(), "other", 0, 2);
        limitTarget("full", 1);

        Migrate run = migrate("queue://full", "queue://other", "--batch-size", "1", "--timeout-seconds", "5");

        run.expect(1, "migration has failed");
        assertEquals("""
                balance: source=queue://full found=3 moved=1 parked=0 left=2
                balance: source=queue://other found=2 moved=2 parked=0 left=0
                """, run.out());
        // The batch that the failure has left prepared is no reason to doubt another queue.
        migrate("queue://other").expect(0, "found=0 moved=0 parked=0 left=0\n");
    }

    @Test
    void shouldSayThatItCannotCountASourceThatHasGone() throws Exception {
        limitTarget("lost", 1);
        CompletableFuture<Migrate> run;
        try (EponaBroker doomed = epona("doomed")) {
            Numbers.send(new EponaConnectionFactory(doomed.uri()), "lost", 0, 3);
            List<String> options = List.of("--from", doomed.uri() + "?resumeTimeoutMs=1000", "--to", target.uri());
            run = CompletableFuture.supplyAsync(
                    () -> Migrate.run(options, "queue://lost", "--batch-size", "1", "--timeout-seconds", "5"));
            Numbers.awaitQueued(targetFactory(), "lost", 1, run::toString);
        }

        run.get().expect(1, "balance: source=queue://lost found=3 moved=1 parked=0 left=unknown exact=false\n");
    }

    @Test
    void shouldReportTheMessagesThatSomebodyElseHasTaken() throws Exception {
        Numbers.send(source(), "purged", 0, 5);
        List<String> options = List.of("--from", source.uri(), "--to", target.uri(), "--batch-size", "1");
        CompletableFuture<Migrate> run;
        try (EponaAdmin admin = EponaAdmin.connect(source.uri())) {
            admin.pauseQueue("purged", Paused.RECEIVERS, "");
            run = CompletableFuture.supplyAsync(() -> Migrate.run(options, "queue://purged"));
            Await.until(() -> admin.queue("purged").consumers() > 0, Await.TIMEOUT_MS, run::toString);
            admin.purge("purged", "", 4, _ -> {});
            admin.resumeQueue("purged");
        }

        run.get().expect(0, "balance: source=queue://purged found=5 moved=1 parked=0 left=0 gone=4\n");
        run.get().expect(0, "without being counted as moved");
    }
}
