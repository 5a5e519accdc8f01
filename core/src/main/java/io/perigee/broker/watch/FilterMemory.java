package io.perigee.broker.watch;

import io.perigee.broker.config.BrokerContext;

/** The part of the heap that SQL filters and watch lists share. Either can reach its own limit, but not both. */
public final class FilterMemory
{
    private long freeBytes;

    public FilterMemory(final BrokerContext ctx)
    {
        freeBytes = Math.max(ctx.get(BrokerContext.MAX_WATCH_MEMORY),
            BrokerContext.HEAP_PER_FILTER_BYTE * ctx.get(BrokerContext.MAX_FILTERS_LENGTH));
    }

    public boolean hasRoom(final long bytes)
    {
        return bytes <= freeBytes;
    }

    /** A negative amount is freed. */
    public void use(final long bytes)
    {
        freeBytes -= bytes;
    }
}
