package io.epona.cluster.raft;

import io.aeron.exceptions.AeronException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.agrona.ErrorHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs Aeron's errors. One that repeats is logged once with its remedy, and then by count once a minute. Thread-safe.
 */
public final class AeronErrorLogger implements ErrorHandler {
    private static final Logger LOGGER = LoggerFactory.getLogger(AeronErrorLogger.class);
    private static final long REPEAT_NS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_KINDS = 100;
    private static final Pattern NUMBERS = Pattern.compile("-?\\d+");
    private static final Pattern UNREADABLE_LOG = Pattern.compile("(?s).*segmentFile=.*|.*segment file.*");

    /**
     * The keys are Aeron's own words, because the system's are translated. Aeron passes errors between its agents as
     * text, in which it names the JDK method that has failed.
     */
    private static final Map<String, String> REMEDIES = Map.of(
            "Net.bind", "free this node's UDP ports and cluster.sourcePorts, and check its address",
            "no memory for a stream", "give the process more memory",
            "low storage threshold", "free disk space",
            "unresolved", "make the names in cluster.members resolvable",
            "segmentFile=", "none, the node checks its Raft log and resyncs if it is damaged",
            "recording start", "none, the node that is behind resyncs",
            "timeout", "check with epona doctor that UDP passes between the nodes");

    private final Runnable onUnreadableLog;
    private final LongSupplier nanoTime;
    private final ErrorHandler observer;
    private final Map<String, Repeats> byKind = new HashMap<>();

    private static final class Repeats {
        private long loggedNs;
        private long count;
    }

    /** @param onUnreadableLog called when the archive fails to read a recording */
    public AeronErrorLogger(Runnable onUnreadableLog, LongSupplier nanoTime) {
        this(onUnreadableLog, nanoTime, _ -> {});
    }

    /** @param observer is given every error, also those that are not logged */
    AeronErrorLogger(Runnable onUnreadableLog, LongSupplier nanoTime, ErrorHandler observer) {
        this.observer = observer;
        this.onUnreadableLog = onUnreadableLog;
        this.nanoTime = nanoTime;
    }

    /** Whether an error of the archive or the consensus module means that one of its files could not be written. */
    static boolean isWriteFailure(Throwable error) {
        // These agents have no sockets of their own, and get the driver's errors as text.
        return !isUnreadableLog(error)
                && Stream.iterate(error, Objects::nonNull, Throwable::getCause).anyMatch(IOException.class::isInstance);
    }

    private static boolean isUnreadableLog(Throwable error) {
        return UNREADABLE_LOG.matcher(error.toString()).matches();
    }

    void onArchiveError(Throwable cause) {
        if (isUnreadableLog(cause)) {
            onUnreadableLog.run();
        }
        onError(cause);
    }

    @Override
    public void onError(Throwable cause) {
        observer.onError(cause);
        if (cause instanceof AeronException known && known.category() == AeronException.Category.WARN) {
            // Elections report their ordinary course this way.
            LOGGER.debug("replication: {}", cause.getMessage());
        } else {
            line(cause.toString()).ifPresent(LOGGER::warn);
        }
    }

    /** Returns the line to log for an error; empty for none. */
    synchronized Optional<String> line(String cause) {
        if (byKind.size() == MAX_KINDS) {
            byKind.clear();
        }
        long nowNs = nanoTime.getAsLong();
        Repeats repeats = byKind.computeIfAbsent(NUMBERS.matcher(cause).replaceAll(""), _ -> new Repeats());
        if (repeats.count++ == 0) {
            repeats.loggedNs = nowNs;
            return Optional.of("replication error: cause=" + cause + " remedy=" + remedy(cause));
        } else if (nowNs - repeats.loggedNs < REPEAT_NS) {
            return Optional.empty();
        }
        repeats.loggedNs = nowNs;
        return Optional.of("replication error repeats: count=" + repeats.count + " cause=" + cause);
    }

    private static String remedy(String cause) {
        return new TreeMap<>(REMEDIES)
                .entrySet().stream()
                        .filter(each -> cause.contains(each.getKey()))
                        .map(Map.Entry::getValue)
                        .findFirst()
                        .orElse("none unless epona cluster status keeps showing a node that is not healthy");
    }
}
