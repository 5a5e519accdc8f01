package io.perigee.perf.load;

import io.perigee.client.OutgoingMessage;
import io.perigee.common.message.MessageConst;
import io.perigee.journal.record.RecordView;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Gives a body of the {@link MixedLoad} its queue, key and tag, and checks them. Belongs to one thread.
 */
final class MixedAttributes implements Attributes
{
    private final UnsafeBuffer key = new UnsafeBuffer(new byte[Long.BYTES]);
    private final OutgoingMessage[] messageByTag = new OutgoingMessage[MixedLoad.TAGS];

    MixedAttributes()
    {
        for (int i = 0; i < messageByTag.length; i++)
        {
            final String tag = "tag-" + i;
            messageByTag[i] = new OutgoingMessage()
                .keys(key, 0, Long.BYTES).tagHash(tag.hashCode()).property(MessageConst.PROPERTY_TAGS, tag);
        }
    }

    @Override
    public OutgoingMessage toMessage(final DirectBuffer buffer, final int offset, final int length)
    {
        final long sequence = buffer.getLong(offset + MessageCheck.SEQUENCE_OFFSET);
        key.putLong(0, MixedLoad.key(sequence));
        return messageByTag[MixedLoad.tagIndex(sequence)]
            .queueId(MixedLoad.queueId(sequence)).body(buffer, offset, length);
    }

    boolean matchBody(final RecordView message)
    {
        if (message.bodyLength() < MixedLoad.MIN_LENGTH || Long.BYTES != message.keysLength())
        {
            return false;
        }

        final long sequence = message.buffer().getLong(message.bodyOffset() + MessageCheck.SEQUENCE_OFFSET);
        final OutgoingMessage sent = messageByTag[MixedLoad.tagIndex(sequence)];
        return MixedLoad.queueId(sequence) == message.queueId() &&
            MixedLoad.key(sequence) == message.buffer().getLong(message.keysOffset()) &&
            sent.tagHash() == message.tagHash() &&
            sent.propertiesLength() == message.propertiesLength();
    }
}
