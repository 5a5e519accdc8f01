package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.client.internal.lowlatency.session.RequestProxy;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.protocol.FilterPartEncoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.WatchEncoder;
import io.perigee.protocol.WatchEncoder.PatternsEncoder;
import io.perigee.protocol.watch.WatchedPattern;
import io.perigee.transport.session.BrokerSession;

/**
 * Writes SQL filters and the changes of watch lists to a delivery session.
 */
public final class DefinitionProxy extends RequestProxy
{
    private final WatchEncoder encoder = new WatchEncoder();
    private final FilterPartEncoder filterPartEncoder = new FilterPartEncoder();

    public DefinitionProxy(final BrokerSession session)
    {
        super(session, Namespace.NONE);
    }

    /** Send the SQL filter of a topic from an offset on. Returns how much of it was written, which may be nothing. */
    public int filterPart(final TopicSelection topic, final int offset, final int maxFrameLengthBytes)
    {
        final int room = Math.min(maxFrameLengthBytes, scratch.capacity()) - MessageHeaderEncoder.ENCODED_LENGTH -
            FilterPartEncoder.BLOCK_LENGTH - FilterPartEncoder.sliceHeaderLength();
        final int length = Math.min(room, topic.sql().length - offset);
        filterPartEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder)
            .filterId(topic.filterId())
            .lengthBytes(topic.sql().length)
            .putSlice(topic.sql(), offset, length);
        return write(filterPartEncoder.encodedLength()) > 0 ? length : 0;
    }

    /** Send the rest of a change. Returns false if there was no room for all of it. */
    public boolean send(final WatchChange change, final int maxFrameLengthBytes)
    {
        do
        {
            final int end = endOfPart(change, Math.min(maxFrameLengthBytes, scratch.capacity()));
            encode(change, end);
            if (write(encoder.encodedLength()) <= 0)
            {
                return false;
            }
            change.sentCount = end;
        }
        while (change.sentCount < change.size());

        return true;
    }

    private static int endOfPart(final WatchChange change, final int frameLength)
    {
        int length = MessageHeaderEncoder.ENCODED_LENGTH + WatchEncoder.BLOCK_LENGTH + PatternsEncoder.HEADER_SIZE;
        for (int end = change.sentCount; end < change.size(); end++)
        {
            length += PatternsEncoder.sbeBlockLength() + PatternsEncoder.patternHeaderLength() +
                (change.patterns.isEmpty() ? 0 : change.patterns.get(end).lengthBytes());
            if (length > frameLength && end > change.sentCount)
            {
                return end;
            }
        }
        return change.size();
    }

    private void encode(final WatchChange change, final int end)
    {
        final PatternsEncoder rows = encoder.wrapAndApplyHeader(scratch, 0, headerEncoder)
            .listId(change.listId)
            .topicId(change.topicId)
            .number(change.number)
            .action(change.action)
            .isLast(end == change.size() ? 1 : 0)
            .patternsCount(end - change.sentCount);
        for (int i = change.sentCount; i < end; i++)
        {
            if (change.patterns.isEmpty())
            {
                rows.next().value((int)change.tagHashes[i]).pattern("");
            }
            else
            {
                final WatchedPattern pattern = change.patterns.get(i);
                rows.next().value(pattern.since()).pattern(pattern.toString());
            }
        }
    }
}
