package io.epona.server.journal;

import io.epona.server.TypoCorrection;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that restrict an export to certain queues or topics. By default, everything is exported. */
final class ExportFilterOptions {
    @Option(names = "--queue", paramLabel = "NAME", description = "Export this queue; may be repeated.")
    private List<String> queues = List.of();

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description = "Export the durable subscriptions of this topic; may be repeated.")
    private List<String> topics = List.of();

    boolean includes(String destination) {
        return queues.isEmpty() && topics.isEmpty() || named().anyMatch(destination::equals);
    }

    private Stream<String> named() {
        return Stream.concat(
                queues.stream().map(name -> "queue://" + name), topics.stream().map(name -> "topic://" + name));
    }

    /** @throws CommandFailedException if a selected destination is not in the journal */
    void check(Collection<String> known) throws CommandFailedException {
        for (String destination : named().toList()) {
            if (!known.contains(destination)) {
                String hint = TypoCorrection.to(destination, known)
                        .map(name -> "; did you mean " + name + "?")
                        .orElse("");
                throw new CommandFailedException(
                        CliExitCode.FAILED,
                        "destination is not in the journal: destination=" + destination + hint,
                        null);
            }
        }
    }
}
