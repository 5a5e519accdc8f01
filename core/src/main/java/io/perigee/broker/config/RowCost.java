package io.perigee.broker.config;

import io.perigee.settings.Setting;

/**
 * The heap that one unit of each limit takes at most, in all instances of its table. {@code faultlab limits} checks
 * the sum.
 */
public enum RowCost
{
    /** Also a deleted one, while snapshots list it, and each placement of a topic at a broker. */
    TOPIC(BrokerContext.MAX_TOPICS, 1000),
    /** With its consume queue. */
    QUEUE(BrokerContext.MAX_QUEUES, 1000),
    /** With its last rebalances. */
    GROUP(BrokerContext.MAX_GROUPS, 2000),
    /** With a lease and a start. */
    OFFSET(BrokerContext.MAX_OFFSETS, 750),
    /** A byte that is reserved, whether it is used or not. */
    LAST_VALUE_BYTE(BrokerContext.MAX_LAST_VALUES_LENGTH, 4),
    /** An open one. */
    TRANSACTION(BrokerContext.MAX_TRANSACTIONS, 900);

    private final Setting<Integer> limit;
    private final long bytesEach;

    RowCost(final Setting<Integer> limit, final long bytesEach)
    {
        this.limit = limit;
        this.bytesEach = bytesEach;
    }

    public Setting<Integer> limit()
    {
        return limit;
    }

    public long bytesOf(final long count)
    {
        return count * bytesEach;
    }
}
