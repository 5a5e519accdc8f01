package io.perigee.server.command.message;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.ReplyAddress;
import io.perigee.client.StoredMessage;
import io.perigee.client.internal.shared.Pace;
import io.perigee.common.message.MessageConst;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.DurationConverter;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The messages of a paced reader, each for the target of its topic. */
public final class ReplaySource implements MessageSource
{
    private static final int POLL_LIMIT = 16;

    private record Due(String topic, String broker, RecordView record)
    {
    }

    private final ArrayDeque<Due> due = new ArrayDeque<>();
    private final ReplyAddress address = new ReplyAddress();
    private final OutgoingMessage message = new OutgoingMessage();
    private final TopicReader reader;
    private final Map<String, TargetQueues> targets;
    private final boolean keepsBornTimes;
    private long bornTimestampUs = NOW;
    private long releasedCount;
    private long readingNs = System.nanoTime();
    private long startNs;
    private long lastNs;

    /** @param targets by source topic, each {@linkplain TargetQueues#append appended} to the queues of the run. */
    public ReplaySource(final TopicReader reader, final Map<String, TargetQueues> targets, final boolean keepsBornTimes)
    {
        this.reader = reader;
        this.targets = targets;
        this.keepsBornTimes = keepsBornTimes;
    }

    @Override
    public OutgoingMessage poll()
    {
        if (due.isEmpty())
        {
            reader.poll(this::onMessage, () -> POLL_LIMIT);
            checkProgress();
        }
        if (due.isEmpty())
        {
            return null;
        }

        final Due next = due.remove();
        final RecordView record = next.record();
        startNs = 0 == releasedCount++ ? readingNs : startNs;
        lastNs = readingNs;
        bornTimestampUs = keepsBornTimes ? TimeUnit.NANOSECONDS.toMicros(record.bornTimestampNs()) : NOW;
        final UnsafeBuffer key = new UnsafeBuffer(record.buffer(), record.keysOffset(), record.keysLength());

        message.queueId(targets.get(next.topic()).indexFor(next.broker(), record.queueId(), key))
            .userFlag(record.userFlag()).tagHash(record.tagHash())
            .keys(record.buffer(), record.keysOffset(), record.keysLength())
            .properties(record.buffer(), record.propertiesOffset(), record.propertiesLength())
            .body(record.buffer(), record.bodyOffset(), record.bodyLength());

        // The requester of the original must not get the replies to a copy.
        return record.propertiesLength() > 0 && address.readFrom(record) ?
            message.property(MessageConst.PROPERTY_MESSAGE_REPLY_TO_CLIENT, "replay") : message;
    }

    @Override
    public long bornTimestampUs()
    {
        return bornTimestampUs;
    }

    @Override
    public boolean isDueSoon()
    {
        return 0 == reader.sleepNs();
    }

    @Override
    public boolean isAtEnd()
    {
        return due.isEmpty() && reader.isAtEnd();
    }

    /** How well the spacing was kept. */
    public String summary(final Pace pace, final boolean hasPauses)
    {
        return "replayed " + text(pace.storedNs()) + " in " + text(lastNs - startNs) +
            (hasPauses ? ", at most " + text(pace.maxLateNs()) + " late" : "");
    }

    private void checkProgress()
    {
        final String broker = reader.stalledBroker();
        if (null == broker)
        {
            readingNs = System.nanoTime();
        }
        else if (System.nanoTime() - readingNs > PublishRun.STUCK_TIMEOUT_NS)
        {
            final ErrorCode fault = reader.subscriber(broker).fault();
            final ErrorCode code = ErrorCode.OK == fault ? ErrorCode.BROKER_UNREACHABLE : fault;
            throw new CommandException(code, "the replay has stopped after " + releasedCount + " messages, because " +
                "broker " + broker + " cannot be read: " + code.sentence());
        }
    }

    private void onMessage(final String topic, final String broker, final RecordView record)
    {
        due.add(new Due(topic, broker, new StoredMessage(topic, null, record).record()));
    }

    private static String text(final long durationNs)
    {
        return DurationConverter.text(TimeUnit.NANOSECONDS.toMillis(durationNs));
    }
}
