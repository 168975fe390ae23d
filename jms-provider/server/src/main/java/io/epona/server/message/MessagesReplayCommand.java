package io.epona.server.message;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.NamedReplay;
import io.epona.jms.admin.Replay;
import io.epona.protocol.text.TimeArgumentParser;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.DestinationUriParser;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Replays messages from a destination's history. */
@Command(
        name = "replay",
        description = {
            "Replay messages from the history of a queue or topic, consumed or not, and print the count.",
            "Replayed messages have the property JMS_Epona_Replayed, keep their due time, and do not expire.",
            "The destination property retentionMs determines how much history is available.",
            "A replay evicts nothing: it stops at a dropOldest or deadLetter limit of its target.",
            "If the replay stops or is interrupted, run the same command again to resume it."
        },
        exitCodeList = {"0:success", "1:failed; run the same command to resume", "2:usage error"})
final class MessagesReplayCommand implements Callable<Integer> {

    @Parameters(paramLabel = "SOURCE", description = "queue://name or topic://name that the messages were sent to")
    private String source;

    @Option(
            names = "--from",
            paramLabel = "TIME",
            description = "Earliest arrival time: 2026-12-19T10:00:00Z, or -2h for two hours ago (units: s, m, h, d).")
    private String from;

    @Option(names = "--to", paramLabel = "TIME", description = "Latest arrival time, exclusive (default: now).")
    private String to;

    @Option(
            names = "--selector",
            paramLabel = "SELECTOR",
            defaultValue = "",
            description = "JMS message selector (default: all messages).")
    private String selector;

    @Option(
            names = "--to-queue",
            paramLabel = "QUEUE",
            description = "Existing queue to replay into (default: SOURCE).")
    private String target;

    @Option(
            names = "--resume",
            paramLabel = "REPLAY",
            description = "Resume the interrupted replay with this number; the other options must be the same.")
    private Long replay;

    @Option(names = "--anew", description = "Restart at --from instead of resuming an interrupted replay.")
    private boolean isAnew;

    @Mixin
    private AdminCommandOptions options;

    @Override
    public Integer call() throws CommandFailedException, JMSException, IOException {
        Replay wanted = parseReplay(InstantSource.system().instant());

        try (EponaAdmin admin = options.connect()) {
            // Name the replay by the times as typed: a relative time resolves differently on each execution.
            NamedReplay named = admin.namedReplay("--from " + from + " --to " + to, wanted);
            long number = replay == null ? begin(named) : replay;
            printNotice("if interrupted, run the same command again to resume (or with --resume " + number + ")");
            long count = BulkMessageOperationRunner.withProgress(
                    admin, options.err(), "replayed", (_, progress) -> named.finish(number, progress));
            options.print(Map.of("replayed", count));
        }
        return CliExitCode.OK;
    }

    private long begin(NamedReplay named) throws JMSException {
        if (isAnew) {
            named.forget();
        }
        NamedReplay.Start start = named.begin();
        if (start.isResumed()) {
            printNotice("resuming an interrupted replay with its original time range; use --anew to restart");
        }
        return start.number();
    }

    private void printNotice(String line) {
        options.err().println(line);
        options.err().flush();
    }

    private Replay parseReplay(Instant now) throws CommandFailedException {
        String name = AdminCommandOptions.requireName(source);
        boolean isTopic = DestinationUriParser.isTopic(source);
        if (isTopic && target == null) {
            throw usage("replaying a topic requires --to-queue: source=" + source);
        } else if (isAnew && replay != null) {
            throw usage("--anew and --resume are mutually exclusive: replay=" + replay);
        } else if (from == null && replay == null) {
            throw usage(
                    "--from is missing: source=" + source + "; to send dead letters back, use epona messages return");
        }
        Instant start = from == null ? Instant.EPOCH : time("--from", from, now);
        Instant end = to == null ? null : time("--to", to, now);
        return new Replay(
                !isTopic, name, start, end, selector, target == null ? name : AdminCommandOptions.queueName(target));
    }

    private static Instant time(String option, String text, Instant now) throws CommandFailedException {
        try {
            return TimeArgumentParser.parse(text, now);
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(CliExitCode.USAGE, option + ": " + e.getMessage(), e);
        }
    }

    private static CommandFailedException usage(String text) {
        return new CommandFailedException(CliExitCode.USAGE, text, null);
    }
}
