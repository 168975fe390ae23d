package io.epona.server.bridge;

import io.epona.bridge.Balance;
import io.epona.bridge.Migration;
import io.epona.bridge.flow.Flow;
import io.epona.bridge.flow.FlowSettings;
import io.epona.bridge.provider.DestinationName;
import io.epona.bridge.provider.Provider;
import io.epona.bridge.provider.ProviderSession;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.InterruptHook;
import io.epona.server.shell.MessageProgressMeter;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Drains queues into another broker. */
@Command(
        name = "migrate",
        description = {
            "Move all messages of queues between Epona and another broker, once.",
            "It ends with a balance for each queue. After a failure, run it again with the same arguments. Messages that cannot be converted go to the source's queue PARKED.<name>."
        },
        exitCodeList = {
            "0:all messages were moved, or would be",
            "1:failed",
            "2:usage error",
            "4:some were parked or are left, or would be"
        })
public final class MigrateCommand implements Callable<Integer> {
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(5);

    @Spec
    private CommandSpec command;

    @Mixin
    private FlowOptions options;

    @Option(names = "--dry-run", description = "Only browse, and report what would be moved and parked.")
    private boolean isDryRun;

    @Option(
            names = "--delayed",
            description =
                    "Also move the messages that are not due, with their remaining delay. They become deliverable at the source, which must have no consumers.")
    private boolean movesDelayed;

    @Option(
            names = "--timeout-seconds",
            paramLabel = "SECONDS",
            description = "Fail if a queue makes no progress for so long (default: ${DEFAULT-VALUE}).")
    private int timeoutSeconds = 120;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException, InterruptedException {
        if (timeoutSeconds < 1) {
            throw new CommandFailedException(CliExitCode.USAGE, "--timeout-seconds must be positive", null);
        }
        FlowSettings settings = options.settings(movesDelayed);
        FlowOptions.checkLogin("source", settings.source(), settings, false);
        List<Flow> flows = options.flows(settings);
        Migration migration;
        try {
            migration = new Migration(settings, flows);
        } catch (IllegalArgumentException e) {
            throw FlowOptions.usage(e);
        }
        checkSources(settings.source(), flows);
        MigrationReport report = new MigrationReport(
                settings,
                flows,
                command.commandLine().getOut(),
                command.commandLine().getErr());
        if (isDryRun) {
            checkTarget(settings, flows);
            return report.printDryRun() ? CliExitCode.OK : CliExitCode.INCOMPLETE;
        }
        return migrate(settings, flows, migration, report) ? CliExitCode.OK : CliExitCode.INCOMPLETE;
    }

    private static void checkSources(Provider source, List<Flow> flows) throws JMSException {
        try (ProviderSession connection = source.connect(false, null)) {
            for (Flow flow : flows) {
                source.checkSourceQueue(
                        connection.session(), flow.ends().source().name());
            }
        }
    }

    private static void checkTarget(FlowSettings settings, List<Flow> flows)
            throws CommandFailedException, JMSException {
        FlowOptions.checkLogin("target", settings.target(), settings, false);
        for (Flow flow : flows) {
            flow.checkDuplicateDetection();
            DestinationName target = flow.ends().target();
            boolean isSubscription = flow.ends().source().name().contains("::");
            if (isSubscription && target.isTopic() && settings.target().lacksSubscriptions(target.name())) {
                throw new CommandFailedException(
                        CliExitCode.FAILED,
                        "topic has no subscription and would drop the backlog, create one first: target=" + target,
                        null);
            }
        }
    }

    /** Ends with the balances, whatever happens. Returns whether all messages were moved. */
    private boolean migrate(FlowSettings settings, List<Flow> flows, Migration migration, MigrationReport report)
            throws CommandFailedException, JMSException, InterruptedException {
        List<Balance> balances = null;
        CountDownLatch reported = new CountDownLatch(1);
        InterruptHook hook = null;
        try {
            checkTarget(settings, flows);
            // Not earlier: some clients wait for their broker without a limit, and Ctrl-C must end that at once.
            hook = InterruptHook.arm(() -> stopAndAwait(migration, reported));
            runWithProgress(migration);
            balances = migration.finish();
            return report.printResult(balances);
        } finally {
            report.printBalances(balances == null ? migration.finish() : balances);
            reported.countDown();
            if (hook != null) {
                hook.disarm();
            }
        }
    }

    private void runWithProgress(Migration migration) throws JMSException, InterruptedException {
        MessageProgressMeter progress =
                new MessageProgressMeter(command.commandLine().getErr(), "moved");
        progress.start();
        try {
            migration.run(Duration.ofSeconds(timeoutSeconds), () -> {
                long added = migration.moved() - progress.count();
                if (added > 0) {
                    progress.add(added);
                }
            });
        } finally {
            progress.finish();
        }
    }

    /** The process exits when this returns. */
    private static void stopAndAwait(Migration migration, CountDownLatch reported) {
        migration.stop();
        try {
            reported.await(Migration.FINISH_TIMEOUT.plus(REPORT_TIMEOUT).toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
