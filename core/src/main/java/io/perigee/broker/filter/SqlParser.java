package io.perigee.broker.filter;

import org.apache.activemq.artemis.selector.filter.BooleanExpression;
import org.apache.activemq.artemis.selector.filter.ComparisonExpression;
import org.apache.activemq.artemis.selector.filter.LogicExpression;
import org.apache.activemq.artemis.selector.filter.UnaryExpression;
import org.apache.activemq.artemis.selector.strict.ParseException;
import org.apache.activemq.artemis.selector.strict.StrictParser;
import org.apache.activemq.artemis.selector.strict.StrictParserTokenManager;
import org.apache.activemq.artemis.selector.strict.Token;

import java.util.List;

import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.AND;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.EOF;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.NOT;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.OR;

/**
 * Parses OR, AND, NOT and their parentheses, and has the library parse each comparison between them. The library itself
 * would bind NOT tighter than a comparison, and would hide the comparisons that {@link Comparisons} must correct.
 */
final class SqlParser
{
    private final SqlText text;
    private final List<Token> tokens;
    private final SqlDialect dialect;
    private int index;

    /** @param tokens within the {@link SqlLimits}. */
    SqlParser(final SqlText text, final List<Token> tokens, final Operands operands)
    {
        this.text = text;
        this.tokens = tokens;
        this.dialect = new SqlDialect(text, tokens, operands);
    }

    BooleanExpression parse() throws InvalidFilterException
    {
        return disjunctionBefore(EOF);
    }

    private BooleanExpression disjunctionBefore(final int endKind) throws InvalidFilterException
    {
        BooleanExpression disjunction = conjunction();
        while (take(OR))
        {
            disjunction = LogicExpression.createOR(disjunction, conjunction());
        }
        if (!take(endKind))
        {
            throw text.invalid("syntax error", tokens.get(index));
        }
        return disjunction;
    }

    private BooleanExpression conjunction() throws InvalidFilterException
    {
        BooleanExpression conjunction = condition();
        while (take(AND))
        {
            conjunction = LogicExpression.createAND(conjunction, condition());
        }
        return conjunction;
    }

    private BooleanExpression condition() throws InvalidFilterException
    {
        if (take(NOT))
        {
            return UnaryExpression.createNOT(condition());
        }
        // Otherwise the parentheses hold a value, as in (a + b) > 1.
        if (dialect.endsCondition(after(index)) && take(Tokens.OPEN))
        {
            return disjunctionBefore(Tokens.CLOSE);
        }

        final int start = index;
        while (!dialect.endsCondition(index))
        {
            index = after(index);
        }
        try
        {
            return Comparisons.correct(comparison(dialect.translate(start, index)));
        }
        catch (final IllegalArgumentException ex)
        {
            throw text.invalid(ex.getMessage(), tokens.get(start));
        }
    }

    private boolean take(final int kind)
    {
        final boolean isNext = kind == tokens.get(index).kind;
        index += isNext ? 1 : 0;
        return isNext;
    }

    /** The index after a token, or after the parenthesis that closes it; at most that of the end. */
    private int after(final int start)
    {
        int depth = 0;
        for (int i = start; EOF != tokens.get(i).kind; i++)
        {
            depth += Tokens.OPEN == tokens.get(i).kind ? 1 : Tokens.CLOSE == tokens.get(i).kind ? -1 : 0;
            if (depth <= 0)
            {
                return i + 1;
            }
        }
        return tokens.size() - 1;
    }

    private BooleanExpression comparison(final List<Token> translated) throws InvalidFilterException
    {
        final StrictParser parser = new StrictParser(new StrictParserTokenManager(null)
        {
            private int next;

            @Override
            public Token getNextToken()
            {
                final Token token = translated.get(Math.min(next++, translated.size() - 1));
                return Tokens.create(token.kind, token.image, token);
            }
        });

        // For comparisons of text with TRUE and FALSE.
        ComparisonExpression.CONVERT_STRING_EXPRESSIONS.set(true);
        try
        {
            return parser.JmsSelector();
        }
        catch (final ParseException ex)
        {
            throw text.invalid(String.valueOf(ex.getMessage()).contains("boolean value") ?
                "a value in the place of a condition ends" : "syntax error", parser.getToken(1));
        }
        catch (final RuntimeException ex)
        {
            throw text.invalid("an operator does not take this kind of value", parser.token);
        }
        finally
        {
            ComparisonExpression.CONVERT_STRING_EXPRESSIONS.remove();
        }
    }
}
