package io.perigee.client.internal.lowlatency.session;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Publisher;
import io.perigee.client.internal.shared.CallGuard;
import io.perigee.client.internal.shared.Sender;
import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;

import java.util.List;

/**
 * A publisher with a companion at the same broker: the inbox of a requester, or the session that ends transactions. The
 * subclass opens the companion once the publisher has connected. A fault of the publisher hides that of the companion.
 */
public abstract class PairedPublisher implements Sender
{
    protected final ClientContext context;
    protected final Publisher publisher;
    protected final CallGuard guard;

    private final OutgoingMessage bodyOnly = new OutgoingMessage();
    private volatile boolean areOffersStopped;

    protected PairedPublisher(final ClientContext context, final Publisher publisher)
    {
        this.context = context;
        this.publisher = publisher;
        this.guard = new CallGuard(context.monitor());
    }

    public final BrokerInfo broker()
    {
        return publisher.broker();
    }

    public final int queueCount()
    {
        return publisher.topic().queueCount();
    }

    public final boolean isConnected()
    {
        return publisher.isConnected() && isCompanionConnected();
    }

    public final boolean isClosed()
    {
        return publisher.isClosed();
    }

    public final ErrorCode fault()
    {
        return ErrorCode.OK != publisher.fault() ? publisher.fault() : companionFault();
    }

    public final void close()
    {
        try
        {
            SendDrain.run(context, List.of(this));
        }
        finally
        {
            closeNow();
        }
    }

    public abstract void closeNow();

    @Override
    public final CallGuard guard()
    {
        return guard;
    }

    @Override
    public final void stopOffers()
    {
        areOffersStopped = true;
    }

    @Override
    public final boolean hasEndedSends()
    {
        return isClosed();
    }

    /** Explains a {@link #fault()}. */
    protected final String faultDetail()
    {
        return ErrorCode.OK != publisher.fault() ? publisher.topic().explanation() : companionFaultDetail();
    }

    protected final long offer(final int queueId, final DirectBuffer buffer, final int offset, final int length)
    {
        final long outer = guard.enter();
        try
        {
            return areOffersStopped ? Publisher.CLOSED : send(bodyOnly.queueId(queueId).body(buffer, offset, length));
        }
        finally
        {
            guard.leave(outer);
        }
    }

    protected final long offer(final OutgoingMessage message)
    {
        final long outer = guard.enter();
        try
        {
            return areOffersStopped ? Publisher.CLOSED : send(message);
        }
        finally
        {
            guard.leave(outer);
        }
    }

    /** Runs within the guard. Returns a positive number for the message, or a result of {@link Publisher#offer}. */
    protected abstract long send(OutgoingMessage message);

    protected abstract boolean isCompanionConnected();

    /** {@link ErrorCode#OK} while the companion is not open. */
    protected abstract ErrorCode companionFault();

    /** Explains a {@link #companionFault()}. */
    protected abstract String companionFaultDetail();
}
