package io.epona.gateway.core;

import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;

/** The requests that wait for a response from the core, by number. */
final class PendingRequests {
    private final Int2ObjectHashMap<Pending<?>> byNumber = new Int2ObjectHashMap<>();
    private int lastNumber;

    private record Pending<T>(Class<T> type, Result<T> result) {
        void complete(Object value, CoreError error) {
            result.done(type.cast(value), error);
        }
    }

    /** Returns the number for a request whose response has a value of this type. */
    <T> int add(Class<T> type, Result<T> result) {
        lastNumber = lastNumber % Integer.MAX_VALUE + 1;
        byNumber.put(lastNumber, new Pending<>(type, result));
        return lastNumber;
    }

    int add(Completion completion) {
        return add(Object.class, (value, error) -> completion.done(error));
    }

    void complete(long number, Object value, CoreError error) {
        Pending<?> pending = byNumber.remove((int) number);
        if (pending != null) {
            pending.complete(value, error);
        }
    }

    int count() {
        return byNumber.size();
    }
}
