package io.epona.server.message;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MessagesHandled;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.BulkOperationResult;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.MessageProgressMeter;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.function.LongConsumer;

/** Runs a bulk operation on the messages of a queue or subscription, and shows its progress on standard error. */
public final class BulkMessageOperationRunner {
    private BulkMessageOperationRunner() {}

    /** An operation that periodically reports the number of messages processed so far. */
    public interface BulkOperation<T> {
        T run(EponaAdmin admin, LongConsumer progress) throws JMSException;
    }

    /**
     * Connects, runs the operation, prints its result and returns the exit code.
     *
     * @param verb names the operation in the output, such as {@code moved}
     */
    public static int run(AdminCommandOptions options, String verb, BulkOperation<MessagesHandled> operation)
            throws CommandFailedException, JMSException, IOException {
        try (EponaAdmin admin = options.connect()) {
            options.print(BulkOperationResult.of(verb, withProgress(admin, options.err(), verb, operation)));
        }
        return CliExitCode.OK;
    }

    static <T> T withProgress(EponaAdmin admin, PrintWriter err, String verb, BulkOperation<T> operation)
            throws JMSException {
        MessageProgressMeter progress = new MessageProgressMeter(err, verb);
        progress.start();
        long[] shown = new long[1];
        try {
            return operation.run(admin, total -> {
                progress.add(total - shown[0]);
                shown[0] = total;
            });
        } catch (JMSException e) {
            if (progress.count() == 0) {
                progress.cancel();
            }
            throw e;
        } finally {
            progress.finish();
        }
    }
}
