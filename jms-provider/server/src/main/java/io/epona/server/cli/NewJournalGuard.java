package io.epona.server.cli;

import io.epona.broker.admin.backup.DataDirectoryLayout;
import io.epona.files.FileStatus;
import io.epona.logging.FileErrors;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.NewDirectoryCheck;
import java.io.File;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a data directory that has no journal yet. A broker that starts empty in the wrong directory looks healthy, and
 * accepts messages that must later be merged with the real ones.
 *
 * <p>The operator overrides a refusal by creating the {@code journal} directory. Unlike a setting, that cannot stay in
 * force for the next mistake.
 */
final class NewJournalGuard {
    private static final Logger LOGGER = LoggerFactory.getLogger(NewJournalGuard.class);
    private static final String JOURNAL = "journal";

    /** The suffixes of a renamed data directory: {@code .old}, {@code -bak2}, a date. */
    private static final String ASIDE_SUFFIX =
            "(?i:\\..+|~|[-_ ]?(?:old|bak|backup|orig|save|prev|broken|damaged|corrupt).*"
                    + "|[-_]20\\d\\d-?[01]\\d-?[0-3]\\d.*)";

    private NewJournalGuard() {}

    /** Logs that the broker is about to create a journal, and fails if that is evidently a mistake. */
    static void check(ServerConfiguration configuration) throws CommandFailedException {
        if (configuration.flag(ConfigKey.MEMORY)) {
            return;
        }
        Path data = Path.of(configuration.text(ConfigKey.DATA)).toAbsolutePath().normalize();
        try {
            check(data, configuration);
        } catch (IOException e) {
            throw new CommandFailedException(
                    CliExitCode.START_REFUSED,
                    "data directory cannot be examined: directory=" + data + " cause=" + FileErrors.describe(e),
                    e);
        }
    }

    private static void check(Path data, ServerConfiguration configuration) throws CommandFailedException, IOException {
        // The broker itself rejects a directory that is unusable.
        if (NewDirectoryCheck.hasJournal(data)
                || FileStatus.isRegularFile(data)
                || DataDirectoryLayout.whyUnusable(data).isPresent()) {
            return;
        }
        if (configuration.flag(ConfigKey.SITE_STANDBY)) {
            // It never serves an empty journal.
            LOGGER.info("no journal found, this standby is seeded from the primary: directory={}", data);
            return;
        }
        // A node that has run here before is in the middle of a resync, or waits for one.
        boolean hasRunHere = FileStatus.exists(data.resolve("cluster.lock"));
        boolean isIntended = hasRunHere || FileStatus.exists(data.resolve(JOURNAL));
        Optional<String> mistake = isIntended ? Optional.empty() : findMistake(data, configuration);
        if (mistake.isPresent()) {
            throw new CommandFailedException(
                    CliExitCode.START_REFUSED,
                    "refusing to create a new, empty journal, because " + mistake.get() + " directory=" + data
                            + ". Correct the setting data or, to start without messages, create the directory "
                            + data.resolve(JOURNAL),
                    null);
        } else if (hasRunHere) {
            LOGGER.warn("no journal found; {}: directory={}", consequence(configuration), data);
        } else {
            LOGGER.info("no journal found, as at a first start; {}: directory={}", consequence(configuration), data);
        }
    }

    private static String consequence(ServerConfiguration configuration) {
        if (configuration.has(ConfigKey.CLUSTER_MEMBERS)) {
            return "this node copies another's, or starts a new, empty cluster if no node has one";
        } else if (configuration.has(ConfigKey.SITE_PARTNER)) {
            return "this site copies the other's data, or starts as a new, empty primary if that is an empty standby";
        }
        return "creating an empty one. If this broker should have messages, check the setting data and the volume";
    }

    private static Optional<String> findMistake(Path data, ServerConfiguration configuration) throws IOException {
        Optional<String> misreading = NewDirectoryCheck.findMisreading(data);
        if (misreading.isPresent()) {
            return misreading;
        }
        Stream<Path> nested = Stream.of(data.getParent(), data.resolve(ConfigKey.DATA.defaultText()));
        for (Path other :
                Stream.concat(nested, suspectSiblings(data, configuration)).toList()) {
            if (other != null && NewDirectoryCheck.isVisiblyOf(NewDirectoryCheck::hasJournal, other)) {
                return Optional.of("a nearby directory has one: found=" + other);
            }
        }
        return Optional.empty();
    }

    /**
     * Brokers may run side by side, so a sibling counts only if nobody has chosen this directory, if it is this one
     * moved aside, or if the two names are easily confused. A node is emptied on purpose, often by moving its directory
     * aside, and then resyncs.
     */
    private static Stream<Path> suspectSiblings(Path data, ServerConfiguration configuration) throws IOException {
        boolean isStandalone = !configuration.has(ConfigKey.CLUSTER_MEMBERS);
        boolean isUnnamed = configuration.isDefault(ConfigKey.DATA);
        Pattern movedAside = Pattern.compile(Pattern.quote(data.toFile().getName()) + ASIDE_SUFFIX);
        return siblings(data)
                .filter(other -> isStandalone
                                && (isUnnamed
                                        || movedAside.matcher(other.getName()).matches())
                        || spelling(other).equals(spelling(data.toFile())))
                .map(File::toPath);
    }

    /** Ignores case and punctuation, except between digits: {@code node-1-1} is not {@code node-11}. */
    private static String spelling(File directory) {
        return directory
                .getName()
                .toLowerCase(Locale.ROOT)
                .replaceAll("(?<!\\d)[\\p{Punct}\\s]|[\\p{Punct}\\s](?!\\d)", "");
    }

    /** Empty if this user may not read the parent directory. */
    private static Stream<File> siblings(Path data) throws IOException {
        try {
            return data.getParent() == null
                    ? Stream.empty()
                    : FileStatus.list(data.getParent()).stream()
                            .map(Path::toFile)
                            .sorted();
        } catch (AccessDeniedException _) {
            return Stream.empty();
        }
    }
}
