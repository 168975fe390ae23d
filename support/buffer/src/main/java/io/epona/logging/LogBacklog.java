package io.epona.logging;

import java.util.HashMap;
import java.util.LinkedList;
import java.util.Map;
import java.util.Queue;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * The lines that wait for the appenders, in order. Lines beyond the limit are dropped, and a line with their count
 * takes the place of each logger's first. Not thread-safe.
 */
final class LogBacklog {
    private final long limit;
    /** Linked, because an {@code ArrayDeque} loses its elements if it runs out of memory while it grows. */
    private final Queue<LogLine> lines = new LinkedList<>();

    private final Map<Logger, Gap> gaps = new HashMap<>();
    private long size;

    /** The dropped lines of a logger, until the backlog reaches the placeholder. */
    private static final class Gap {
        private final LogLine placeholder;
        private long count;
        private boolean hasError;

        Gap(Logger logger) {
            placeholder = new LogLine(logger, Level.WARN, "", null);
        }

        LogLine report() {
            String text = "log lines dropped, the appenders are too slow: count=" + count;
            return new LogLine(placeholder.logger(), hasError ? Level.ERROR : Level.WARN, text, null);
        }
    }

    /** @param limit in bytes; essential lines have a reserve of as much again */
    LogBacklog(long limit) {
        this.limit = limit;
    }

    void add(LogLine line, boolean isEssential) {
        if (size < (isEssential ? 2 * limit : limit)) {
            append(line);
            return;
        }
        Gap gap = gaps.computeIfAbsent(line.logger(), Gap::new);
        if (gap.count++ == 0) {
            append(gap.placeholder);
        }
        gap.hasError |= line.level() == Level.ERROR;
    }

    private void append(LogLine line) {
        lines.add(line);
        size += line.size();
    }

    /** Removes and returns the oldest line; null if there is none. */
    LogLine poll() {
        LogLine line = lines.poll();
        if (line == null) {
            return null;
        }
        size -= line.size();
        Gap gap = gaps.get(line.logger());
        return gap != null && gap.placeholder == line
                ? gaps.remove(line.logger()).report()
                : line;
    }

    int count() {
        return lines.size();
    }
}
