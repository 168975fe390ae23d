package io.epona.gateway.core;

/**
 * Receives the value of a request, or its error.
 *
 * @param <T> the type of the value
 */
@FunctionalInterface
public interface Result<T> {
    /** @param error null on success */
    void done(T value, CoreError error);
}
