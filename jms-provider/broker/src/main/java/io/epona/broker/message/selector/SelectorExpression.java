package io.epona.broker.message.selector;

import java.util.List;
import java.util.function.Predicate;

/** A node of a parsed selector. Nodes keep intermediate values, so they are neither thread-safe nor reentrant. */
interface SelectorExpression {
    /** Evaluates the expression into {@code result}, which must not be in use for anything else. */
    void evaluate(SelectorFieldReader fields, SelectorValue result);

    SelectorStaticType type();

    /** As {@link MessageSelector#requiredEqualities}. */
    default List<List<SelectorEqualityCondition>> requiredEqualities(Predicate<String> isUseful) {
        return List.of();
    }
}
