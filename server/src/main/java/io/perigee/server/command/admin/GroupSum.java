package io.perigee.server.command.admin;

import io.perigee.client.Admin;

import java.util.HashSet;
import java.util.Set;

/**
 * A group at one broker or several.
 *
 * @param members        ids of its clients.
 * @param queues         number of those that it consumes.
 * @param lag            messages that it has not consumed.
 * @param perSecond      messages that it consumes.
 * @param waitingRetries messages that it has failed on and will get again; null if a broker does not report them.
 * @param deadLetters    that were not resent; null if a broker does not report them.
 */
public record GroupSum(Set<String> members, int queues, long lag, long perSecond, Long waitingRetries, Long deadLetters)
{
    public static GroupSum of(final Admin.Group group)
    {
        return new GroupSum(Set.copyOf(group.members()), group.queues().size(),
            group.queues().stream().mapToLong(Admin.GroupQueue::lag).sum(),
            group.queues().stream().mapToLong(Admin.GroupQueue::perSecond).sum(),
            known(group.waitingRetries()), known(group.deadLetters()));
    }

    public GroupSum add(final GroupSum other)
    {
        final Set<String> all = new HashSet<>(members);
        all.addAll(other.members);
        return new GroupSum(all, queues + other.queues, lag + other.lag, perSecond + other.perSecond,
            sum(waitingRetries, other.waitingRetries), sum(deadLetters, other.deadLetters));
    }

    public boolean hasFailedMessages()
    {
        return null != waitingRetries && null != deadLetters && waitingRetries + deadLetters > 0;
    }

    private static Long known(final long count)
    {
        return Admin.UNKNOWN == count ? null : count;
    }

    private static Long sum(final Long left, final Long right)
    {
        return null == left || null == right ? null : left + right;
    }
}
