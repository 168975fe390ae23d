package io.epona.broker.selector;

import java.util.List;
import java.util.function.Predicate;

/** A node of a parsed selector. Nodes keep intermediate values, so they are neither thread-safe nor reentrant. */
interface Expression {
    /** Evaluates the expression into {@code result}, which must not be in use for anything else. */
    void evaluate(MessageFields message, Value result);

    StaticType type();

    /** As {@link Selector#needs}. */
    default List<List<Equality>> needs(Predicate<String> isUseful) {
        return List.of();
    }
}
