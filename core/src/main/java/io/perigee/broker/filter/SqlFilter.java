package io.perigee.broker.filter;

import io.perigee.journal.record.MessageCursor;
import org.apache.activemq.artemis.selector.filter.BooleanExpression;
import org.apache.activemq.artemis.selector.filter.FilterException;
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
    private final Pretest[] pretests;
    private final int fixedCost;
    private final int costOfByte;

    /** Compile a text. */
    public SqlFilter(final String sql) throws InvalidFilterException
    {
        final SqlText text = new SqlText(sql);
        final List<Token> tokens = text.tokens();
        final int searchedLength = SqlLimits.check(text, tokens);
        condition = new SqlParser(text, tokens, operands).parse();
        pretests = Pretest.of(tokens, operands);
        fixedCost = COST_OF_TOKEN * (int)tokens.stream().filter(Tokens::isOperator).count() + sql.length() / 8;
        costOfByte = operands.propertyCount() + searchedLength;
    }

    /** Whether the condition is true, and neither false nor unknown. */
    public boolean accepts(final MessageCursor message)
    {
        operands.wrap(message);
        for (final Pretest pretest : pretests)
        {
            if (pretest.rejects())
            {
                return false;
            }
        }

        try
        {
            return Boolean.TRUE.equals(condition.evaluate(operands));
        }
        catch (final FilterException | RuntimeException ex)
        {
            // No value of a message may end the thread of the filters.
            return false;
        }
    }

    /** Estimate of the work for a message, in steps of about a nanosecond. It is the same on every machine. */
    public long cost(final MessageCursor message)
    {
        return fixedCost + (long)costOfByte * (message.keysLength() + message.propertiesLength());
    }

    /** Free what is kept of the last message. */
    public void release()
    {
        operands.release();
    }
}
