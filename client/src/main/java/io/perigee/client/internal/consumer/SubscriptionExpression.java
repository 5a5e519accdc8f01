package io.perigee.client.internal.consumer;

import io.perigee.client.consumer.MessageSelector;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.filter.ExpressionType;
import io.perigee.common.message.MessageExt;
import io.perigee.remoting.protocol.ResponseCode;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Selects all messages of a topic, or those with one of several tags.
 */
public final class SubscriptionExpression
{
    private static final String ALL = "*";
    public static final SubscriptionExpression ALL_MESSAGES = new SubscriptionExpression(ALL, Set.of());

    private final String text;
    private final Set<String> tags;

    private SubscriptionExpression(final String text, final Set<String> tags)
    {
        this.text = text;
        this.tags = tags;
    }

    /**
     * Parse an expression.
     *
     * @param expression tags separated by {@code ||}; null, empty or {@code *} for all.
     */
    public static SubscriptionExpression of(final String expression) throws MQClientException
    {
        if (null == expression || expression.isBlank() || ALL.equals(expression.trim()))
        {
            return ALL_MESSAGES;
        }
        final Set<String> tags = new LinkedHashSet<>();
        for (final String part : expression.split("\\|\\|"))
        {
            final String tag = part.trim();
            if (!tag.isEmpty())
            {
                tags.add(tag);
            }
        }
        if (tags.isEmpty())
        {
            throw new MQClientException(ResponseCode.SUBSCRIPTION_PARSE_FAILED,
                "the subscription expression has no tag: " + expression);
        }
        return new SubscriptionExpression(expression, tags);
    }

    /**
     * Parse a selector.
     *
     * @param selector null for all.
     */
    public static SubscriptionExpression of(final MessageSelector selector) throws MQClientException
    {
        if (null == selector)
        {
            return of(ALL);
        }
        if (!ExpressionType.isTagType(selector.getExpressionType()))
        {
            throw new MQClientException(ResponseCode.SUBSCRIPTION_PARSE_FAILED,
                selector.getExpressionType() + " is not supported by this version");
        }
        return of(selector.getExpression());
    }

    public String text()
    {
        return text;
    }

    public String[] tags()
    {
        return tags.toArray(new String[0]);
    }

    /** Whether the tag of a message matches. */
    public boolean accepts(final MessageExt message)
    {
        return tags.isEmpty() || null != message.getTags() && tags.contains(message.getTags());
    }

    @Override
    public boolean equals(final Object other)
    {
        return other instanceof SubscriptionExpression && text.equals(((SubscriptionExpression)other).text);
    }

    @Override
    public int hashCode()
    {
        return text.hashCode();
    }
}
