package io.epona.server.definition;

import io.epona.protocol.row.Row;
import io.epona.protocol.text.TextLineReader;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.BrokerLogin;
import io.epona.server.shell.BrokerLoginOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandErrorReporter;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.StandardStreams;
import io.epona.server.text.JsonWriter;
import io.epona.tools.transfer.BrokerDefinitions;
import io.epona.tools.transfer.DefinitionsPlan;
import io.epona.tools.transfer.DestinationDefinition;
import io.epona.tools.transfer.DurableSubscriptionDefinition;
import io.epona.tools.transfer.ScheduleDefinition;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Gives a running broker the definitions of a file. */
@Command(
        name = "apply",
        description = {
            "Create or update the destinations, durable subscriptions and schedules of a JSON file.",
            "What the file does not mention stays as it is. Nothing changes if the file is invalid or has a conflict."
        },
        exitCodeList = {
            "0:the broker has the definitions; with --dry-run, the file is valid and has no conflict",
            "1:the file is invalid or has a conflict, or a change failed",
            "2:usage error"
        })
final class DefinitionsApplyCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(
            paramLabel = "FILE",
            arity = "0..1",
            description = "The output of epona definitions export (default: standard input).")
    private Path file;

    @Option(names = "--dry-run", description = "Print the changes without making them.")
    private boolean isDryRun;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        BrokerDefinitions wanted = readFile();
        BrokerLoginOptions broker = options.broker();
        try (BrokerDefinitionsClient client =
                new BrokerDefinitionsClient(BrokerLogin.of(broker.connectionUrl(), broker.user(), broker.password()))) {
            BrokerDefinitions current = client.readFor(wanted);
            DefinitionsPlan plan = new DefinitionsPlan(current, wanted, true);
            print(plan);
            int conflicts = plan.steps(DefinitionsPlan.Action.CONFLICT).size();
            if (conflicts > 0) {
                throw new CommandFailedException(
                        CliExitCode.FAILED,
                        "nothing was changed, because replacing a subscription would delete its messages: conflicts="
                                + conflicts + "; correct the file, or use epona subscriptions delete first",
                        null);
            }
            reject(client.findProblems(plan), "a change would fail");
            reject(
                    client.findOverdueSchedules(plan),
                    "replacing a schedule would delete its postponed messages; let it catch up, or use epona schedules"
                            + " delete first");
            if (!isDryRun) {
                apply(plan, current, client);
            }
            printSummary(plan);
        }
        return CliExitCode.OK;
    }

    private BrokerDefinitions readFile() throws IOException, CommandFailedException {
        try (TextLineReader lines = file == null
                ? new TextLineReader(StandardStreams.of(spec).in(), "from=standardInput")
                : TextLineReader.of(file)) {
            return DefinitionsFile.read(lines, spec.commandLine().getErr());
        }
    }

    private void reject(List<String> problems, String reason) throws CommandFailedException {
        if (!problems.isEmpty()) {
            problems.forEach(spec.commandLine().getErr()::println);
            throw new CommandFailedException(
                    CliExitCode.FAILED, "nothing was changed, " + reason + ": problems=" + problems.size(), null);
        }
    }

    private static void apply(DefinitionsPlan plan, BrokerDefinitions current, BrokerDefinitionsClient client)
            throws CommandFailedException {
        String step = "";
        try {
            for (DestinationDefinition destination : plan.changed(DestinationDefinition.class)) {
                step = destination.describe() + " ";
                client.apply(destination);
            }
            step = "";
            client.createSubscriptions(plan.changed(DurableSubscriptionDefinition.class));
            for (ScheduleDefinition schedule : plan.changed(ScheduleDefinition.class)) {
                step = schedule.describe() + " ";
                ScheduleDefinition former = current.schedules().get(schedule.name());
                if (former == null) {
                    client.create(schedule);
                } else {
                    client.replace(former, schedule);
                }
            }
        } catch (JMSException e) {
            throw new CommandFailedException(
                    CliExitCode.FAILED,
                    "a change failed; the earlier ones are made, and applying again makes the rest: " + step + "cause="
                            + CommandErrorReporter.cause(e),
                    e);
        }
    }

    private void print(DefinitionsPlan plan) {
        try (PrintWriter out = options.output()) {
            for (DefinitionsPlan.Step step : plan.steps()) {
                if (options.isJson()) {
                    out.println(JsonWriter.of(row(step)));
                } else if (step.action() != DefinitionsPlan.Action.UNCHANGED) {
                    out.println(label(step.action()) + " " + step.describe());
                }
            }
        }
    }

    /** @param current the broker's values of the fields that differ */
    private record StepRow(String action, String kind, Row definition, Map<String, Object> current) implements Row {}

    private static StepRow row(DefinitionsPlan.Step step) {
        Map<String, Object> current = new LinkedHashMap<>();
        step.differences().forEach(each -> current.put(each.field(), each.current()));
        return new StepRow(
                label(step.action()),
                step.definition().kind(),
                step.definition().row(),
                current);
    }

    private static String label(DefinitionsPlan.Action action) {
        return action.name().toLowerCase(Locale.ROOT);
    }

    private void printSummary(DefinitionsPlan plan) {
        spec.commandLine()
                .getErr()
                .println((isDryRun ? "dry run, nothing was changed:" : "applied:")
                        + " create=" + plan.steps(DefinitionsPlan.Action.CREATE).size()
                        + " update=" + plan.steps(DefinitionsPlan.Action.UPDATE).size()
                        + " unchanged="
                        + plan.steps(DefinitionsPlan.Action.UNCHANGED).size());
    }
}
