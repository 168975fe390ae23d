package io.epona.logging;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/**
 * Stands in a log for an exception whose messages are not {@linkplain InertText inert}, with its class name and stack
 * trace.
 */
final class EscapedException extends Exception {
    private static final long serialVersionUID = 1L;

    /** @param seen the exceptions copied so far: causes may form a cycle */
    private EscapedException(Throwable original, Set<Throwable> seen) {
        super(InertText.escape(original.toString()));
        setStackTrace(original.getStackTrace());
        if (original.getCause() != null && seen.add(original.getCause())) {
            initCause(new EscapedException(original.getCause(), seen));
        }
        for (Throwable suppressed : original.getSuppressed()) {
            if (seen.add(suppressed)) {
                addSuppressed(new EscapedException(suppressed, seen));
            }
        }
    }

    /** See {@link InertText#escape(Throwable)}. */
    static Throwable of(Throwable original) {
        Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        seen.add(original);
        EscapedException copy = new EscapedException(original, seen);
        boolean isActive = seen.stream()
                .flatMapToInt(each -> (each + " " + each.getMessage()).chars())
                .anyMatch(c -> InertText.isActive((char) c));
        return isActive ? copy : original;
    }
}
