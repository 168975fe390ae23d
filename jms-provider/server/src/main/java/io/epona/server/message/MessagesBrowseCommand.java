package io.epona.server.message;

import io.epona.server.shell.AdminOptions;
import io.epona.server.shell.CommandException;
import io.epona.server.shell.ConnectionOptions;
import io.epona.server.shell.ExitCode;
import io.epona.server.shell.Verbose;
import io.epona.server.shell.VersionLine;
import io.epona.server.text.FieldText;
import io.epona.server.text.Json;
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
        versionProvider = VersionLine.class,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:success", "1:failed", "2:usage error"})
final class MessagesBrowseCommand implements Callable<Integer>, Verbose {
    @Parameters(paramLabel = "QUEUE", description = "queue://name")
    private String queue;

    @Mixin
    private MessageSelection selection;

    @Mixin
    private AdminOptions options;

    @Override
    public boolean isVerbose() {
        return options.isVerbose();
    }

    @Override
    public Integer call() throws CommandException, JMSException, IOException {
        options.begin();
        String name = AdminOptions.queueName(queue);
        long limit = selection.limit();
        try (Connection connection = ConnectionOptions.connect(options.broker());
                Session session = connection.createSession();
                QueueBrowser browser = session.createBrowser(
                        session.createQueue(name), selection.selector().isEmpty() ? null : selection.selector());
                PrintWriter out = options.output()) {
            connection.start();
            Enumeration<?> messages = browser.getEnumeration();
            for (long count = 0; count < limit && messages.hasMoreElements(); count++) {
                Message message = (Message) messages.nextElement();
                Map<String, Object> fields = MessageFields.head(message);
                if (options.isJson()) {
                    fields.put("properties", MessageFields.properties(message));
                    fields.put("body", BodyText.of(message));
                    Json.write(fields, out::write);
                    out.println();
                } else {
                    out.println(FieldText.of(fields));
                }
            }
        }
        return ExitCode.OK;
    }
}
