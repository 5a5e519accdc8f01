package io.perigee.gateway.produce;

import io.perigee.client.MessageBatch;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PublishedTopic;
import io.perigee.client.internal.publish.BrokerPublisher;
import io.perigee.gateway.message.IncomingMessage;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.request.Refusals;
import io.perigee.gateway.request.Request;
import io.perigee.journal.record.RecordLayout;
import io.perigee.protocol.BatchEntry;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.IntStream;

/**
 * Messages that are stored together in one queue, or not at all.
 */
final class BatchSend extends Send
{
    private static final int MAX_MESSAGES = 65_536;

    private final MessageBatch batch;
    private final int[] recordLengths;
    private final long bornTimestampMs;

    BatchSend(final Request request, final IncomingMessage incoming)
    {
        super(request, incoming.topic(), incoming.queueId());
        final List<OutgoingMessage> messages = new ArrayList<>();
        incoming.forEachOfBatch((message) ->
        {
            if (MAX_MESSAGES == messages.size())
            {
                throw Refusals.of(ErrorCode.MESSAGE_TOO_LARGE, "a batch has at most " + MAX_MESSAGES + " messages");
            }
            messages.add(message);
        });
        final int[] lengths = messages.stream().mapToInt((message) -> (int)message.payloadLength()).toArray();
        batch = new MessageBatch(BatchEntry.ALIGNMENT + IntStream.of(lengths).map(BatchEntry::entryLength).sum());
        messages.forEach(batch::add);
        recordLengths = IntStream.of(lengths).map(RecordLayout::maxRecordLength).toArray();
        bornTimestampMs = incoming.bornTimestampMs();
    }

    @Override
    long offer(final BrokerPublisher publisher, final PublishedTopic target, final int toQueueId)
    {
        publisher.nextBornTimestampMs(bornTimestampMs);
        return publisher.offerBatch(target, toQueueId, batch);
    }

    /**
     * The broker reports only the first position. The others are too low after the padding at the end of a segment.
     */
    @Override
    void describe(final Command response, final long queueOffset, final long position)
    {
        final StringJoiner ids = new StringJoiner(",");
        long next = position;
        for (final int length : recordLengths)
        {
            ids.add(request.broker().messageId(next));
            next += length;
        }
        response.with("msgId", ids).with("queueOffset", queueOffset);
    }
}
