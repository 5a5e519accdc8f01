package io.perigee.gateway.session;

import io.perigee.client.PerigeeException;
import io.perigee.client.internal.TagFilter;
import io.perigee.client.internal.TopicFilter;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FilterLimits;

import java.util.List;
import java.util.stream.Stream;

/**
 * Selects messages.
 *
 * @param isSql      whether the expression is a condition in SQL.
 * @param expression otherwise tags separated by {@code ||}; empty or {@code *} for all messages.
 */
public record Filter(boolean isSql, String expression)
{
    private static final int MAX_TAGS = 1024;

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

    /** Empty for tags. */
    String sql()
    {
        return isSql ? TopicFilter.checkSql(expression) : "";
    }

    TagFilter tags()
    {
        final List<String> tags = isSql || "*".equals(expression.trim()) ? List.of() :
            Stream.of(expression.split("\\|\\|")).map(String::trim).filter((tag) -> !tag.isEmpty()).toList();
        if (tags.size() > MAX_TAGS)
        {
            throw new PerigeeException(ErrorCode.FILTER_TOO_COMPLEX, "it may have " + MAX_TAGS + " tags");
        }
        return new TagFilter(tags);
    }
}
