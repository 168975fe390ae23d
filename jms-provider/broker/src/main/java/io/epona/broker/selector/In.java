package io.epona.broker.selector;

import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/** {@code [NOT] IN}: unknown if the field is null, false if it is not a string. */
final class In implements Expression {
    private final Field field;
    private final Value[] texts;
    private final boolean isNegated;

    In(Field field, List<Literal> texts, boolean isNegated) {
        this.field = field;
        this.texts = texts.stream().map(Literal::value).toArray(Value[]::new);
        this.isNegated = isNegated;
    }

    @Override
    public void evaluate(MessageFields message, Value result) {
        field.evaluate(message, result);
        if (!result.isNull()) {
            result.setBoolean(result.type() == ValueType.TEXT && contains(result) != isNegated);
        }
    }

    private boolean contains(Value value) {
        for (Value text : texts) {
            if (text.hasSameText(value)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public StaticType type() {
        return StaticType.BOOLEAN;
    }

    @Override
    public List<List<Equality>> needs(Predicate<String> isUseful) {
        return isNegated || !isUseful.test(field.name())
                ? List.of()
                : List.of(Arrays.stream(texts)
                        .map(text -> new Equality(field.name(), text.toObject()))
                        .toList());
    }
}
