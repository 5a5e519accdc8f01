package io.perigee.broker.filter;

import org.apache.activemq.artemis.selector.strict.StrictParserConstants;
import org.apache.activemq.artemis.selector.strict.Token;

import java.util.List;
import java.util.Set;

import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.BETWEEN;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.DECIMAL_LITERAL;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.FLOATING_POINT_LITERAL;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.HEX_LITERAL;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.ID;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.IS;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.LIKE;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.NOT;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.OCTAL_LITERAL;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.QUOTED_ID;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.XPATH;
import static org.apache.activemq.artemis.selector.strict.StrictParserConstants.XQUERY;

/**
 * Classifies the tokens of the library.
 */
final class Tokens
{
    static final int OPEN = kindOf("(");
    static final int CLOSE = kindOf(")");

    private static final Set<String> OF_NUMBERS = Set.of("<", "<=", ">", ">=", "+", "-", "*", "/", "%");

    private Tokens()
    {
    }

    /** The library's operators for XML are names here, so no filter reaches an XML parser. */
    static boolean isName(final Token token)
    {
        return ID == token.kind || QUOTED_ID == token.kind || XPATH == token.kind || XQUERY == token.kind;
    }

    /** Whether an operator takes numbers only. */
    static boolean takesNumbers(final Token token)
    {
        return BETWEEN == token.kind || OF_NUMBERS.contains(token.image);
    }

    static boolean isEquality(final Token token)
    {
        return "=".equals(token.image) || "<>".equals(token.image);
    }

    /** Whether a token makes the tree of an expression deeper. */
    static boolean isOperator(final Token token)
    {
        return takesNumbers(token) || isEquality(token) || NOT == token.kind || IS == token.kind || LIKE == token.kind;
    }

    static boolean isNumber(final Token token)
    {
        return switch (token.kind)
        {
            case DECIMAL_LITERAL, HEX_LITERAL, OCTAL_LITERAL, FLOATING_POINT_LITERAL -> true;
            default -> false;
        };
    }

    /** The content of a token in single or double quotes. */
    static String unquote(final Token token)
    {
        final String quote = token.image.substring(0, 1);
        return token.image.substring(1, token.image.length() - 1).replace(quote + quote, quote);
    }

    /** A token that errors report at the place of another one. */
    static Token create(final int kind, final String image, final Token place)
    {
        final Token token = new Token(kind, image);
        token.beginLine = place.beginLine;
        token.beginColumn = place.beginColumn;
        return token;
    }

    private static int kindOf(final String image)
    {
        return List.of(StrictParserConstants.tokenImage).indexOf('"' + image + '"');
    }
}
