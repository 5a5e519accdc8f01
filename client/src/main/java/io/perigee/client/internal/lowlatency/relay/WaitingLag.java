package io.perigee.client.internal.lowlatency.relay;

import io.perigee.client.Bookmark;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.lowlatency.subscribe.LogSubscriber;
import org.agrona.CloseHelper;

import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Holds a subscriber at the bookmark of a relay that waits. The source measures lag only at open subscribers, and would
 * otherwise list the relay with none.
 */
final class WaitingLag implements AutoCloseable
{
    /** The source does not sample a shorter wait. */
    static final long DELAY_NS = SECONDS.toNanos(1);

    /** The pause after the source has refused the bookmark, which the next {@link Tenure} reports. */
    private static final long RETRY_NS = SECONDS.toNanos(60);

    private final RelaySetup setup;
    private final RelayStatus status;
    private LogSubscriber subscriber;
    private long position = RelayStatus.UNKNOWN;
    private long openNs;

    WaitingLag(final RelaySetup setup, final RelayStatus status)
    {
        this.setup = setup;
        this.status = status;
    }

    /** @param last gives the log and term of the stored position; null unless the relay waits. */
    void poll(final BookmarkMessage last, final long nowNs)
    {
        if (null == last || position != status.position())
        {
            close();
            position = null == last ? RelayStatus.UNKNOWN : status.position();
            openNs = nowNs + DELAY_NS;
        }
        if (RelayStatus.UNKNOWN == position || nowNs - openNs < 0)
        {
            return;
        }

        if (null == subscriber)
        {
            subscriber = new LogSubscriber(
                setup.source(), setup.subscription().from(new Bookmark(last.logId, last.term, position, 0)));
        }
        try
        {
            subscriber.poll((message) -> {}, 0);
        }
        catch (final PerigeeException ignore)
        {
            close();
            openNs = nowNs + RETRY_NS;
        }
    }

    @Override
    public void close()
    {
        CloseHelper.close(subscriber);
        subscriber = null;
    }
}
