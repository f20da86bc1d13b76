package io.triadmq.broker.service.messaging.filter;

import io.triadmq.broker.service.messaging.filter.Operand.Answer;
import io.triadmq.broker.service.messaging.filter.Operand.Fraction;
import io.triadmq.broker.service.messaging.filter.Operand.Nothing;
import io.triadmq.broker.service.messaging.filter.Operand.Property;
import io.triadmq.broker.service.messaging.filter.Operand.Text;
import io.triadmq.broker.service.messaging.filter.Operand.Whole;
import io.triadmq.broker.service.messaging.filter.Token.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Compiles an SQL92 filter expression into a {@link Condition}, by recursive descent:
 *
 * <pre>
 * or       = and {OR and}
 * and      = equality {AND equality}
 * equality = range {(= | &lt;&gt;) range | IS [NOT] NULL}
 * range    = sign {(&gt; | &gt;= | &lt; | &lt;=) sign | [NOT] BETWEEN sign AND sign | [NOT] IN (string, ...)
 *                  | [NOT] (CONTAINS | STARTSWITH | ENDSWITH) string}
 * sign     = {+ | - | NOT} value
 * value    = string | number | TRUE | FALSE | NULL | name | (or)
 * </pre>
 *
 * <p>Trailing input is an error. RocketMQ's broker ignores it, so there {@code a LIKE 'x%'} matches nothing, and {@code
 * a = 1 b = 2} matches too much.
 *
 * <p>An expression may have 32,768 characters and 200 nested parentheses.
 *
 * <p>RocketMQ skips a message if an integer such as 3 is compared with a property such as {@code 9.99} or {@code free},
 * even if another part of the expression is true. Here such a comparison goes by value, a value that is no number makes
 * only that comparison unknown, and the rest is evaluated.
 */
final class Parser {
    /** The longest expression. A longer one is usually a list of values, which a separate topic serves better. */
    static final int MAX_CHARACTERS = 32 * 1024;

    /** Limits the nesting of brackets, signs and chained comparisons, because each level takes stack frames. */
    static final int MAX_DEPTH = 200;

    private final List<Token> tokens;
    private int at;
    private int depth;

    private Parser(List<Token> tokens) {
        this.tokens = tokens;
    }

    static Condition parse(String expression) throws FilterSyntaxException {
        if (expression.length() > MAX_CHARACTERS) {
            throw new FilterSyntaxException(
                    "it has " + expression.length() + " characters, at most " + MAX_CHARACTERS + " are allowed");
        }
        Parser parser = new Parser(Lexer.tokens(expression));
        Operand whole = parser.or();
        parser.expect(Kind.END, "AND, OR or the end");
        return parser.condition(whole, 0);
    }

    private Operand or() throws FilterSyntaxException {
        int begin = peek().position();
        Operand first = and();
        if (peek().kind() != Kind.OR) {
            return first;
        }
        List<Condition> parts = new ArrayList<>(List.of(condition(first, begin)));
        while (take(Kind.OR)) {
            int next = peek().position();
            parts.add(condition(and(), next));
        }
        return new Answer(Condition.any(parts.toArray(Condition[]::new)), /* constant= */ false);
    }

    private Operand and() throws FilterSyntaxException {
        int begin = peek().position();
        Operand first = equality();
        if (peek().kind() != Kind.AND) {
            return first;
        }
        List<Condition> parts = new ArrayList<>(List.of(condition(first, begin)));
        while (take(Kind.AND)) {
            int next = peek().position();
            parts.add(condition(equality(), next));
        }
        return new Answer(Condition.all(parts.toArray(Condition[]::new)), /* constant= */ false);
    }

    private Operand equality() throws FilterSyntaxException {
        Operand left = range();
        int links = 0;
        while (true) {
            int position = peek().position();
            if (take(Kind.EQUAL)) {
                left = new Answer(Comparisons.equal(left, range(), position), /* constant= */ false);
            } else if (take(Kind.DIFFERENT)) {
                left = new Answer(Condition.not(Comparisons.equal(left, range(), position)), /* constant= */ false);
            } else if (take(Kind.IS)) {
                boolean not = take(Kind.NOT);
                expect(Kind.NULL, not ? "NULL" : "NULL or NOT NULL");
                left = new Answer(Comparisons.isNull(left, not), /* constant= */ false);
            } else {
                return left;
            }
            checkDepth(depth + ++links, position);
        }
    }

    private Operand range() throws FilterSyntaxException {
        Operand left = sign();
        int links = 0;
        while (true) {
            Token token = peek();
            Comparison order = orderOf(token.kind());
            if (order != null) {
                at++;
                left = new Answer(Comparisons.ordered(order, left, sign(), token.position()), /* constant= */ false);
            } else {
                boolean not = token.kind() == Kind.NOT;
                Kind test = not ? tokens.get(at + 1).kind() : token.kind();
                Condition condition = test(test, not, left, token.position());
                if (condition == null) {
                    return left;
                }
                left = new Answer(condition, /* constant= */ false);
            }
            checkDepth(depth + ++links, token.position());
        }
    }

