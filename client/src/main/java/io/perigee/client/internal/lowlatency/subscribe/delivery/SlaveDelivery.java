package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.SourceCheck;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.session.SessionHandshake;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The delivery session with a slave, beside that with the master: opened when the master suggests the slave, and closed
 * when no broker has done so for a while. The queues are read at the master until it is open, and after its end.
 */
final class SlaveDelivery
{
    private static final long UNUSED_NS = TimeUnit.SECONDS.toNanos(30);

    private final ClientContext context;
    private final Pulls pulls;
    private final SessionHandshake masterHandshake;
    private final Supplier<QueueStream> sessions;
    private BrokerInfo broker;
    /** Null without a session or an attempt to open one. */
    private Connection connection;
    private QueueStream delivery;
    private boolean isOpen;
    private long suggestedNs;
    private long pauseEndNs;

    SlaveDelivery(
        final ClientContext context,
        final Pulls pulls,
        final SessionHandshake masterHandshake,
        final Supplier<QueueStream> sessions)
    {
        this.context = context;
        this.pulls = pulls;
        this.masterHandshake = masterHandshake;
        this.sessions = sessions;
    }

    /** The subscriber connects to a broker. */
    void begin(final BrokerInfo newBroker, final long nowNs)
    {
        broker = newBroker;
        pauseEndNs = nowNs;
    }

    /** Hand out messages of the slave, and return their number. Throws what the handler throws. */
    int poll(final long nowNs, final MessageHandler handler, final int limit)
    {
        final int brokerId = pulls.takeSuggestion();
        suggestedNs = brokerId > 0 || isOpen && delivery.direct().pulls.isReading() ? nowNs : suggestedNs;
        if (null == connection)
        {
            if (brokerId > 0 && broker.isMaster() && nowNs - pauseEndNs >= 0)
            {
                delivery = sessions.get();
                connection = new Connection(context, broker.name(), brokerId, delivery.session());
            }
            return 0;
        }

        final int delivered = isOpen ? delivery.poll(nowNs, handler, limit) : 0;
        if (isOpen ? !isUseful(nowNs) : !connect(nowNs))
        {
            close();
            pauseEndNs = nowNs + context.get(ClientContext.SESSION_TIMEOUT);
        }
        delivery.invoker().rethrowFailure();
        return delivered;
    }

    void stopPoll()
    {
        if (isOpen)
        {
            delivery.invoker().stopPoll();
        }
    }

    void close()
    {
        if (null != connection)
        {
            delivery.direct().close();
            connection.close();
            connection = null;
            isOpen = false;
            pulls.onSlaveClosed();
        }
    }

    /** A silent slave must not hold up the queues until the session's timeout. */
    private boolean isUseful(final long nowNs)
    {
        return (delivery.session().isHeardSince(nowNs - SourceCheck.SILENCE_NS) || delivery.session().isQueuing()) &&
            nowNs - suggestedNs <= UNUSED_NS;
    }

    /** Returns false if the slave does not answer, or has another log. */
    private boolean connect(final long nowNs)
    {
        connection.poll(nowNs, 1);
        delivery.definitions.poll(nowNs);
        isOpen = delivery.isReady();
        if (isOpen)
        {
            pulls.onSlaveOpen(delivery.requests);
        }
        return isOpen ? masterHandshake.logId() == delivery.session().handshake().logId() :
            ErrorCode.OK == connection.fault();
    }
}
