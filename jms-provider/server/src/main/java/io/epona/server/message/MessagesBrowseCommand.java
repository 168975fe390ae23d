package io.epona.server.message;

import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CliVersionProvider;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.DestinationConnectionOptions;
import io.epona.server.shell.VerboseCommand;
import io.epona.server.text.JsonWriter;
import io.epona.server.text.KeyValueFormat;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Enumeration;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Browses a queue. */
@Command(
        name = "browse",
        sortOptions = false,
        description = {
            "List the messages in a queue in delivery order, including in-flight ones, without consuming them.",
            "With --json, also prints properties and bodies; bodies are formatted as by epona receive."
        },
        versionProvider = CliVersionProvider.class,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:success", "1:failed", "2:usage error"})
final class MessagesBrowseCommand implements Callable<Integer>, VerboseCommand {
    @Parameters(paramLabel = "QUEUE", description = "queue://name")
    private String queue;

    @Mixin
    private MessageFilterOptions selection;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public boolean isVerbose() {
        return options.isVerbose();
    }

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        options.applyLogging();
        String name = AdminCommandOptions.queueName(queue);
        long limit = selection.limit();
        try (Connection connection = DestinationConnectionOptions.connect(options.broker());
                Session session = connection.createSession();
                QueueBrowser browser = session.createBrowser(
                        session.createQueue(name), selection.selector().isEmpty() ? null : selection.selector());
                PrintWriter out = options.output()) {
            connection.start();
            Enumeration<?> messages = browser.getEnumeration();
            for (long count = 0; count < limit && messages.hasMoreElements(); count++) {
                Message message = (Message) messages.nextElement();
                Map<String, Object> fields = MessageDisplayFields.headers(message);
                if (options.isJson()) {
                    fields.put("properties", MessageDisplayFields.properties(message));
                    fields.put("body", MessageBodyFormat.of(message));
                    JsonWriter.write(fields, out::write);
                    out.println();
                } else {
                    out.println(KeyValueFormat.of(fields));
                }
            }
        }
        return CliExitCode.OK;
    }
}
