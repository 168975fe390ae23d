package io.epona.server.subscription;

import io.epona.jms.admin.DurableSubscriptionInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.ReportType;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.DestinationUriParser;
import io.epona.server.shell.PartialResults;
import io.epona.server.text.CliTextTable;
import io.epona.server.text.JsonWriter;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists durable subscriptions. */
@Command(
        name = "list",
        description = {
            "List the durable subscriptions of one or all topics, with their backlogs.",
            "A wildcard subscription belongs to its pattern, such as topic://news.#."
        },
        exitCodeList = {"0:success", "1:failed, or no such topic", "2:usage error", PartialResults.EXIT_CODE})
final class SubscriptionsListCommand implements Callable<Integer> {
    private static final String[] HEADINGS = {
        "TOPIC",
        "CLIENT ID",
        "SUBSCRIPTION",
        "MESSAGES",
        "IN FLIGHT",
        "BYTES",
        "OLDEST",
        "CONSUMERS",
        "KIND",
        "SELECTOR"
    };

    @Parameters(paramLabel = "TOPIC", arity = "0..1", defaultValue = "", description = "topic://name (default: all).")
    private String topic;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        if (!topic.isEmpty() && !DestinationUriParser.isTopic(topic)) {
            throw new CommandFailedException(CliExitCode.USAGE, "topic must be topic://name: topic=" + topic, null);
        }
        String name = topic.isEmpty() ? "" : AdminCommandOptions.requireName(topic);
        try (EponaAdmin admin = options.connectForListing();
                PrintWriter out = options.output()) {
            if (options.isJson()) {
                admin.forEachRow(ReportType.SUBSCRIPTIONS.name(), topic, row -> out.println(JsonWriter.of(row)));
            } else {
                CliTextTable table = new CliTextTable(HEADINGS);
                admin.durableSubscriptions().forEach(name, info -> table.stream(cells(info), out));
                table.print(out);
            }
        }
        return options.listingExitCode();
    }

    private static Object[] cells(DurableSubscriptionInfo info) {
        DurableSubscriptionInfo.Backlog backlog = info.backlog();
        return new Object[] {
            "topic://" + info.topic(),
            info.clientId().isEmpty() ? "-" : info.clientId(),
            info.name(),
            backlog.messages(),
            backlog.inFlight(),
            backlog.bytes(),
            backlog.oldestMs() == 0 ? "-" : TimeUnit.MILLISECONDS.toSeconds(backlog.oldestMs()) + " s",
            info.consumers(),
            (info.isShared() ? "shared" : "unshared")
                    + (info.isNoLocal() ? ", noLocal" : "")
                    + (backlog.isCatchingUp() ? ", catching up" : ""),
            info.selector().isEmpty() ? "-" : info.selector().replaceAll("\\p{Cntrl}", " ")
        };
    }
}
