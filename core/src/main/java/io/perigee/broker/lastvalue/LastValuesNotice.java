package io.perigee.broker.lastvalue;

import io.perigee.broker.request.Clients;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.TopicReplyEncoder;
import io.perigee.protocol.TopicWatch;
import org.agrona.MutableDirectBuffer;

import java.util.List;
import java.util.stream.Stream;

/**
 * The notice of a {@link TopicWatch}. It has no name, because publishers get it whatever their rights.
 *
 * @param changes at most one for each topic.
 */
record LastValuesNotice(List<Change> changes) implements Clients.Notice
{
    record Change(int topicId, boolean keepsLastValues)
    {
    }

    LastValuesNotice(final int topicId, final boolean keepsLastValues)
    {
        this(List.of(new Change(topicId, keepsLastValues)));
    }

    @Override
    public int encode(final int part, final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        return new TopicReplyEncoder().wrapAndApplyHeader(buffer, 0, header)
            .requestSequence(TopicWatch.NOTICE_SEQUENCE)
            .topicId(changes.get(part).topicId)
            .keepsLastValues(changes.get(part).keepsLastValues ? 1 : 0)
            .nextTopicId(0).topicName("")
            .encodedLength();
    }

    @Override
    public int partCount()
    {
        return changes.size();
    }

    @Override
    public Clients.Notice after(final Clients.Notice earlier, final int unsentParts)
    {
        if (!(earlier instanceof final LastValuesNotice older))
        {
            return this;
        }
        final Stream<Change> kept = older.changes.stream().skip(older.partCount() - unsentParts)
            .filter((old) -> changes.stream().noneMatch((change) -> old.topicId == change.topicId));
        return new LastValuesNotice(Stream.concat(kept, changes.stream()).toList());
    }
}
