package io.epona.broker.selector;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** AND or OR with three-valued logic. A non-boolean operand counts as unknown. */
final class Logic implements Expression {
    private final boolean isAnd;
    private final Expression[] operands;

    private Logic(boolean isAnd, List<Expression> operands) {
        this.isAnd = isAnd;
        this.operands = operands.toArray(new Expression[0]);
    }

    static Expression and(List<Expression> operands) {
        return new Logic(true, operands);
    }

    static Expression or(List<Expression> operands) {
        return new Logic(false, operands);
    }

    @Override
    public void evaluate(MessageFields message, Value result) {
        boolean isUnknown = false;
        for (Expression operand : operands) {
            operand.evaluate(message, result);
            if (isAnd ? result.isFalse() : result.isTrue()) {
                return;
            }
            isUnknown |= result.type() != ValueType.BOOLEAN;
        }
        if (isUnknown) {
            result.setNull();
        } else {
            result.setBoolean(isAnd);
        }
    }

    @Override
    public StaticType type() {
        return StaticType.BOOLEAN;
    }

    @Override
    public List<List<Equality>> needs(Predicate<String> isUseful) {
        List<List<Equality>> all = new ArrayList<>();
        List<Equality> oneOfEach = new ArrayList<>();
        boolean doAllNeed = true;
        for (Expression operand : operands) {
            List<List<Equality>> needs = operand.needs(isUseful);
            doAllNeed &= !needs.isEmpty();
            all.addAll(needs);
            oneOfEach.addAll(needs.isEmpty() ? List.of() : needs.get(0));
        }
        if (isAnd) {
            return all;
        }
        return doAllNeed ? List.of(oneOfEach) : List.of();
    }
}
