package io.epona.broker.message.selector;

import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/** {@code [NOT] IN}: unknown if the field is null, false if it is not a string. */
final class InExpression implements SelectorExpression {
    private final SelectorFieldReference field;
    private final SelectorValue[] texts;
    private final boolean isNegated;

    InExpression(SelectorFieldReference field, List<LiteralExpression> texts, boolean isNegated) {
        this.field = field;
        this.texts = texts.stream().map(LiteralExpression::value).toArray(SelectorValue[]::new);
        this.isNegated = isNegated;
    }

    @Override
    public void evaluate(SelectorFieldReader fields, SelectorValue result) {
        field.evaluate(fields, result);
        if (!result.isNull()) {
            result.setBoolean(result.type() == SelectorValueType.TEXT && contains(result) != isNegated);
        }
    }

    private boolean contains(SelectorValue value) {
        for (SelectorValue text : texts) {
            if (text.hasSameText(value)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public SelectorStaticType type() {
        return SelectorStaticType.BOOLEAN;
    }

    @Override
    public List<List<SelectorEqualityCondition>> requiredEqualities(Predicate<String> isUseful) {
        return isNegated || !isUseful.test(field.name())
                ? List.of()
                : List.of(Arrays.stream(texts)
                        .map(text -> new SelectorEqualityCondition(field.name(), text.toObject()))
                        .toList());
    }

    @Override
    public long heapBytes() {
        long bytes = 2 * NODE_BYTES + field.heapBytes();
        for (SelectorValue text : texts) {
            bytes += Integer.BYTES + text.literalBytes();
        }
        return bytes;
    }
}
