package io.epona.broker.message.selector;

import java.util.List;
import java.util.function.Predicate;

/** Compares two values. */
final class ComparisonExpression implements SelectorExpression {
    private final ComparisonOperator operator;
    private final SelectorExpression left;
    private final SelectorExpression right;
    private final SelectorValue rightValue = new SelectorValue();

    ComparisonExpression(ComparisonOperator operator, SelectorExpression left, SelectorExpression right) {
        this.operator = operator;
        this.left = left;
        this.right = right;
    }

    @Override
    public void evaluate(SelectorFieldReader fields, SelectorValue result) {
        left.evaluate(fields, result);
        right.evaluate(fields, rightValue);
        operator.compare(result, rightValue, result);
    }

    @Override
    public SelectorStaticType type() {
        return SelectorStaticType.BOOLEAN;
    }

    @Override
    public List<List<SelectorEqualityCondition>> requiredEqualities(Predicate<String> isUseful) {
        if (operator != ComparisonOperator.EQUAL) {
            return List.of();
        }
        return left instanceof SelectorFieldReference
                ? requiredEqualities(left, right, isUseful)
                : requiredEqualities(right, left, isUseful);
    }

    private static List<List<SelectorEqualityCondition>> requiredEqualities(
            SelectorExpression field, SelectorExpression value, Predicate<String> isUseful) {
        return field instanceof SelectorFieldReference named
                        && value instanceof LiteralExpression literal
                        && isUseful.test(named.name())
                ? List.of(List.of(literal.equalityOf(named)))
                : List.of();
    }

    @Override
    public long heapBytes() {
        return NODE_BYTES + Long.BYTES + SelectorValue.BYTES + left.heapBytes() + right.heapBytes();
    }
}
