package io.epona.gateway.core;

/** Receives the outcome of a request. */
@FunctionalInterface
public interface Completion {
    /** For a request whose outcome does not matter. */
    Completion IGNORED = _ -> {};

    /** @param error null on success */
    void done(CoreError error);
}
