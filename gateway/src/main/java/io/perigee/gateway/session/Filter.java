package io.perigee.gateway.session;

import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FilterLimits;

/**
 * Selects messages.
 *
 * @param isSql      whether the expression is a condition in SQL.
 * @param expression otherwise tags separated by {@code ||}; empty or {@code *} for all messages.
 */
public record Filter(boolean isSql, String expression)
{
    /** Each tag becomes two arrays and an entry of a map. */
    private static final int BYTES_PER_TAG_CHARACTER = 24;

    /** @param type as RocketMQ names it. */
    public static Filter of(final String type, final String expression)
    {
        if (expression.length() > FilterLimits.MAX_LENGTH_BYTES)
        {
            throw new PerigeeException(
                ErrorCode.FILTER_TOO_COMPLEX, "it may have " + FilterLimits.MAX_LENGTH_BYTES + " bytes");
        }
        return new Filter("SQL92".equals(type), expression);
    }

    int footprintBytes()
    {
        return expression.length() * (isSql ? Character.BYTES : BYTES_PER_TAG_CHARACTER);
    }

    /** Null for tags. */
    String sql()
    {
        return isSql ? expression : null;
    }

    String tags()
    {
        return isSql ? "" : expression;
    }
}
