package io.epona.broker.message.selector;

import io.epona.broker.message.selector.SelectorToken.SelectorTokenKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses a selector by recursive descent. Operators of one precedence become one expression however many there are, so
 * that the depth, here and when evaluating, is that of parentheses, signs and NOT, which has a limit.
 *
 * <pre>
 *  condition  = and {OR and}
 *  and        = not {AND not}
 *  not        = NOT not | comparison
 *  comparison = sum [(= | &lt;&gt; | &lt; | &lt;= | &gt; | &gt;=) sum
 *             | [NOT] BETWEEN sum AND sum | [NOT] IN (text {, text}) | [NOT] LIKE text [ESCAPE text] | IS [NOT] NULL]
 *  sum        = product {(+ | -) product}
 *  product    = factor {(* | /) factor}
 *  factor     = (+ | -) factor | number | text | TRUE | FALSE | identifier | (condition)
 * </pre>
 */
final class SelectorParser {
    static final int NESTING_LIMIT = 200;

    private final SelectorLexer lexer;
    private final Map<String, SelectorFieldReference> properties = new LinkedHashMap<>();
    private SelectorToken token;
    private int nesting;

    SelectorParser(String selector) throws SelectorSyntaxException {
        this.lexer = new SelectorLexer(selector);
        this.token = lexer.next();
    }

    SelectorExpression parse() throws SelectorSyntaxException {
        SelectorToken first = token;
        SelectorExpression condition = condition();
        if (token.kind() != SelectorTokenKind.END) {
            throw expected("an operator or the end");
        }
        require(condition, SelectorStaticType.BOOLEAN, first);
        return condition;
    }

    /** The properties that the selector refers to, ordered by field number. */
    Collection<String> propertyNames() {
        return properties.keySet();
    }

    private SelectorToken advance() throws SelectorSyntaxException {
        SelectorToken passed = token;
        token = lexer.next();
        return passed;
    }

    private boolean skipKeyword(String word) throws SelectorSyntaxException {
        boolean isNext = token.isKeyword(word);
        if (isNext) {
            advance();
        }
        return isNext;
    }

    private void requireSymbol(String symbol) throws SelectorSyntaxException {
        if (!token.isSymbol(symbol)) {
            throw expected(symbol);
        }
        advance();
    }

    private void requireKeyword(String word) throws SelectorSyntaxException {
        if (!skipKeyword(word)) {
            throw expected(word);
        }
    }

    private SelectorSyntaxException expected(String what) {
        return new SelectorSyntaxException(token.position(), "expected=" + what + " found=" + token.description());
    }

    private static void require(SelectorExpression expression, SelectorStaticType type, SelectorToken first)
            throws SelectorSyntaxException {
        if (!expression.type().mayBe(type)) {
            throw new SelectorSyntaxException(
                    first.position(),
                    "expected=" + type.description() + " found="
                            + expression.type().description());
        }
    }

    private void enter(SelectorToken from) throws SelectorSyntaxException {
        if (++nesting > NESTING_LIMIT) {
            throw new SelectorSyntaxException(from.position(), "nested too deeply: limit=" + NESTING_LIMIT);
        }
    }

    private SelectorExpression condition() throws SelectorSyntaxException {
        SelectorToken first = token;
        SelectorExpression operand = and();
        if (!token.isKeyword("OR")) {
            return operand;
        }
        require(operand, SelectorStaticType.BOOLEAN, first);
        List<SelectorExpression> operands = new ArrayList<>(List.of(operand));
        while (skipKeyword("OR")) {
            first = token;
            operand = and();
            require(operand, SelectorStaticType.BOOLEAN, first);
            operands.add(operand);
        }
        return LogicalExpression.or(operands);
    }

    private SelectorExpression and() throws SelectorSyntaxException {
        SelectorToken first = token;
        SelectorExpression operand = not();
        if (!token.isKeyword("AND")) {
            return operand;
        }
        require(operand, SelectorStaticType.BOOLEAN, first);
        List<SelectorExpression> operands = new ArrayList<>(List.of(operand));
        while (skipKeyword("AND")) {
            first = token;
            operand = not();
            require(operand, SelectorStaticType.BOOLEAN, first);
            operands.add(operand);
        }
        return LogicalExpression.and(operands);
    }

