package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.BrokerLog;
import io.perigee.broker.everything.check.Checker;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.world.World;
import io.perigee.client.Bookmark;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Outputs;
import io.perigee.client.Service;
import io.perigee.client.StoredMessage;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ServiceNames;
import io.perigee.protocol.StepTick;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Runs the service over the committed log, without faults. Each stored output must be the next one of that run. */
final class ServiceHistory implements BrokerLog.Tap, Outputs
{
    private static final long MAX_LEAD_MS = 10_000;

    final ServiceNames names;
    final String inputs;
    final String outputs;

    private final List<Entry> entries = new ArrayList<>();
    private final List<String> expected = new ArrayList<>();
    private final List<Timer> timers = new ArrayList<>();
    private final Checker checker;
    private final BrokerLog log;
    /** Of the first snapshot; null without one. */
    private Bookmark start;
    private Digest model;
    private int storedCount;
    private int inputTopicId;
    private long timeMs;
    /** Of the time against the store times. */
    private long offsetMs;
    private long stepKey;
    private long stepMs;
    private RecordView input;

    private record Timer(long dueMs, long delayMs, RecordView input)
    {
    }

    private record Entry(String topic, RecordView message, long position)
    {
    }

    /** Each output depends on all inputs and timers before it. */
    static final class Digest implements Service
    {
        private final UnsafeBuffer body = new UnsafeBuffer(new byte[Long.BYTES]);
        private final String outputs;
        private long hash;

        Digest(final String outputs)
        {
            this.outputs = outputs;
        }

        @Override
        public void onMessage(final RecordView message, final Outputs out)
        {
            add(message.userFlag() + 31 * message.queueOffset() + out.timeMs());
            // A few inputs have more outputs than a step can take.
            for (long i = 0 == hash % 97 ? 150 : hash % 3; i > 0; i--)
            {
                send(out);
            }
            if (0 == hash % 5)
            {
                out.wakeAt(out.timeMs() + hash % 701);
            }
        }

        @Override
        public void onTime(final long nowMs, final Outputs out)
        {
            add(nowMs);
            send(out);
        }

        @Override
        public void save(final OutputStream state) throws IOException
        {
            new DataOutputStream(state).writeLong(hash);
        }

        @Override
        public void load(final InputStream state) throws IOException
        {
            hash = new DataInputStream(state).readLong();
        }

        private void add(final long value)
        {
            hash = (hash + value) * 0x9E3779B97F4A7C15L >>> 7;
        }

        private void send(final Outputs out)
        {
            add(1);
            body.putLong(0, hash);
            out.send(outputs, (int)(hash % World.QUEUES), body, 0, Long.BYTES);
        }
    }

    ServiceHistory(final Checker checker, final BrokerLog log, final String service, final String inputs)
    {
        this.inputs = inputs;
        names = new ServiceNames(service);
        outputs = service + "s";
        this.checker = checker;
        this.log = log;
        log.taps.add(this);
    }

    @Override
    public boolean onMessage(final String topic, final RecordView message, final long position)
    {
        final boolean isOwn = topic.startsWith(names.service());
        if (isOwn || inputs.equals(topic))
        {
            final Entry entry = new Entry(topic, new StoredMessage(topic, null, message).record(), position);
            checker.note(() -> topic + "/" + message.queueId() + "#" + message.queueOffset() + " @" + position);
            entries.add(entry);
            if (null == start)
            {
                restart();
            }
            else
            {
                apply(entry);
            }
        }
        return isOwn;
    }

    @Override
    public void onTakenBack(final long position)
    {
        entries.removeIf((entry) -> entry.position >= position);
        restart();
    }

    @Override
    public long timeMs()
    {
        return timeMs;
    }

    @Override
    public String inputTopic()
    {
        return inputs;
    }

    @Override
    public void send(final String topic, final int queueId, final DirectBuffer body, final int offset, final int length)
    {
        expected.add(queueId + ":" + body.getLong(offset));
    }

    @Override
    public void send(final String topic, final int queueId, final OutgoingMessage message)
    {
        throw new UnsupportedOperationException();
    }

    @Override
    public void wakeAt(final long dueMs)
    {
        timers.add(new Timer(Math.max(dueMs, timeMs + 1), dueMs - timeMs, input));
    }

