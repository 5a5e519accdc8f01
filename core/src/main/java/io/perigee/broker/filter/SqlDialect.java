package io.perigee.broker.filter;

import org.apache.activemq.artemis.selector.strict.Token;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.function.BiPredicate;

import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.AND;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.BETWEEN;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.DECIMAL_LITERAL;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.EOF;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.FLOATING_POINT_LITERAL;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.ID;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.NOT;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.OCTAL_LITERAL;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.OR;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.QUOTED_ID;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.STRING_LITERAL;

/**
 * Translates the tokens of a comparison into those of a JMS selector, whose properties have types. Each name becomes
 * one of the {@link Operands}: a number beside a numeric operator or constant, and otherwise text. CONTAINS, STARTSWITH
 * and ENDSWITH become operands too.
 */
final class SqlDialect
{
    private final SqlText text;
    private final List<Token> tokens;
    private final Operands operands;
    /** Indexes of the tokens AND that belong to a BETWEEN. */
    private final BitSet rangeAnds = new BitSet();

    /** @param tokens of the whole filter. */
    SqlDialect(final SqlText text, final List<Token> tokens, final Operands operands)
    {
        this.text = text;
        this.tokens = tokens;
        this.operands = operands;

        boolean isInRange = false;
        for (int i = 0; i < tokens.size(); i++)
        {
            rangeAnds.set(i, isInRange && AND == kind(i));
            isInRange = BETWEEN == kind(i) || isInRange && AND != kind(i);
        }
    }

    /** Translate the tokens from one index up to another, and add an end. Syntax errors remain for the library. */
    List<Token> translate(final int start, final int end) throws InvalidFilterException
    {
        final List<Token> translated = new ArrayList<>();
        int index = start;
        while (index < end)
        {
            if (isJunction(index))
            {
                throw text.invalid(Comparisons.CONDITION_AS_VALUE, tokens.get(start));
            }
            if (Tokens.isName(tokens.get(index)))
            {
                index += translateName(index, translated);
            }
            else
            {
                translated.add(translateOther(tokens.get(index++)));
            }
        }
        translated.add(Tokens.create(EOF, "", tokens.get(end)));
        return translated;
    }

    /** Whether a token follows the last one of a condition, unless it stands in further parentheses. */
    boolean endsCondition(final int index)
    {
        return EOF == kind(index) || Tokens.CLOSE == kind(index) || isJunction(index);
    }

    /** A leading zero makes no octal number, and a whole number of more than 64 bits is a double. */
    private static Token translateOther(final Token token)
    {
        if (OCTAL_LITERAL != token.kind && DECIMAL_LITERAL != token.kind)
        {
            return token;
        }
        final String digits = token.image.replaceFirst("[lL]", "");
        return Tokens.create(
            new BigInteger(digits).bitLength() < Long.SIZE ? DECIMAL_LITERAL : FLOATING_POINT_LITERAL, digits, token);
    }

    /** Returns the number of tokens that were translated. */
    private int translateName(final int index, final List<Token> translated) throws InvalidFilterException
    {
        final Token token = tokens.get(index);
        final String name = QUOTED_ID == token.kind ? Tokens.unquote(token) : token.image;
        final boolean isNegated = NOT == kind(index + 1);
        final int operator = index + (isNegated ? 2 : 1);
        final BiPredicate<String, String> test = STRING_LITERAL == kind(operator + 1) ? textTest(operator) : null;
        if (null == test)
        {
            translated.add(Tokens.create(ID, isNumber(index) ? operands.number(name) : operands.text(name), token));
            return 1;
        }

        // As in RocketMQ, neither such a test nor its negation holds for an empty pattern.
        final String pattern = Tokens.unquote(tokens.get(operator + 1));
        translated.add(Tokens.create(
            ID, operands.test(name, (value) -> !pattern.isEmpty() && isNegated != test.test(value, pattern)), token));
        return operator + 2 - index;
    }

    private BiPredicate<String, String> textTest(final int index)
    {
        return switch (tokens.get(index).image.toUpperCase(Locale.ROOT))
        {
            case "CONTAINS" -> String::contains;
            case "STARTSWITH" -> String::startsWith;
            case "ENDSWITH" -> String::endsWith;
            default -> null;
        };
    }

    /** Also refuses the two mistakes with names that are valid syntax, and would pass no message. */
    private boolean isNumber(final int index) throws InvalidFilterException
    {
        int before = index - 1;
        int after = index + 1;
        while (Tokens.OPEN == kind(before) && Tokens.CLOSE == kind(after))
        {
            before--;
            after++;
        }
        if (startsCondition(before) && endsCondition(after))
        {
            throw text.invalid("a name without a comparison", tokens.get(index));
        }
        if (QUOTED_ID == kind(index) && before >= 0 && Tokens.isEquality(tokens.get(before)))
        {
            throw text.invalid("text needs single quotes", tokens.get(index));
        }
        return wantsNumber(before, -1) || wantsNumber(NOT == kind(after) ? after + 1 : after, 1);
    }

    /** Whether the neighbour of a name, in a direction, compares it as a number or computes with it. */
    private boolean wantsNumber(final int index, final int direction)
    {
        if (EOF == kind(index))
        {
            return false;
        }
        if (!Tokens.isEquality(tokens.get(index)))
        {
            return rangeAnds.get(index) || Tokens.takesNumbers(tokens.get(index));
        }

        int other = index + direction;
        while (Tokens.OPEN == kind(other) || Tokens.CLOSE == kind(other) ||
            EOF != kind(other) && Tokens.isName(tokens.get(other)))
        {
            other += direction;
        }
        return EOF != kind(other) && (Tokens.isNumber(tokens.get(other)) || Tokens.takesNumbers(tokens.get(other)));
    }

    /** Whether a condition follows a token. */
    private boolean startsCondition(final int index)
    {
        return index < 0 || Tokens.OPEN == kind(index) || NOT == kind(index) || isJunction(index);
    }

    private boolean isJunction(final int index)
    {
        return OR == kind(index) || AND == kind(index) && !rangeAnds.get(index);
    }

    private int kind(final int index)
    {
        return index < 0 || index >= tokens.size() ? EOF : tokens.get(index).kind;
    }
}