    private SelectorExpression not() throws SelectorSyntaxException {
        if (!token.isKeyword("NOT")) {
            return comparison();
        }
        enter(advance());
        SelectorToken first = token;
        SelectorExpression operand = not();
        require(operand, SelectorStaticType.BOOLEAN, first);
        nesting--;
        return new NotExpression(operand);
    }

    private SelectorExpression comparison() throws SelectorSyntaxException {
        SelectorToken first = token;
        SelectorExpression left = sum();
        ComparisonOperator operator =
                token.kind() == SelectorTokenKind.SYMBOL ? ComparisonOperator.of(token.text()) : null;
        if (operator != null) {
            advance();
            return compare(operator, left, first);
        } else if (skipKeyword("IS")) {
            boolean isNegated = skipKeyword("NOT");
            requireKeyword("NULL");
            IsNullExpression isNull = new IsNullExpression(requireField(left, first));
            return isNegated ? new NotExpression(isNull) : isNull;
        }
        boolean isNegated = skipKeyword("NOT");
        if (skipKeyword("BETWEEN")) {
            return between(left, first, isNegated);
        } else if (skipKeyword("IN")) {
            return in(requireField(left, first), isNegated);
        } else if (skipKeyword("LIKE")) {
            return like(requireField(left, first), isNegated);
        } else if (isNegated) {
            throw expected("BETWEEN, IN or LIKE");
        }
        return left;
    }

    private static SelectorFieldReference requireField(SelectorExpression expression, SelectorToken first)
            throws SelectorSyntaxException {
        if (expression instanceof SelectorFieldReference field) {
            return field;
        }
        throw new SelectorSyntaxException(first.position(), "expected=an identifier found=an expression");
    }

    private SelectorExpression compare(ComparisonOperator operator, SelectorExpression left, SelectorToken leftFirst)
            throws SelectorSyntaxException {
        SelectorToken rightFirst = token;
        SelectorExpression right = sum();
        if (operator.isOrder()) {
            require(left, SelectorStaticType.NUMBER, leftFirst);
            require(right, SelectorStaticType.NUMBER, rightFirst);
        } else if (left instanceof LiteralExpression && right instanceof LiteralExpression) {
            // Comparing literals of unlike types can never be true, so it is reported as an error.
            require(right, left.type(), rightFirst);
        }
        return new ComparisonExpression(operator, left, right);
    }

    private SelectorExpression between(SelectorExpression value, SelectorToken first, boolean isNegated)
            throws SelectorSyntaxException {
        require(value, SelectorStaticType.NUMBER, first);
        SelectorToken lowFirst = token;
        SelectorExpression low = sum();
        require(low, SelectorStaticType.NUMBER, lowFirst);
        requireKeyword("AND");
        SelectorToken highFirst = token;
        SelectorExpression high = sum();
        require(high, SelectorStaticType.NUMBER, highFirst);
        return isNegated
                ? LogicalExpression.or(List.of(
                        new ComparisonExpression(ComparisonOperator.LESS, value, low),
                        new ComparisonExpression(ComparisonOperator.GREATER, value, high)))
                : LogicalExpression.and(List.of(
                        new ComparisonExpression(ComparisonOperator.GREATER_OR_EQUAL, value, low),
                        new ComparisonExpression(ComparisonOperator.LESS_OR_EQUAL, value, high)));
    }

    private InExpression in(SelectorFieldReference field, boolean isNegated) throws SelectorSyntaxException {
        requireSymbol("(");
        List<LiteralExpression> texts = new ArrayList<>();
        texts.add(LiteralExpression.text(requireText().text()));
        while (token.isSymbol(",")) {
            advance();
            texts.add(LiteralExpression.text(requireText().text()));
        }
        if (!token.isSymbol(")")) {
            throw expected(", or )");
        }
        advance();
        return new InExpression(field, texts, isNegated);
    }

    private SelectorToken requireText() throws SelectorSyntaxException {
        if (token.kind() != SelectorTokenKind.TEXT) {
            throw expected("a text");
        }
        return advance();
    }

    private LikeExpression like(SelectorFieldReference field, boolean isNegated) throws SelectorSyntaxException {
        SelectorToken pattern = requireText();
        int escape = -1;
        if (skipKeyword("ESCAPE")) {
            SelectorToken character = requireText();
            if (character.text().codePointCount(0, character.text().length()) != 1) {
                throw new SelectorSyntaxException(character.position(), "escape must be one character");
            }
            escape = character.text().codePointAt(0);
        }
        SelectorLikePattern compiled = SelectorLikePattern.of(pattern.text(), escape);
        if (compiled == null) {
            throw new SelectorSyntaxException(pattern.position(), "pattern ends with its escape character");
        }
        return new LikeExpression(field, compiled, isNegated);
    }

