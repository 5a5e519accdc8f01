package io.perigee.broker.retry;

import io.perigee.broker.append.RecordLoader;
import io.perigee.broker.request.Clients;
import io.perigee.broker.request.Request;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.OffsetReplyEncoder;
import io.perigee.protocol.SendBackDecoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Takes a message back that a member of a group has failed on. */
final class SendBackRequest extends Request
{
    private final SendBackDecoder frame = new SendBackDecoder();
    private final RetryCoordinator retries;
    private final OffsetReplyEncoder reply = new OffsetReplyEncoder();
    long position;
    int topicId;
    int queueId;
    int groupId;
    /** Level of the delay; 0 for the next one, less than 0 for a dead letter. */
    int delayLevel;
    /** How often the message is delivered again at the most. */
    int maxReconsumeCount;
    /** Whether the topic of its copy was created for it. */
    boolean isTopicNew;
    /** Whether ingress has found the record valid, or another replica may have it. */
    boolean mayExist;

    SendBackRequest(final RetryCoordinator retries)
    {
        super(SendBackDecoder.TEMPLATE_ID);
        this.retries = retries;
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        frame.wrapAndApplyHeader(buffer, offset, header);
        position = frame.position();
        topicId = frame.topicId();
        queueId = frame.queueId();
        groupId = frame.groupId();
        delayLevel = frame.delayLevel();
        maxReconsumeCount = frame.maxReconsumeCount();

        return RequestKind.SEND_BACK;
    }

    @Override
    public String topicName()
    {
        return retries.groupTable().topics().nameOf(topicId);
    }

    @Override
    public String groupName()
    {
        return retries.groupTable().nameOf(groupId);
    }

    @Override
    public boolean isLoaded()
    {
        final int result = retries.loader().loadNamed(session.load, position);
        mayExist = RecordLoader.LOADED == result || RecordLoader.REPAIRING == result;
        return RecordLoader.LOADING != result;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        return retries.sendBack(this);
    }

    @Override
    public boolean storesMessage()
    {
        return true;
    }

    @Override
    public void complete(final Clients clients)
    {
        clients.answer(this);
        if (isTopicNew)
        {
            clients.repeatNotices();
        }
    }

    @Override
    public int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        return reply.wrapAndApplyHeader(buffer, 0, header)
            .queueOffset(0).status(status).resetEpoch(0).reachedLimit(limit).afterLoss(0).encodedLength();
    }
}
