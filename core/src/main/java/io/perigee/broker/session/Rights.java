package io.perigee.broker.session;

import io.perigee.broker.state.StoredPolicy;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.Right;
import io.perigee.protocol.access.SystemTopics;
import io.perigee.protocol.access.UserRules;

import java.util.BitSet;
import java.util.List;
import java.util.Objects;

/** The rights and quotas of a user under one policy. Any thread, unless a method says otherwise. */
public final class Rights
{
    private static final UserRules NO_RULES =
        new UserRules(List.of(), List.of(), List.of(), List.of(), false, Quotas.NONE);

    final StoredPolicy source;
    private final String user;
    private final UserRules rules;
    private final Quotas quotas;
    /** By topic id, which is never given to another name. */
    private final BitSet writable = new BitSet();
    private final BitSet unwritable = new BitSet();

    Rights(final StoredPolicy source, final String user, final Quotas brokerDefaults)
    {
        this.source = source;
        this.user = user;
        rules = Objects.requireNonNullElse(source.policy().rules(user), NO_RULES);
        quotas = rules.quotas().or(source.policy().defaults()).or(brokerDefaults);
    }

    public Quotas quotas()
    {
        return quotas;
    }

    public boolean allows(final Right right, final String name)
    {
        return rules.allows(right, name);
    }

    /** Tests one bit after the first send to a topic. The sequencer only. */
    public boolean mayWrite(final int topicId, final String topic)
    {
        if (writable.get(topicId))
        {
            return true;
        }

        final boolean isAllowed = !unwritable.get(topicId) && allows(Right.WRITE, topic);
        (isAllowed ? writable : unwritable).set(topicId);
        return isAllowed;
    }

    /** Whether it may read every message of a topic. The right to read replies covers only its own. */
    public boolean mayReadAll(final String topic)
    {
        return allows(Right.READ, topic) && (!SystemTopics.REPLY.equals(topic) || allows(Right.MANAGE, topic));
    }

    /** Whether it may read the messages whose tags are in its range of replies, which must be its alone. */
    public boolean mayReadOwnReplies(final String topic)
    {
        return mayReadAll(topic) || allows(Right.READ, topic) && !source.policy().sharesReplies(user);
    }

    public boolean mayUseTopic(final String topic)
    {
        return allows(Right.READ, topic) || allows(Right.WRITE, topic) || allows(Right.MANAGE, topic);
    }

    public boolean maySeeTopic(final String topic)
    {
        return mayMonitor() || mayUseTopic(topic);
    }

    public boolean maySeeGroup(final String group)
    {
        return mayMonitor() || allows(Right.GROUPS, group) || allows(Right.MANAGE, group);
    }

    public boolean mayMonitor()
    {
        return rules.monitor();
    }

    boolean mayReadAnyTopic()
    {
        return !rules.read().isEmpty() || !rules.groups().isEmpty();
    }
}
