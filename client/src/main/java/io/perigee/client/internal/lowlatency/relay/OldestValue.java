package io.perigee.client.internal.lowlatency.relay;

import io.perigee.client.internal.lowlatency.subscribe.LogSubscriber;
import org.agrona.CloseHelper;

import java.util.List;

/**
 * Finds the position of the oldest last value of a topic at the source. The end of the log stands in for it if the
 * topic has no values. The end is read first, so that no later value lies before it.
 */
final class OldestValue implements AutoCloseable
{
    private final RelaySetup setup;
    private final String topic;
    private final LogSubscriber log;
    private long endPosition;
    private OldValues values;

    OldestValue(final RelaySetup setup, final String topic)
    {
        this.setup = setup;
        this.topic = topic;
        log = new LogSubscriber(setup.source(), setup.subscription().fromLatest());
    }

    /** Returns true once the position is known. */
    boolean poll()
    {
        if (null == values)
        {
            log.poll((message) -> {}, 0);
            if (log.isConnected())
            {
                endPosition = log.bookmarkPosition() + 1;
                log.close();
                values = new OldValues(setup, List.of(topic), 0, 0);
            }
        }
        return null != values && values.poll();
    }

    /** @param nextPosition of the relay's bookmark, which the end of a late replica may be before. */
    long position(final long nextPosition)
    {
        return Math.min(values.oldestPosition(), Math.max(endPosition, nextPosition));
    }

    RelayFault fault()
    {
        return null == values ? RelayFault.atSource(setup, log.fault(), log.faultDetail()) : values.fault();
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(log, values);
    }
}