    @Override
    public String toString()
    {
        return storedCount + " of " + expected.size() + " outputs are stored, and " + timers.size() + " timers wait" +
            (isExpired(snapshotPosition()) ? "; retention has passed the snapshot at " + snapshotPosition() : "");
    }

    /** Names the first output that is due and not stored. */
    Optional<String> nextOutput()
    {
        return storedCount < expected.size() ? Optional.of(outputs + " lacks output " + storedCount) : Optional.empty();
    }

    boolean isComplete()
    {
        return null != start && storedCount == expected.size() && timers.isEmpty();
    }

    /** The position from which the newest snapshot needs the log; -1 without a snapshot. */
    long snapshotPosition()
    {
        return entries.stream().filter((entry) -> names.progress().equals(entry.topic)).map(Entry::message)
            .filter((message) -> ServiceNames.MANIFEST_QUEUE == message.queueId())
            .mapToLong((each) -> ServiceNames.snapshotPosition(each.buffer(), each.bodyOffset(), each.bodyLength()))
            .max().orElse(-1);
    }

    /**
     * Whether retention has removed a message of the service after a position. After a start or an election a broker
     * must assume that of any removed part of the log.
     */
    boolean isExpired(final long position)
    {
        return position < log.startPosition && (position < log.termPosition ||
            entries.stream().anyMatch((each) -> each.position >= position && each.position < log.startPosition));
    }

    /** Whether retention has removed an input after a position. */
    boolean lacksInput(final long position)
    {
        return entries.stream().anyMatch(
            (each) -> inputs.equals(each.topic) && each.position >= position && each.position < log.startPosition);
    }

    private void restart()
    {
        model = new Digest(outputs);
        expected.clear();
        timers.clear();
        storedCount = 0;
        timeMs = 0;
        offsetMs = 0;
        stepMs = 0;
        start = entries.stream().filter((entry) -> names.progress().equals(entry.topic)).findFirst()
            .map((entry) -> Bookmark.decode(entry.message.buffer(), entry.message.bodyOffset())).orElse(null);
        if (null != start)
        {
            inputTopicId = IntStream.rangeClosed(1, start.lastTopicId())
                .filter((id) -> inputs.equals(log.topicName(id))).max().orElseThrow();
            entries.stream().filter((entry) -> entry.position >= start.position()).forEach(this::apply);
        }
    }

    private void apply(final Entry entry)
    {
        final RecordView message = entry.message;
        if (outputs.equals(entry.topic))
        {
            final String output = message.queueId() + ":" + message.buffer().getLong(message.bodyOffset());
            final int index = expected.lastIndexOf(output);
            checker.require(index == storedCount,
                index < 0 ? Verdict.INVENTED : index < storedCount ? Verdict.DOUBLED : Verdict.SKIPPED,
                () -> "output " + index + " is at " + entry.position + "; " + this);
            storedCount++;
        }
        else if (inputTopicId == message.topicId() || names.ticks().equals(entry.topic))
        {
            advance(message);
            timers.stream().filter((timer) -> timer.dueMs <= timeMs)
                .forEach((timer) -> log.onServiceTimer(names.ticks(), timer.input, timer.delayMs));
            if (timers.removeIf((timer) -> timer.dueMs <= timeMs))
            {
                model.onTime(timeMs, this);
            }
            if (inputTopicId == message.topicId())
            {
                input = message;
                model.onMessage(message, this);
            }
        }
    }

    private void advance(final RecordView message)
    {
        final DirectBuffer body = message.buffer();
        final long storedMs = message.storeTimestampMs();
        final boolean isTick = inputTopicId != message.topicId();
        if (isTick && StepTick.isStep(body, message.bodyOffset(), message.bodyLength()))
        {
            final long replacedMs = stepKey == StepTick.key(body, message.bodyOffset()) ? stepMs : 0;
            stepKey = StepTick.key(body, message.bodyOffset());
            stepMs = StepTick.stepMs(body, message.bodyOffset());
            offsetMs += replacedMs - stepMs;
        }
        else if (isTick && 1 == body.getByte(message.bodyOffset()))
        {
            offsetMs = Math.max(offsetMs, timeMs - storedMs);
        }
        if (timers.isEmpty() && 0 != offsetMs)
        {
            offsetMs = 0;
            timeMs = timeMs - storedMs > MAX_LEAD_MS ? storedMs : timeMs;
        }
        timeMs = Math.max(timeMs, storedMs + offsetMs);
    }
}
