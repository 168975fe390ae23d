package io.epona.tools.site;

import io.epona.broker.recovery.BrokerState;
import java.util.List;
import java.util.stream.Stream;

/** The state with which the new primary started, from the logs that know most about it. Not thread-safe. */
final class PromotedState {
    private final List<StateAtMark> sources;

    /** @param logs the old site's first */
    PromotedState(List<StateAtMark> logs) {
        List<StateAtMark> marked = logs.stream().filter(StateAtMark::hasMark).toList();
        sources = logs.stream()
                .filter(StateAtMark::isComplete)
                .findFirst()
                .map(List::of)
                .orElse(marked.isEmpty() ? logs.subList(0, 1) : marked);
    }

    List<StateAtMark> sources() {
        return sources;
    }

    /** See {@link StateAtMark#hasMark}. */
    boolean hasMark() {
        return sources.get(0).hasMark();
    }

    boolean isComplete() {
        return sources.get(0).isComplete();
    }

    long timeMs() {
        return sources.get(0).mark().timeMs();
    }

    boolean contains(int queue, long number) {
        return sources.stream().anyMatch(source -> source.contains(queue, number));
    }

    Stream<BrokerState> states() {
        return sources.stream().map(StateAtMark::state);
    }
}
