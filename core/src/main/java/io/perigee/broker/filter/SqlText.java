package io.perigee.broker.filter;

import io.perigee.protocol.ErrorCode;
import org.apache.activemq.artemis.selector.strict.SimpleCharStream;
import org.apache.activemq.artemis.selector.strict.StrictParserConstants;
import org.apache.activemq.artemis.selector.strict.StrictParserTokenManager;
import org.apache.activemq.artemis.selector.strict.Token;
import org.apache.activemq.artemis.selector.strict.TokenMgrError;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;

/**
 * The text of a filter: its tokens, and errors that point into it.
 *
 * @param sql as the client has sent it.
 */
record SqlText(String sql)
{
    private static final int EXCERPT_LENGTH = 24;

    /** All tokens; the last one is the end. */
    List<Token> tokens() throws InvalidFilterException
    {
        // A comment ends with a line break.
        final SimpleCharStream characters = new SimpleCharStream(new StringReader(sql + '\n'));
        final StrictParserTokenManager lexer = new StrictParserTokenManager(characters);
        final List<Token> tokens = new ArrayList<>();
        try
        {
            do
            {
                tokens.add(lexer.getNextToken());
            }
            while (StrictParserConstants.EOF != tokens.get(tokens.size() - 1).kind);
        }
        catch (final TokenMgrError ex)
        {
            final String place = place(characters.getBeginLine(), characters.getBeginColumn());
            throw new InvalidFilterException(ErrorCode.FILTER_INVALID,
                (place.contains("near \"!=") ? "inequality is written <> " : "unknown character or unclosed quote ") +
                place);
        }
        return tokens;
    }

    InvalidFilterException invalid(final String problem, final Token token)
    {
        return new InvalidFilterException(
            ErrorCode.FILTER_INVALID, problem + ' ' + place(token.beginLine, token.beginColumn));
    }

    InvalidFilterException tooComplex(final String limit, final Token token)
    {
        return new InvalidFilterException(
            ErrorCode.FILTER_TOO_COMPLEX, limit + "; exceeded " + place(token.beginLine, token.beginColumn));
    }

    private String place(final int line, final int column)
    {
        final String text = sql.lines().skip(Math.max(0, line - 1)).findFirst().orElse("");
        final int start = Math.max(0, Math.min(column - 1, text.length()));
        final String excerpt = text.substring(start, Math.min(text.length(), start + EXCERPT_LENGTH));
        return "at " + (line > 1 ? "line " + line + ", " : "") + "column " + column +
            (excerpt.isEmpty() ? ", the end" : ", near \"" + excerpt + '"');
    }
}
