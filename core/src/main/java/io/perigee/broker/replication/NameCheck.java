package io.perigee.broker.replication;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.LogIdentity;
import io.perigee.protocol.ErrorCode;

/**
 * Checks that no other master serves the name of a starting one, before its directory is changed. NameServers would
 * refuse the second master only until the first one restarts.
 */
public final class NameCheck implements AutoCloseable
{
    private final BrokerContext ctx;
    private final Fetch fetch;
    private boolean isPassed;

    public NameCheck(final BrokerContext ctx)
    {
        this.ctx = ctx;
        fetch = new Fetch(ctx);
        fetch.requestOrigin(StoredPart.WHOLE);
    }

    /**
     * Do the next step.
     *
     * @throws io.perigee.transport.TransportException if another master answers, unless a promotion decides between
     *                                                 the two.
     */
    public int doWork(final long nowNs)
    {
        final MasterSession session = fetch.session();
        final int workCount = session.isOpen() ? fetch.poll(nowNs) : session.connect(nowNs);
        final ErrorCode code = session.endCode();
        if (null != fetch.origin() ? !isDecidedByPromotion() : ErrorCode.NOT_AUTHORIZED == code)
        {
            throw fetch.refusal(ErrorCode.BROKER_NAME_TAKEN,
                "is running; to start a slave of it, use --of " + ctx.get(BrokerContext.NAME));
        }

        isPassed = null != fetch.origin() || ErrorCode.OK != code;
        return workCount;
    }

    public boolean isPassed()
    {
        return isPassed;
    }

    @Override
    public void close()
    {
        fetch.close();
    }

    private boolean isDecidedByPromotion()
    {
        final LogIdentity other = fetch.origin().identity();
        final LogIdentity own =
            LogIdentity.read(ctx.journal().storageIo(), ctx.journal().get(JournalContext.DIRECTORY));
        return null != own && (own.replaces(other) || other.replaces(own));
    }
}
