package io.perigee.broker.lastvalue;

import io.perigee.broker.request.Clients;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.TopicReplyEncoder;
import io.perigee.protocol.TopicWatch;
import org.agrona.MutableDirectBuffer;

/**
 * The notice of a {@link TopicWatch}. It has no name, because publishers get it whatever their rights.
 *
 * @param topicId         that has changed.
 * @param keepsLastValues from now on.
 */
record LastValuesNotice(int topicId, boolean keepsLastValues) implements Clients.Notice
{
    @Override
    public int encode(final int part, final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        return new TopicReplyEncoder().wrapAndApplyHeader(buffer, 0, header)
            .requestSequence(TopicWatch.NOTICE_SEQUENCE)
            .topicId(topicId)
            .keepsLastValues(keepsLastValues ? 1 : 0)
            .topicName("")
            .encodedLength();
    }

    @Override
    public int partCount()
    {
        return 1;
    }
}
