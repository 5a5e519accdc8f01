package io.perigee.broker.session;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.state.AccessState;
import io.perigee.broker.state.StoredPolicy;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.ReplyTags;

import java.nio.charset.StandardCharsets;

/** What the sessions of one user share on a lane. The fields belong to the receiver of the lane. */
public final class User
{
    private static final long DEFAULT_WAITING = 1_000_000;

    public final PageShare pages = new PageShare();
    public int pullCount;
    public long filtersLength;
    public long watchBytes;
    int sessionCount;
    /** The rate of its {@link Throttle}s, and the time until which they have used it. */
    long bytesPerSecond;
    long usedUntilNs;

    private final AccessState access;
    private final String name;
    private final long id;
    private final int replyRange;
    private final Quotas brokerDefaults;
    private volatile Rights rights;

    User(final BrokerContext ctx, final String name)
    {
        final int maxSessions = ctx.get(BrokerContext.MAX_SESSIONS);
        this.name = name;
        access = ctx.access();
        id = Policy.digest(name.getBytes(StandardCharsets.UTF_8));
        replyRange = ReplyTags.range(name);
        brokerDefaults = new Quotas(maxSessions - maxSessions / 4, Quotas.UNLIMITED, DEFAULT_WAITING);
        rights = new Rights(access.policy(), name, brokerDefaults);
    }

    /** Stands for its name in records. */
    public long id()
    {
        return id;
    }

    /** Whether replies with this hash of their tag answer its own requests. */
    public boolean ownsReplies(final long tagHash)
    {
        return ReplyTags.isInRange(tagHash, replyRange);
    }

    /** Under the policy in force. Any thread: two that race create equal ones. */
    public Rights rights()
    {
        final StoredPolicy policy = access.policy();
        Rights current = rights;
        if (policy != current.source)
        {
            current = new Rights(policy, name, brokerDefaults);
            rights = current;
        }

        return current;
    }
}
