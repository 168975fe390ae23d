package io.epona.server.message;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MessagesHandled;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.MessageProgressMeter;
import io.epona.server.text.JsonWriter;
import io.epona.server.text.KeyValueFormat;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import picocli.CommandLine;

/** Runs a bulk operation on the messages of a queue or subscription, and shows its progress on standard error. */
public final class BulkMessageOperationRunner {
    private final CommandLine command;
    private final AdminCommandOptions options;
    private final String verb;

    /** @param verb names the operation in the output, such as {@code moved} */
    public BulkMessageOperationRunner(CommandLine command, AdminCommandOptions options, String verb) {
        this.command = command;
        this.options = options;
        this.verb = verb;
    }

    /** The bulk operation. */
    public interface BulkOperation {
        MessagesHandled run(EponaAdmin admin, LongConsumer progress) throws JMSException;
    }

    public int run(BulkOperation work) throws CommandFailedException, JMSException, IOException {
        MessageProgressMeter progress = new MessageProgressMeter(command.getErr(), verb);
        try (EponaAdmin admin = options.connect()) {
            progress.start();
            long[] shown = new long[1];
            MessagesHandled handled;
            try {
                handled = work.run(admin, total -> {
                    progress.add(total - shown[0]);
                    shown[0] = total;
                });
            } finally {
                progress.finish();
            }
            PrintWriter out = command.getOut();
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put(verb, handled.count());
            fields.put("leftInFlight", handled.leftInFlight());
            out.println(options.isJson() ? JsonWriter.of(fields) : KeyValueFormat.of(fields));
            out.flush();
        }
        return CliExitCode.OK;
    }
}
