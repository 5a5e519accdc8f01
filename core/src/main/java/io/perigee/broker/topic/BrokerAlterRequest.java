package io.perigee.broker.topic;

import io.perigee.broker.request.RequestKind;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.BrokerAlterDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.Permission;
import org.agrona.DirectBuffer;

/** Changes what the broker allows with all topics; with a negative permission it only reports that. */
final class BrokerAlterRequest extends TopicRequest
{
    private final BrokerAlterDecoder frame = new BrokerAlterDecoder();
    private int permission;

    BrokerAlterRequest(final TopicCoordinator coordinator)
    {
        super(BrokerAlterDecoder.TEMPLATE_ID, coordinator);
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        frame.wrapAndApplyHeader(buffer, offset, header);
        permission = frame.permission();

        return permission < 0 ? RequestKind.BROKER_DESCRIBE : RequestKind.BROKER_ALTER;
    }

    @Override
    public String changeDetail()
    {
        return "permission " + permission;
    }

    @Override
    boolean serve()
    {
        if (permission < 0 || permission == topics.permission())
        {
            return true;
        }

        return !Permission.isValid(permission) ? finish(ErrorCode.REQUEST_INVALID) : coordinator.change(
            this, RecordType.BROKER_ALTER, 0, TopicRecords.putBrokerAlter(coordinator.scratch, 0, permission));
    }
}
