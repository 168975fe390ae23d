package io.epona.server.message;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.NamedReplay;
import io.epona.jms.admin.Replay;
import io.epona.protocol.text.PastTime;
import io.epona.server.shell.AdminOptions;
import io.epona.server.shell.CommandException;
import io.epona.server.shell.Destinations;
import io.epona.server.shell.ExitCode;
import io.epona.server.shell.Progress;
import io.epona.server.shell.Verbose;
import io.epona.server.shell.VersionLine;
import io.epona.server.text.Json;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Has messages of the past come again. */
@Command(
        name = "replay",
        sortOptions = false,
        description = {
            "Has messages come again that came to a queue or topic in the past, consumed or not, and prints how many.",
            "They are as they were, with the property JMS_Epona_Replayed, ready at once, and do not expire.",
            "How far back that goes is a matter of the destinations' property retentionMs.",
            "If it ends early, the same command goes on where it was."
        },
        versionProvider = VersionLine.class,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:done", "1:failed; the same command goes on", "2:command line not understood"})
final class MessagesReplayCommand implements Callable<Integer>, Verbose {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "SOURCE", description = "queue://name or topic://name that they came to")
    private String source;

    @Option(
            names = "--from",
            paramLabel = "TIME",
            description = "Those that came since then: 2026-12-19T10:00:00Z, or -2h for two hours ago (s, m, h, d).")
    private String from;

    @Option(names = "--to", paramLabel = "TIME", description = "Those that came before that (default: until now).")
    private String to;

    @Option(
            names = "--selector",
            paramLabel = "SELECTOR",
            defaultValue = "",
            description = "Those that the message selector selects (default: all).")
    private String selector;

    @Option(
            names = "--to-queue",
            paramLabel = "QUEUE",
            description = "The queue in which they come again, which must exist (default: that of SOURCE).")
    private String target;

    @Option(
            names = "--resume",
            paramLabel = "REPLAY",
            description = "Goes on with a replay that was ended: its number, with the other options as they were.")
    private Long replay;

    @Option(names = "--anew", description = "Begins at --from even if the same command has ended early before.")
    private boolean isAnew;

    @Mixin
    private AdminOptions options;

    @Override
    public boolean isVerbose() {
        return options.isVerbose();
    }

    @Override
    public Integer call() throws CommandException, JMSException, IOException {
        Replay wanted = wanted(InstantSource.system().instant());
        options.begin();
        Progress progress = new Progress(spec.commandLine().getErr(), "replayed");
        try (EponaAdmin admin = options.connect()) {
            // The times count as they were typed: an age is another time with each start.
            NamedReplay named = admin.namedReplay("--from " + from + " --to " + to, wanted);
            long number = replay == null ? begin(named) : replay;
            tell("if this ends early, go on by the same command with --resume " + number);
            progress.start();
            long[] shown = new long[1];
            long count;
            try {
                count = named.finish(number, total -> {
                    progress.add(total - shown[0]);
                    shown[0] = total;
                });
            } finally {
                progress.finish();
            }
            spec.commandLine()
                    .getOut()
                    .println(options.isJson() ? Json.of(Map.of("replayed", count)) : "replayed=" + count);
            spec.commandLine().getOut().flush();
        }
        return ExitCode.OK;
    }

    private long begin(NamedReplay named) throws JMSException {
        if (isAnew) {
            named.forget();
        }
        NamedReplay.Start start = named.begin();
        if (start.isResumed()) {
            tell("going on where the same command ended, with the times of then; --anew begins again");
        }
        return start.number();
    }

    private void tell(String line) {
        spec.commandLine().getErr().println(line);
        spec.commandLine().getErr().flush();
    }

    private Replay wanted(Instant now) throws CommandException {
        String name = AdminOptions.requireName(source);
        boolean isTopic = Destinations.isTopic(source);
        if (isTopic && target == null) {
            throw usage("messages of a topic come again in a queue, so it needs --to-queue: source=" + source);
        } else if (isAnew && replay != null) {
            throw usage("--anew begins a replay and --resume goes on with one, give one of them: replay=" + replay);
        } else if (from == null && replay == null) {
            throw usage("since when? --from is missing: source=" + source);
        }
        Instant start = from == null ? Instant.EPOCH : time("--from", from, now);
        Instant end = to == null ? null : time("--to", to, now);
        return new Replay(
                !isTopic, name, start, end, selector, target == null ? name : AdminOptions.queueName(toUri(target)));
    }

    /** {@code --to-queue} is a queue by its name, so that needs no scheme. */
    private static String toUri(String queue) {
        return queue.contains("://") ? queue : "queue://" + queue;
    }

    private static Instant time(String option, String text, Instant now) throws CommandException {
        try {
            return PastTime.parse(text, now);
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitCode.USAGE, option + ": " + e.getMessage(), e);
        }
    }

    private static CommandException usage(String text) {
        return new CommandException(ExitCode.USAGE, text, null);
    }
}
