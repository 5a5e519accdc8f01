package io.perigee.gateway.produce;

import io.perigee.client.MessageBatch;
import io.perigee.client.MessageLocation;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PublishedTopic;
import io.perigee.client.internal.lowlatency.publish.DefaultPublisher;
import io.perigee.common.message.MessageConst;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.message.IncomingMessage;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.Refusals;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.session.Futures;
import io.perigee.gateway.session.GroupSession;
import io.perigee.journal.record.BatchBuilder;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.SenderField;
import io.perigee.protocol.BatchEntry;
import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Messages that are stored together in one queue, or not at all.
 */
final class BatchSend extends Send
{
    private static final int MAX_MESSAGES = 65_536;
    /** Missing ids do less harm than a timeout, after which the client sends the batch again. */
    private static final long LOOKUP_WAIT_MS = 500;

    private final Loop loop;
    private final Function<Broker, GroupSession> sessions;
    private final BatchBuilder entries;
    private final MessageBatch batch;
    private final List<OutgoingMessage> messages = new ArrayList<>();
    /** Of each message in the log: as a record, until the answer shows that it is an entry. */
    private final int[] storedLengths;
    private final long bornTimestampMs;
    private final String uniqueId;
    private int maxMessageLength;
    /** Where a segment may begin within the batch, and the result of the lookup of a message there. */
    private long boundary;
    private ErrorCode boundaryStatus = ErrorCode.MESSAGE_NOT_FOUND;

    BatchSend(
        final Request request,
        final IncomingMessage incoming,
        final Loop loop,
        final Function<Broker, GroupSession> sessions,
        final BatchBuilder entries)
    {
        super(request, incoming.topic(), incoming.queueId());
        this.loop = loop;
        this.sessions = sessions;
        this.entries = entries;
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
        storedLengths = IntStream.of(lengths).map(RecordLayout::maxRecordLength).toArray();
        bornTimestampMs = incoming.bornTimestampMs();
        uniqueId = incoming.properties().get(MessageConst.PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX);
    }

    @Override
    List<OutgoingMessage> keyedMessages()
    {
        return messages;
    }

    @Override
    long offer(final DefaultPublisher publisher, final PublishedTopic target, final int toQueueId)
    {
        maxMessageLength = publisher.maxMessageLengthBytes();
        publisher.nextBornTimestampUs(TimeUnit.MILLISECONDS.toMicros(bornTimestampMs));
        return publisher.offerBatch(target, toQueueId, batch);
    }

    /**
     * The broker reports only the first position. A batch that is too long for one batch record has a record for each
     * message, and the broker pads the end of a segment between them. A segment's length is a power of two above that
     * of any message or batch. So only the roundest position within the batch can start one, and rarely is round
     * enough. If it does, a message starts there.
     */
    @Override
    void answer(final Command response, final long queueOffset, final long position, final int lengthBytes)
    {
        // An entry of a batch record is shorter than a record of the same message.
        if (lengthBytes < storedLengths[0])
        {
            measureEntries();
            super.answer(response, queueOffset, position, lengthBytes);
            return;
        }

        final int senderLength = lengthBytes - storedLengths[0];
        Arrays.setAll(storedLengths, (i) -> storedLengths[i] + senderLength);
        final long last = position + IntStream.of(storedLengths).sum() - 1;
        final long alignment = Long.highestOneBit(position ^ last);
        if (alignment <= maxMessageLength)
        {
            super.answer(response, queueOffset, position, lengthBytes);
            return;
        }

        boundary = last & -alignment;
        final CompletableFuture<MessageLocation> lookup = sessions.apply(broker).messageAt(boundary);
        loop.after(LOOKUP_WAIT_MS, () -> lookup.complete(null));
        lookup.whenComplete((found, failure) ->
        {
            // A batch that no slave has confirmed may not be readable yet.
            final boolean isRefused = null != failure && ResultCode.SUCCESS == response.code();
            boundaryStatus =
                null != found ? ErrorCode.OK : isRefused ? Futures.code(failure) : ErrorCode.OUTCOME_UNKNOWN;
            super.answer(response, queueOffset, position, lengthBytes);
        });
    }

    @Override
    void describe(final Command response, final long queueOffset, final long position)
    {
        final String ids = positions(position, storedLengths, boundary, boundaryStatus).stream()
            .map(broker::messageId).collect(Collectors.joining(","));
        response.with("msgId", ids).with("queueOffset", queueOffset).with("transactionId", uniqueId);
    }

    /**
     * The positions of the messages, as far as they are certain.
     *
     * @param status OK if a message starts at the boundary, and MESSAGE_NOT_FOUND if none does.
     */
    static List<Long> positions(final long first, final int[] lengths, final long boundary, final ErrorCode status)
    {
        final List<Long> positions = new ArrayList<>(lengths.length);
        long next = first;
        for (final int length : lengths)
        {
            if (next != first && next + length > boundary && ErrorCode.MESSAGE_NOT_FOUND != status)
            {
                if (ErrorCode.OK != status)
                {
                    break;
                }
                next = Math.max(next, boundary);
            }
            positions.add(next);
            next += length;
        }

        return positions;
    }

    /** Build the batch record as the broker has. */
    private void measureEntries()
    {
        final DirectBuffer source = batch.buffer();
        entries.begin(SenderField.NONE, 0, 0, 0);
        for (int entry = 0; entry < batch.lengthBytes();)
        {
            final int payloadLength = BatchEntry.payloadLength(source, entry);
            entries.add((int)BatchEntry.tagHash(source, entry), BatchEntry.userFlag(source, entry),
                BatchEntry.keysLength(source, entry), BatchEntry.propertiesLength(source, entry),
                source, BatchEntry.payloadOffset(entry), payloadLength);
            entry += BatchEntry.entryLength(payloadLength);
        }
        entries.pack();
        Arrays.setAll(storedLengths, entries::entryLength);
    }
}
