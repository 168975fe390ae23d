package io.epona.broker.message.selector;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** AND or OR with three-valued logic. A non-boolean operand counts as unknown. */
final class LogicalExpression implements SelectorExpression {
    private final boolean isAnd;
    private final SelectorExpression[] operands;

    private LogicalExpression(boolean isAnd, List<SelectorExpression> operands) {
        this.isAnd = isAnd;
        this.operands = operands.toArray(new SelectorExpression[0]);
    }

    static SelectorExpression and(List<SelectorExpression> operands) {
        return new LogicalExpression(true, operands);
    }

    static SelectorExpression or(List<SelectorExpression> operands) {
        return new LogicalExpression(false, operands);
    }

    @Override
    public void evaluate(SelectorFieldReader fields, SelectorValue result) {
        boolean isUnknown = false;
        for (SelectorExpression operand : operands) {
            operand.evaluate(fields, result);
            if (isAnd ? result.isFalse() : result.isTrue()) {
                return;
            }
            isUnknown |= result.type() != SelectorValueType.BOOLEAN;
        }
        if (isUnknown) {
            result.setNull();
        } else {
            result.setBoolean(isAnd);
        }
    }

    @Override
    public SelectorStaticType type() {
        return SelectorStaticType.BOOLEAN;
    }

    @Override
    public List<List<SelectorEqualityCondition>> requiredEqualities(Predicate<String> isUseful) {
        List<List<SelectorEqualityCondition>> all = new ArrayList<>();
        List<SelectorEqualityCondition> oneOfEach = new ArrayList<>();
        boolean doAllNeed = true;
        for (SelectorExpression operand : operands) {
            List<List<SelectorEqualityCondition>> needs = operand.requiredEqualities(isUseful);
            doAllNeed &= !needs.isEmpty();
            all.addAll(needs);
            oneOfEach.addAll(needs.isEmpty() ? List.of() : needs.getFirst());
        }
        if (isAnd) {
            return all;
        }
        return doAllNeed ? List.of(oneOfEach) : List.of();
    }

    @Override
    public long heapBytes() {
        long bytes = 2 * NODE_BYTES;
        for (SelectorExpression operand : operands) {
            bytes += Integer.BYTES + operand.heapBytes();
        }
        return bytes;
    }
}
