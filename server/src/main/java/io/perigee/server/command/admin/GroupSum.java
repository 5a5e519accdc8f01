package io.perigee.server.command.admin;

import io.perigee.client.Admin;

import java.util.HashSet;
import java.util.Set;

/**
 * A group at one broker or several.
 *
 * @param members   ids of its clients.
 * @param queues    number of those that it consumes.
 * @param lag       messages that it has not consumed.
 * @param perSecond messages that it consumes.
 */
public record GroupSum(Set<String> members, int queues, long lag, long perSecond)
{
    public static GroupSum of(final Admin.Group group)
    {
        return new GroupSum(Set.copyOf(group.members()), group.queues().size(),
            group.queues().stream().mapToLong(Admin.GroupQueue::lag).sum(),
            group.queues().stream().mapToLong(Admin.GroupQueue::perSecond).sum());
    }

    public GroupSum add(final GroupSum other)
    {
        final Set<String> all = new HashSet<>(members);
        all.addAll(other.members);
        return new GroupSum(all, queues + other.queues, lag + other.lag, perSecond + other.perSecond);
    }
}
