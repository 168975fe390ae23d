package io.epona.server.journal;

import io.epona.journal.JournalEndState;
import io.epona.journal.JournalOpenException;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.server.TypoCorrection;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.LoggingOptions;
import io.epona.server.shell.StandardStreams;
import io.epona.tools.inspect.JournalEffectDescriber;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Prints the records of a journal. */
@Command(
        name = "dump",
        description = "Print one line per record, with its position, timestamp, type and fields.",
        exitCodeList = {
            "0:all records printed (a torn tail is not an error)",
            "1:failed, or the journal is damaged and only the intact records were printed",
            "2:usage error"
        })
final class JournalDumpCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private JournalToolOptions options;

    @Option(names = "--from", paramLabel = "POSITION", defaultValue = "0", description = "Start position, inclusive.")
    private long from;

    @Option(names = "--to", paramLabel = "POSITION", description = "End position, exclusive.")
    private Long to;

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            split = ",",
            description = "Print only these record types, such as MessageAdded.")
    private Set<String> types = Set.of();

    @Option(names = "--bodies", description = "Include message bodies: text unchanged, other types in Base64.")
    private boolean withBodies;

    @Mixin
    private LoggingOptions logging;

    @Override
    public Integer call() throws CommandFailedException, IOException, JournalOpenException {
        JournalEffectDescriber describer = new JournalEffectDescriber(withBodies);
        checkTypes(describer);
        PrintWriter err = spec.commandLine().getErr();
        try (OfflineJournal journal = options.open(err);
                PrintWriter out = StandardStreams.of(spec).bufferedOut()) {
            ReadOnlyJournalInspector inspection = journal.inspect();
            JournalDump dump = new JournalDump(inspection, out, err, options.isJson(), describer);
            dump.select(from, to == null ? Long.MAX_VALUE : to, types);
            JournalEndState end = inspection.read(dump);
            JournalEndRow.of(end, inspection).tornTail().ifPresent(err::println);
            return dump.isDamaged() ? CliExitCode.FAILED : CliExitCode.OK;
        }
    }

    private void checkTypes(JournalEffectDescriber describer) {
        List<String> known = new ArrayList<>(describer.typeNames());
        known.add(JournalDump.BATCH);
        for (String type : types) {
            if (!known.contains(type)) {
                String hint = TypoCorrection.to(type, known)
                        .map(name -> "did you mean " + name + "?")
                        .orElse("one of " + String.join(", ", known));
                throw new ParameterException(spec.commandLine(), "unknown type: " + type + "; " + hint);
            }
        }
    }
}
