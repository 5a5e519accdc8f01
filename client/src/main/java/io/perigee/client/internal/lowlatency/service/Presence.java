package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.ConnectionHandler;
import io.perigee.protocol.CommitKind;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.OffsetReplyDecoder;
import io.perigee.transport.FrameAction;
import org.agrona.DirectBuffer;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** Keeps a ready instance in the group of its service, where monitoring counts it. Nothing else depends on that. */
final class Presence implements ConnectionHandler, AutoCloseable
{
    private static final int FRAME_LIMIT = 16;
    private static final long INTERVAL_NS = MILLISECONDS.toNanos(1);

    private final Connection connection;
    private final String group;
    private final long memberId;
    private long polledNs;
    private boolean isJoinDue;

    Presence(final ServiceSetup setup, final String broker, final long nowNs)
    {
        connection = new Connection(setup.context(), "", broker, Connection.MASTER, this);
        group = setup.names().instances();
        memberId = setup.context().random().nextLong(1, Long.MAX_VALUE);
        polledNs = nowNs;
    }

    /** Also carries the queries of the {@link SnapshotWatch}. */
    Connection connection()
    {
        return connection;
    }

    void poll(final long nowNs)
    {
        if (nowNs - polledNs >= INTERVAL_NS)
        {
            polledNs = nowNs;
            connection.poll(nowNs, FRAME_LIMIT);
            isJoinDue = isJoinDue &&
                connection.calls().requests().groupJoin(group, memberId, 0, 0, CommitKind.NOT_STATED, "") <= 0;
        }
    }

    @Override
    public void onSessionOpen()
    {
        connection.clearFailures();
        isJoinDue = true;
    }

    @Override
    public void onSessionEnded(final ErrorCode code, final String explanation)
    {
        isJoinDue = false;
    }

    @Override
    public FrameAction onSessionFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        return OffsetReplyDecoder.TEMPLATE_ID == templateId ?
            connection.calls().onFrame(templateId, buffer, offset) : FrameAction.CONTINUE;
    }

    @Override
    public void close()
    {
        connection.close();
    }
}
