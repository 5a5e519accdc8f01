package io.perigee.client.internal.lowlatency.admin;

import io.perigee.client.AdminRequest;
import io.perigee.client.MessageLocation;
import io.perigee.client.TopicInfo;
import io.perigee.client.internal.lowlatency.session.PendingCall;
import io.perigee.protocol.ErrorCode;

import java.util.List;

/**
 * A call as applications see it.
 *
 * @param call that is not repeated after an error.
 */
record AdminCall(PendingCall<?> call) implements AdminRequest
{
    @Override
    public boolean isDone()
    {
        return call.isDone();
    }

    @Override
    public ErrorCode status()
    {
        return isDone() ? call.result().status() : ErrorCode.OK;
    }

    @Override
    public TopicInfo topic()
    {
        return value() instanceof TopicInfo topic ? topic : null;
    }

    @Override
    public long queueOffset()
    {
        return value() instanceof QueueCalls.Offset offset ? offset.queueOffset() : -1;
    }

    @Override
    public List<MessageLocation> locations()
    {
        return value() instanceof QueueCalls.Found found ? List.copyOf(found.locations()) : List.of();
    }

    @Override
    public boolean isCut()
    {
        return value() instanceof QueueCalls.Found found && found.isCut();
    }

    private Object value()
    {
        return isDone() ? call.result().value() : null;
    }
}
