package io.perigee.broker.placement;

import io.perigee.broker.request.Request;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.nameserver.Placement;
import io.perigee.protocol.BrokerRemoveDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.TopicReplyEncoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.util.List;

/** Ends the membership of another broker. The NameServers get that from here, and pass it to the other brokers. */
final class BrokerRemoveRequest extends Request
{
    private final PlacementCoordinator coordinator;
    private String brokerName;

    BrokerRemoveRequest(final PlacementCoordinator coordinator)
    {
        super(BrokerRemoveDecoder.TEMPLATE_ID);
        this.coordinator = coordinator;
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        brokerName = new BrokerRemoveDecoder().wrapAndApplyHeader(buffer, offset, header).brokerName();
        return RequestKind.BROKER_ALTER;
    }

    @Override
    public String changeDetail()
    {
        return "removal of " + brokerName;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        final Placement membership = coordinator.committed().get(brokerName, "");
        if (null == membership)
        {
            return finish(ErrorCode.NO_BROKER);
        }

        final long end = coordinator.append(List.of(membership.removal()));
        endPosition = Math.max(0, end);
        return end >= 0 || refuseAppend(end);
    }

    @Override
    public int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        buffer.setMemory(MessageHeaderEncoder.ENCODED_LENGTH, TopicReplyEncoder.BLOCK_LENGTH, (byte)0);
        return new TopicReplyEncoder().wrapAndApplyHeader(buffer, 0, header).status(status).topicName("")
            .encodedLength();
    }
}
