package io.epona.broker.message.selector;

import java.util.List;
import java.util.function.Predicate;

/** A node of a parsed selector. Nodes keep intermediate values, so they are neither thread-safe nor reentrant. */
interface SelectorExpression {
    /** The size of an object with up to three references, and the most that an array takes besides its elements. */
    int NODE_BYTES = 24;

    /** Evaluates the expression into {@code result}, which must not be in use for anything else. */
    void evaluate(SelectorFieldReader fields, SelectorValue result);

    SelectorStaticType type();

    /** The heap that it takes with its operands, in a JVM with compressed references. */
    long heapBytes();

    /** As {@link MessageSelector#requiredEqualities}. */
    default List<List<SelectorEqualityCondition>> requiredEqualities(Predicate<String> isUseful) {
        return List.of();
    }
}
