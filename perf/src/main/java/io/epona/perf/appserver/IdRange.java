package io.epona.perf.appserver;

import java.util.List;

/** The ids of the messages in one measurement. No id is reused, so the next measurement detects a late duplicate. */
record IdRange(long first, int count) {
    static final IdRange EMPTY = new IdRange(0, 0);

    long end() {
        return first + count;
    }

    /** One of several equal parts, whose number must divide the count. */
    IdRange part(int index, int parts) {
        return new IdRange(first + index * (count / parts), count / parts);
    }

    /** @throws NotVerifiedException unless the list has each id of this range once, and no other */
    void verify(List<Long> found, String source) throws NotVerifiedException {
        long distinct = found.stream()
                .filter(id -> id >= first && id < end())
                .distinct()
                .count();
        if (distinct != count || found.size() != count) {
            throw new NotVerifiedException("messages were not processed once: source=" + source + " missing="
                    + (count - distinct) + " surplus=" + (found.size() - distinct));
        }
    }
}
