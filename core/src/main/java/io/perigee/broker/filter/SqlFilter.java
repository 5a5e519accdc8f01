package io.perigee.broker.filter;

import io.perigee.journal.record.RecordView;
import org.apache.activemq.artemis.selector.filter.BooleanExpression;
import org.apache.activemq.artemis.selector.filter.ComparisonExpression;
import org.apache.activemq.artemis.selector.filter.FilterException;
import org.apache.activemq.artemis.selector.strict.ParseException;
import org.apache.activemq.artemis.selector.strict.StrictParser;
import org.apache.activemq.artemis.selector.strict.StrictParserTokenManager;
import org.apache.activemq.artemis.selector.strict.Token;

import java.util.List;

/**
 * A condition on the properties of a message. It allocates, and belongs to one thread.
 */
public final class SqlFilter
{
    private static final int COST_OF_TOKEN = 8;

    private final Operands operands = new Operands();
    private final BooleanExpression condition;
    private final int fixedCost;
    private final int costOfByte;

    /** Compile a text. */
    public SqlFilter(final String sql) throws InvalidFilterException
    {
        final SqlText text = new SqlText(sql);
        final List<Token> tokens = text.tokens();
        final int searchedLength = SqlLimits.check(text, tokens);
        condition = parse(text, new SqlDialect(text, tokens, operands).translate());
        fixedCost = COST_OF_TOKEN * (int)tokens.stream().filter(Tokens::isOperator).count() + sql.length() / 8;
        costOfByte = operands.propertyCount() + searchedLength;
    }

    /** Whether the condition is true, and neither false nor unknown. */
    public boolean accepts(final RecordView message)
    {
        operands.wrap(message);
        try
        {
            return Boolean.TRUE.equals(condition.evaluate(operands));
        }
        catch (final FilterException | RuntimeException ex)
        {
            // The library throws for arithmetic with text.
            return false;
        }
    }

    /** Estimate of the work for a message, in steps of about a nanosecond. It is the same on every machine. */
    public long cost(final RecordView message)
    {
        return fixedCost + (long)costOfByte * (message.keysLength() + message.propertiesLength());
    }

    /** Free what is kept of the last message. */
    public void release()
    {
        operands.release();
    }

    private static BooleanExpression parse(final SqlText text, final List<Token> tokens) throws InvalidFilterException
    {
        final StrictParser parser = new StrictParser(new StrictParserTokenManager(null)
        {
            private int next;

            @Override
            public Token getNextToken()
            {
                final Token token = tokens.get(Math.min(next++, tokens.size() - 1));
                return Tokens.create(token.kind, token.image, token);
            }
        });

        // For comparisons of text with TRUE, FALSE and computed numbers.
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