    private static @Nullable Comparison orderOf(Kind kind) {
        return switch (kind) {
            case GREATER -> Comparison.GREATER;
            case GREATER_OR_EQUAL -> Comparison.GREATER_OR_EQUAL;
            case LESS -> Comparison.LESS;
            case LESS_OR_EQUAL -> Comparison.LESS_OR_EQUAL;
            default -> null;
        };
    }

    /**
     * Parses BETWEEN, IN or a string test, each with an optional NOT. Returns null if the next token starts none of
     * them.
     */
    private @Nullable Condition test(Kind test, boolean not, Operand left, int position) throws FilterSyntaxException {
        switch (test) {
            case BETWEEN, IN, CONTAINS, STARTSWITH, ENDSWITH -> at += not ? 2 : 1;
            default -> {
                return null;
            }
        }
        return switch (test) {
            case BETWEEN -> {
                Operand low = sign();
                expect(Kind.AND, "AND and the upper limit");
                yield Comparisons.between(left, low, sign(), not, position);
            }
            case IN -> Comparisons.in(left, strings(), not, position);
            default ->
                Comparisons.text(test, left, expect(Kind.STRING, "a string").text(), not);
        };
    }

    private Set<String> strings() throws FilterSyntaxException {
        Set<String> strings = new HashSet<>();
        expect(Kind.OPEN, "'(' and strings");
        do {
            strings.add(expect(Kind.STRING, "a string").text());
        } while (take(Kind.COMMA));
        expect(Kind.CLOSE, "',' or ')'");
        return strings;
    }

    private Operand sign() throws FilterSyntaxException {
        Token token = peek();
        boolean prefixed = token.kind() == Kind.PLUS || token.kind() == Kind.MINUS || token.kind() == Kind.NOT;
        if (!prefixed) {
            return value();
        }
        at++;
        enter(token.position());
        Operand operand = sign();
        depth--;
        return switch (token.kind()) {
            case PLUS -> operand;
            case MINUS -> negative(operand);
            default -> new Answer(Condition.not(condition(operand, token.position())), /* constant= */ false);
        };
    }

    private static Operand negative(Operand operand) {
        if (operand instanceof Whole whole) {
            return new Whole(-whole.value(), /* negated= */ true);
        }
        if (operand instanceof Fraction fraction) {
            return new Fraction(-fraction.value(), /* negated= */ true);
        }
        return new Nothing(/* literal= */ false);
    }

    private Operand value() throws FilterSyntaxException {
        Token token = tokens.get(at);
        at++;
        return switch (token.kind()) {
            case STRING -> new Text(token.text());
            case INTEGER -> whole(token);
            case DECIMAL -> fraction(token);
            case TRUE -> new Answer(Condition.always(Truth.YES), /* constant= */ true);
            case FALSE -> new Answer(Condition.always(Truth.NO), /* constant= */ true);
            case NULL -> new Nothing(/* literal= */ true);
            case NAME -> new Property(new PropertyKey(token.text()));
            case OPEN -> {
                enter(token.position());
                Operand inner = or();
                expect(Kind.CLOSE, "AND, OR or ')'");
                depth--;
                yield inner;
            }
            default ->
                throw new FilterSyntaxException(
                        token.position(), "expected a property, a value or '(', found " + token.found());
        };
    }

    private static Operand whole(Token token) throws FilterSyntaxException {
        try {
            return new Whole(Long.parseLong(token.text()), /* negated= */ false);
        } catch (NumberFormatException e) {
            throw new FilterSyntaxException(
                    token.position(), "the number " + token.text() + " is above " + Long.MAX_VALUE);
        }
    }

    private static Operand fraction(Token token) throws FilterSyntaxException {
        double value = Double.parseDouble(token.text());
        if (Double.isInfinite(value)) {
            throw new FilterSyntaxException(
                    token.position(), "the number " + token.text() + " is above " + Double.MAX_VALUE);
        }
        return new Fraction(value, /* negated= */ false);
    }

    /** Converts an operand to a condition. A bare property is accepted, but is never true. */
    private Condition condition(Operand operand, int position) throws FilterSyntaxException {
        if (operand instanceof Answer answer) {
            return answer.condition();
        }
        if (operand instanceof Nothing nothing && nothing.literal()) {
            return Condition.always(Truth.UNKNOWN);
        }
        if (operand instanceof Property property) {
            return message -> message.get(property.key()) == null ? Truth.UNKNOWN : Truth.NO;
        }
        throw new FilterSyntaxException(position, "expected a condition, found a value without a comparison");
    }

    private void enter(int position) throws FilterSyntaxException {
        depth++;
        checkDepth(depth, position);
    }

    private static void checkDepth(int depth, int position) throws FilterSyntaxException {
        if (depth > MAX_DEPTH) {
            throw new FilterSyntaxException(
                    position, "more than " + MAX_DEPTH + " nested brackets, signs or comparisons");
        }
    }

    private Token peek() {
        return tokens.get(at);
    }

    private boolean take(Kind kind) {
        boolean there = peek().kind() == kind;
        at += there ? 1 : 0;
        return there;
    }

    private Token expect(Kind kind, String expected) throws FilterSyntaxException {
        Token token = peek();
        if (token.kind() != kind) {
            throw new FilterSyntaxException(token.position(), "expected " + expected + ", found " + token.found());
        }
        at++;
        return token;
    }
}
