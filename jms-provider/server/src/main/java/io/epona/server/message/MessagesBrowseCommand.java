package io.epona.server.message;

import io.epona.jms.admin.EponaAdmin;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.DestinationConnectionOptions;
import io.epona.server.shell.PartialResults;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Browses a queue. */
@Command(
        name = "browse",
        description = {
            "List the messages in a queue in delivery order, including in-flight ones, without consuming them.",
            "Prints the headers, the start of the body, and a dead letter's cause, attempts and origin.",
            "With --json, prints all properties and whole bodies; bodies are formatted as by epona receive."
        },
        exitCodeList = {"0:success", "1:failed", "2:usage error", PartialResults.EXIT_CODE})
final class MessagesBrowseCommand implements Callable<Integer> {
    @Parameters(paramLabel = "QUEUE", description = "queue://name")
    private String queue;

    @Mixin
    private MessageFilterOptions filter;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        String name = AdminCommandOptions.queueName(queue);
        long limit = filter.limit();
        try (EponaAdmin admin = options.connectForListing()) {
            boolean isMissing = BrowsableQueueCheck.isMissing(admin, name);
            if (isMissing && BrowsableQueueCheck.isCreatedByBrowser(admin, name)) {
                // No failure, since a dead-letter queue exists only once it has had a message.
                String where = options.listingExitCode() == CliExitCode.OK ? "" : " on the reachable shards";
                options.err().println("warning: no such queue" + where + ": name=" + name);
            } else if (isMissing || admin.shards().addresses().isEmpty()) {
                // For a missing queue, the broker says why it cannot be used.
                browse(name, limit);
            } else {
                try (PrintWriter out = options.output()) {
                    BrowsedMessagePrinter.print(
                            admin.shards().browse(name, filter.selector()), limit, options.isJson(), out);
                }
            }
        }
        return options.listingExitCode();
    }

    private void browse(String name, long limit) throws CommandFailedException, JMSException, IOException {
        try (Connection connection = DestinationConnectionOptions.connect(options.broker());
                Session session = connection.createSession();
                QueueBrowser browser = session.createBrowser(
                        session.createQueue(name), filter.selector().isEmpty() ? null : filter.selector());
                PrintWriter out = options.output()) {
            connection.start();
            BrowsedMessagePrinter.print(browser.getEnumeration(), limit, options.isJson(), out);
        }
    }
}
