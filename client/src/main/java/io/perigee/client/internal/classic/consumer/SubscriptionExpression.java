package io.perigee.client.internal.classic.consumer;

import io.perigee.client.PerigeeException;
import io.perigee.client.Subscription;
import io.perigee.client.common.MQAdminMethods;
import io.perigee.client.consumer.MessageSelector;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.shared.TagFilter;
import io.perigee.client.internal.shared.TopicFilter;
import io.perigee.common.filter.ExpressionType;
import io.perigee.common.message.MessageExt;
import io.perigee.remoting.protocol.ResponseCode;

import java.util.Set;

import static io.perigee.client.internal.shared.TagFilter.ALL;

/**
 * Selects all messages of a topic, those with one of several tags or keys, or those that meet a condition in SQL.
 */
public final class SubscriptionExpression
{
    public static final SubscriptionExpression ALL_MESSAGES = new SubscriptionExpression(ALL, Set.of(), false);

    private final String text;
    private final Set<String> tags;
    private boolean readsLastValues;
    private boolean conflates;
    private ConsumerKeys keys;
    private final boolean isSql;

    private SubscriptionExpression(final String text, final Set<String> tags, final boolean isSql)
    {
        this.isSql = isSql;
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
        final Set<String> tags = TagFilter.split(expression);
        if (tags.isEmpty())
        {
            throw new MQClientException(ResponseCode.SUBSCRIPTION_PARSE_FAILED,
                "the subscription expression has no tag: " + expression);
        }
        return new SubscriptionExpression(expression, tags, false);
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
        if (null != selector.getKeys())
        {
            return ofKeys(selector);
        }
        if (selector.isFromLastValues())
        {
            return ofLastValues(selector);
        }
        if (!ExpressionType.isTagType(selector.getExpressionType()))
        {
            try
            {
                return new SubscriptionExpression(TopicFilter.checkSql(selector.getExpression()), Set.of(), true);
            }
            catch (final PerigeeException ex)
            {
                throw MQAdminMethods.failure(ex);
            }
        }
        return of(selector.getExpression());
    }

    public boolean readsLastValues()
    {
        return readsLastValues;
    }

    /** Let the topic that a subscription has named last start with its last values, if they are selected. */
    void addLastValues(final Subscription subscription)
    {
        if (conflates)
        {
            subscription.conflate();
        }
        else if (readsLastValues)
        {
            subscription.fromLastValues();
        }
    }

    public String text()
    {
        return text;
    }

    public String[] tags()
    {
        return tags.toArray(new String[0]);
    }

    /** Null without a watch list. A list can change, so it equals no other one. */
    ConsumerKeys keys()
    {
        return keys;
    }

    public boolean isSql()
    {
        return isSql;
    }

    /** Filter the topic that a subscription has named last. */
    void addTo(final Subscription subscription)
    {
        if (isSql)
        {
            subscription.sql(text);
        }
        else if (null != keys)
        {
            subscription.keys(keys.patterns());
        }
        else
        {
            // Not as expressions: among other tags, * is a tag.
            tags.forEach(subscription.topics().get(subscription.topics().size() - 1)::tag);
        }
    }

    /** Whether the tag or key of a message matches. */
    public boolean accepts(final MessageExt message)
    {
        return null != keys ? keys.accepts(message) :
            tags.isEmpty() || null != message.getTags() && tags.contains(message.getTags());
    }

    @Override
    public boolean equals(final Object other)
    {
        return other instanceof SubscriptionExpression that && text.equals(that.text) && isSql == that.isSql &&
            readsLastValues == that.readsLastValues && conflates == that.conflates && keys == that.keys;
    }

    @Override
    public int hashCode()
    {
        return text.hashCode();
    }

    private static SubscriptionExpression ofKeys(final MessageSelector selector) throws MQClientException
    {
        try
        {
            final SubscriptionExpression expression = new SubscriptionExpression(ALL, Set.of(), false);
            expression.keys = new ConsumerKeys(selector.getKeys());
            expression.readsLastValues = selector.isFromLastValues();
            expression.conflates = selector.isConflated();
            return expression;
        }
        catch (final PerigeeException ex)
        {
            throw MQAdminMethods.failure(ex);
        }
    }

    private static SubscriptionExpression ofLastValues(final MessageSelector selector) throws MQClientException
    {
        if (!ExpressionType.isTagType(selector.getExpressionType()))
        {
            throw new MQClientException(
                ResponseCode.SUBSCRIPTION_PARSE_FAILED, "last values cannot be selected by SQL: select them by tag");
        }
        final SubscriptionExpression byTags = of(selector.getExpression());
        final SubscriptionExpression expression = new SubscriptionExpression(byTags.text, byTags.tags, false);
        expression.readsLastValues = true;
        expression.conflates = selector.isConflated();
        return expression;
    }
}