    private SelectorExpression sum() throws SelectorSyntaxException {
        SelectorToken first = token;
        SelectorExpression operand = product();
        ArithmeticOperator operator = arithmeticOperator(true);
        if (operator == null) {
            return operand;
        }
        require(operand, SelectorStaticType.NUMBER, first);
        List<ArithmeticExpression.ArithmeticStep> steps = new ArrayList<>();
        for (; operator != null; operator = arithmeticOperator(true)) {
            advance();
            SelectorToken next = token;
            SelectorExpression right = product();
            require(right, SelectorStaticType.NUMBER, next);
            steps.add(new ArithmeticExpression.ArithmeticStep(operator, right));
        }
        return new ArithmeticExpression(operand, steps);
    }

    private SelectorExpression product() throws SelectorSyntaxException {
        SelectorToken first = token;
        SelectorExpression operand = factor();
        ArithmeticOperator operator = arithmeticOperator(false);
        if (operator == null) {
            return operand;
        }
        require(operand, SelectorStaticType.NUMBER, first);
        List<ArithmeticExpression.ArithmeticStep> steps = new ArrayList<>();
        for (; operator != null; operator = arithmeticOperator(false)) {
            advance();
            SelectorToken next = token;
            SelectorExpression right = factor();
            require(right, SelectorStaticType.NUMBER, next);
            steps.add(new ArithmeticExpression.ArithmeticStep(operator, right));
        }
        return new ArithmeticExpression(operand, steps);
    }

    private ArithmeticOperator arithmeticOperator(boolean isAdditive) {
        ArithmeticOperator operator =
                token.kind() == SelectorTokenKind.SYMBOL ? ArithmeticOperator.of(token.text()) : null;
        return operator != null && operator.isAdditive() == isAdditive ? operator : null;
    }

    private SelectorExpression factor() throws SelectorSyntaxException {
        if (token.isSymbol("-") || token.isSymbol("+")) {
            return signed();
        } else if (token.isSymbol("(")) {
            enter(advance());
            SelectorExpression inner = condition();
            requireSymbol(")");
            nesting--;
            return inner;
        } else if (token.isKeyword("TRUE") || token.isKeyword("FALSE")) {
            return LiteralExpression.truth(advance().text().equals("TRUE"));
        }
        return switch (token.kind()) {
            case NUMBER -> number(advance(), false);
            case TEXT -> LiteralExpression.text(advance().text());
            case IDENTIFIER -> field(advance());
            default -> throw expected("a value");
        };
    }

    private SelectorExpression signed() throws SelectorSyntaxException {
        SelectorToken sign = advance();
        boolean isNegative = sign.isSymbol("-");
        if (token.kind() == SelectorTokenKind.NUMBER) {
            // Long.MIN_VALUE is valid only together with its sign.
            return number(advance(), isNegative);
        }
        enter(sign);
        SelectorToken first = token;
        SelectorExpression operand = factor();
        require(operand, SelectorStaticType.NUMBER, first);
        nesting--;
        return new SignExpression(isNegative, operand);
    }

    private static LiteralExpression number(SelectorToken digits, boolean isNegative) throws SelectorSyntaxException {
        try {
            return LiteralExpression.number(digits.text(), isNegative);
        } catch (NumberFormatException _) {
            throw new SelectorSyntaxException(digits.position(), "number is malformed or too large");
        }
    }

    private SelectorFieldReference field(SelectorToken identifier) throws SelectorSyntaxException {
        String name = identifier.text();
        SelectorHeaderField header = SelectorHeaderField.named(name);
        if (header != null) {
            return new SelectorFieldReference(name, header.ordinal(), header.type());
        } else if (SelectorHeaderField.isReserved(name)) {
            throw new SelectorSyntaxException(
                    identifier.position(), "header field is not allowed in a selector: name=" + name);
        }
        return properties.computeIfAbsent(
                name,
                _ -> new SelectorFieldReference(
                        name, SelectorHeaderField.count() + properties.size(), SelectorStaticType.ANY));
    }
}
