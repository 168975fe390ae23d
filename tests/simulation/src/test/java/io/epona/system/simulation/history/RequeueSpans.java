package io.epona.system.simulation.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The steps in which a competing consumer may have returned messages to its source. The moment at the broker is
 * unknown, so a span lasts from the worker's last receipt before a close, rollback or failure to its first one
 * afterwards.
 */
final class RequeueSpans {
    private record Span(String source, long fromStep, long toStep) {}

    private final List<Span> ended = new ArrayList<>();
    private final Map<Object, Span> open = new HashMap<>();
    private final Map<Object, Long> receiptSteps = new HashMap<>();

    private final TreeSet<Long> recallSteps = new TreeSet<>();

    void onRecall(long step) {
        recallSteps.add(step);
    }

    boolean hasRecall(long fromStep, long toStep) {
        return fromStep < toStep && !recallSteps.subSet(fromStep, toStep).isEmpty();
    }

    void onRequeue(Object worker, String source) {
        open.putIfAbsent(worker, new Span(source, receiptSteps.getOrDefault(worker, 0L), Long.MAX_VALUE));
    }

    void onReceipt(Object worker, long step) {
        receiptSteps.put(worker, step);
        Span span = open.remove(worker);
        if (span != null) {
            ended.add(new Span(span.source(), span.fromStep(), step));
        }
    }

    boolean hasAny(String source, long fromStep, long toStep) {
        return Stream.concat(ended.stream(), open.values().stream())
                .anyMatch(
                        span -> span.source().equals(source) && span.fromStep() <= toStep && fromStep <= span.toStep());
    }
}
