package io.perigee.client.consumer;

import io.perigee.common.filter.ExpressionType;

/**
 * Selects messages of a topic.
 */
public final class MessageSelector
{
    private final String type;
    private final String expression;
    private String[] keys;
    private boolean isFromLastValues;
    private boolean isConflated;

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
     * Select messages by a watch list of key patterns, which a broadcasting consumer can
     * {@linkplain DefaultMQPushConsumer#watch change}.
     *
     * @param patterns the initial patterns, which may be none. Each is the whole keys field of a message, such as
     *                 {@code fx.EURUSD}, or a prefix that ends at a dot, such as {@code eq.XNAS.>}.
     */
    public static MessageSelector byKeys(final String... patterns)
    {
        final MessageSelector selector = byTag("*");
        selector.keys = patterns.clone();
        return selector;
    }

    /**
     * Create a copy of this selector that makes the consumer start each queue with the newest stored message of each
     * key, regardless of the group's committed offsets. The topic must be configured to keep the last message of each
     * key. A message with an empty body means that its key was deleted. Only an orderly listener gets the messages of a
     * key in order.
     *
     * @see SnapshotListener
     */
    public MessageSelector fromLastValues()
    {
        final MessageSelector copy = new MessageSelector(type, expression);
        copy.keys = keys;
        copy.isFromLastValues = true;
        copy.isConflated = isConflated;
        return copy;
    }

    /**
     * Create a copy of this selector that starts with the newest stored message of each key, like
     * {@link #fromLastValues()}, and also conflates later updates: a slow consumer gets only the newest message of each
     * key, instead of the whole backlog.
     */
    public MessageSelector conflate()
    {
        final MessageSelector copy = fromLastValues();
        copy.isConflated = true;
        return copy;
    }

    /** The key patterns by which this selector filters messages; null unless it was created by {@link #byKeys}. */
    public String[] getKeys()
    {
        return null == keys ? null : keys.clone();
    }

    public boolean isFromLastValues()
    {
        return isFromLastValues;
    }

    public boolean isConflated()
    {
        return isConflated;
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
