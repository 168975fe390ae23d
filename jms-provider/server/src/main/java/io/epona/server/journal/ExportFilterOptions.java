package io.epona.server.journal;

import io.epona.server.TypoCorrection;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.tools.transfer.DestinationUri;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that select what is exported. By default, everything is exported. */
final class ExportFilterOptions {
    @Option(
            names = "--queue",
            paramLabel = "NAME",
            description = "Export this queue, name or queue://name; may be repeated.")
    private List<String> queues = List.of();

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description = "Export the durable subscriptions of this topic, name or topic://name; may be repeated.")
    private List<String> topics = List.of();

    @Option(
            names = "--history",
            description = {
                "Export all consumed messages that are still in the log.",
                "By default, only those of destinations with retention."
            })
    private boolean includesHistory;

    @Option(names = "--messages-only", description = "Export only the queued messages, in format version 1.")
    private boolean isMessagesOnly;

    boolean includesHistory() {
        return includesHistory;
    }

    boolean isMessagesOnly() {
        return isMessagesOnly;
    }

    /** Whether all destinations are selected. */
    boolean isEverything() {
        return queues.isEmpty() && topics.isEmpty();
    }

    boolean includes(DestinationUri destination) {
        return isEverything() || (destination.isQueue() ? queues : topics).contains(destination.name());
    }

    /** Removes the optional schemes, except where the journal has a destination with that literal name. */
    void resolve(Collection<String> known) {
        queues = withoutScheme("queue://", queues, known);
        topics = withoutScheme("topic://", topics, known);
    }

    private static List<String> withoutScheme(String scheme, List<String> names, Collection<String> known) {
        return names.stream()
                .map(name -> name.startsWith(scheme) && !known.contains(scheme + name)
                        ? name.substring(scheme.length())
                        : name)
                .toList();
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
