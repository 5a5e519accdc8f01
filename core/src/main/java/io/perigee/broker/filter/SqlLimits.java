package io.perigee.broker.filter;

import org.agrona.collections.IntArrayList;
import org.apache.activemq.artemis.selector.strict.Token;

import java.util.List;

import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.AND;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.BETWEEN;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.ESCAPE;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.LIKE;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.OR;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.STRING_LITERAL;

/**
 * Bounds the stack that the library needs for a filter, and the time that it needs for a message.
 */
final class SqlLimits
{
    private static final int MAX_DEPTH = 100;
    private static final int MAX_OPERATORS = 16;
    private static final int MAX_SEARCHED_LENGTH = 256;
    /** The library needs a frame of the stack for each. */
    private static final int MAX_UNDERSCORES = 256;

    private SqlLimits()
    {
    }

    /**
     * Check the tokens of a text, whether or not its syntax is valid.
     *
     * @return length of the patterns that are tried at each character of a property.
     */
    static int check(final SqlText text, final List<Token> tokens) throws InvalidFilterException
    {
        checkDepth(text, tokens);
        int searchedLength = 0;
        for (int i = 1; i < tokens.size(); i++)
        {
            searchedLength += STRING_LITERAL == tokens.get(i).kind ? searchedLength(text, tokens, i) : 0;
            if (searchedLength > MAX_SEARCHED_LENGTH)
            {
                throw text.tooComplex("the patterns of CONTAINS, and of LIKE with % before their end, may have " +
                    MAX_SEARCHED_LENGTH + " characters in all", tokens.get(i));
            }
        }
        return searchedLength;
    }

    private static void checkDepth(final SqlText text, final List<Token> tokens) throws InvalidFilterException
    {
        // The depth at each open parenthesis: it returns to that at the next AND or OR.
        final IntArrayList opened = new IntArrayList();
        int depth = 0;
        int operators = 0;
        boolean isInRange = false;
        for (final Token token : tokens)
        {
            if (Tokens.OPEN == token.kind)
            {
                opened.addInt(++depth);
            }
            else if (Tokens.CLOSE == token.kind && !opened.isEmpty())
            {
                depth = opened.popInt() - 1;
            }
            else if (OR == token.kind || AND == token.kind && !isInRange)
            {
                depth = opened.isEmpty() ? 0 : opened.getInt(opened.size() - 1);
                operators = 0;
            }
            else if (Tokens.isOperator(token))
            {
                depth++;
                operators++;
            }
            isInRange = BETWEEN == token.kind || isInRange && AND != token.kind;
            if (depth > MAX_DEPTH)
            {
                throw text.tooComplex("parentheses and operators may be nested " + MAX_DEPTH + " deep", token);
            }
            if (operators > MAX_OPERATORS)
            {
                throw text.tooComplex("at most " + MAX_OPERATORS + " operators may follow without AND or OR", token);
            }
        }
    }

    /** The library backtracks, so each % before the end multiplies the time by the length of the property. */
    private static int searchedLength(final SqlText text, final List<Token> tokens, final int index)
        throws InvalidFilterException
    {
        final Token operator = tokens.get(index - 1);
        final String pattern = Tokens.unquote(tokens.get(index));
        if (LIKE != operator.kind)
        {
            return "CONTAINS".equalsIgnoreCase(operator.image) ? pattern.length() : 0;
        }

        if (pattern.chars().filter((character) -> '_' == character).count() > MAX_UNDERSCORES)
        {
            throw text.tooComplex("a pattern of LIKE may have " + MAX_UNDERSCORES + " times _", tokens.get(index));
        }

        final String escape = ESCAPE == tokens.get(index + 1).kind && STRING_LITERAL == tokens.get(index + 2).kind ?
            Tokens.unquote(tokens.get(index + 2)) : "";
        int wildcards = 0;
        for (int i = 0; i < pattern.length() - 1; i++)
        {
            if (escape.indexOf(pattern.charAt(i)) >= 0 && ("_%" + escape).indexOf(pattern.charAt(i + 1)) >= 0)
            {
                i++;
            }
            else if ('%' == pattern.charAt(i) && ++wildcards > 1)
            {
                throw text.tooComplex("a pattern of LIKE may have one % before its end", tokens.get(index));
            }
        }
        return wildcards * pattern.length();
    }
}
