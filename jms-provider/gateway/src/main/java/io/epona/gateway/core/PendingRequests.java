package io.epona.gateway.core;

import io.epona.protocol.WrappingCounter;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;

/** The requests that wait for a response from the core, by number. */
final class PendingRequests {
    private final Int2ObjectHashMap<Pending<?>> byNumber = new Int2ObjectHashMap<>();
    private final WrappingCounter numbers = new WrappingCounter();

    private record Pending<T>(Class<T> type, Result<T> result) {
        void complete(Object value, CoreError error) {
            result.done(type.cast(value), error);
        }
    }

    /** Returns the number for a request whose response has a value of this type. */
    <T> int add(Class<T> type, Result<T> result) {
        int number = numbers.next(byNumber::containsKey);
        byNumber.put(number, new Pending<>(type, result));
        return number;
    }

    int add(Completion completion) {
        return add(Object.class, (_, error) -> completion.done(error));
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
