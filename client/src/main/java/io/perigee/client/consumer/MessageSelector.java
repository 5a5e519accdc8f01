package io.perigee.client.consumer;

import io.perigee.common.filter.ExpressionType;

/**
 * Selects messages of a topic.
 */
public final class MessageSelector
{
    private final String type;
    private final String expression;

    private MessageSelector(final String type, final String expression)
    {
        this.type = type;
        this.expression = expression;
    }

    /**
     * Select by tag.
     *
     * @param tag tags separated by {@code ||}; null, empty or {@code *} for all messages.
     */
    public static MessageSelector byTag(final String tag)
    {
        return new MessageSelector(ExpressionType.TAG, tag);
    }

    /**
     * Select by a condition on the properties, which the broker checks and evaluates.
     *
     * @param sql such as {@code TAGS IN ('new', 'changed') AND qty BETWEEN 10 AND 100}; at most 16 KiB.
     */
    public static MessageSelector bySql(final String sql)
    {
        return new MessageSelector(ExpressionType.SQL92, sql);
    }

    /**
     * Language of the expression.
     *
     * @return one of {@link ExpressionType}.
     */
    public String getExpressionType()
    {
        return type;
    }

    /**
     * The expression.
     *
     * @return the text, may be null.
     */
    public String getExpression()
    {
        return expression;
    }
}
