package io.epona.broker.message.selector;

import java.util.List;

/** A chain of arithmetic operators of equal precedence, applied from left to right. */
final class ArithmeticExpression implements SelectorExpression {
    private final SelectorExpression first;
    private final ArithmeticStep[] steps;
    private final SelectorValue operand = new SelectorValue();

    /** An operator and its right operand. */
    record ArithmeticStep(ArithmeticOperator operator, SelectorExpression operand) {}

    ArithmeticExpression(SelectorExpression first, List<ArithmeticStep> steps) {
        this.first = first;
        this.steps = steps.toArray(new ArithmeticStep[0]);
    }

    @Override
    public void evaluate(SelectorFieldReader fields, SelectorValue result) {
        first.evaluate(fields, result);
        for (ArithmeticStep step : steps) {
            step.operand().evaluate(fields, operand);
            step.operator().apply(result, operand);
        }
    }

    @Override
    public SelectorStaticType type() {
        return SelectorStaticType.NUMBER;
    }

    @Override
    public long heapBytes() {
        long bytes = 2 * NODE_BYTES + SelectorValue.BYTES + first.heapBytes();
        for (ArithmeticStep step : steps) {
            bytes += NODE_BYTES + Integer.BYTES + step.operand().heapBytes();
        }
        return bytes;
    }
}
