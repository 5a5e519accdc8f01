package io.perigee.broker.delivery.pull;

import io.perigee.broker.session.Rights;
import io.perigee.broker.session.Session;
import io.perigee.broker.session.Throttle;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Right;
import org.agrona.concurrent.status.AtomicCounter;

/** The rights and the rate of a user's pull. Part of delivery. */
public final class PullAccess
{
    final Throttle throttle;

    private final Session session;
    private final String topic;
    private final String group;
    private final boolean isOfOwnReplies;
    private Rights checked;
    private boolean isDenied;

    /**
     * @param group          whose lease the pull names; null for none.
     * @param isOfOwnReplies whether the pull has a single tag, which is one of the user's requesters.
     */
    public PullAccess(
        final Session session,
        final String topic,
        final String group,
        final boolean isOfOwnReplies,
        final AtomicCounter quotaHits)
    {
        this.session = session;
        this.topic = topic;
        this.group = group;
        this.isOfOwnReplies = isOfOwnReplies;
        throttle = new Throttle(session.user, quotaHits);
    }

    /** Decided once for each policy. A refusal is final. */
    public boolean isDenied()
    {
        final Rights rights = session.user.rights();
        if (rights != checked && !isDenied)
        {
            checked = rights;
            isDenied = !(isOfOwnReplies ? rights.mayReadOwnReplies(topic) : rights.mayReadAll(topic)) ||
                null != group && !rights.allows(Right.GROUPS, group);
            if (isDenied)
            {
                session.onRefusal("pull", topic, group, ErrorCode.ACCESS_DENIED);
            }
        }

        return isDenied;
    }
}
