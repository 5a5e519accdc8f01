package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.MessageHandler;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.relay.OriginMark;
import io.perigee.client.internal.lowlatency.session.Deadline;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Manifest;
import io.perigee.protocol.ProgressLayout;
import io.perigee.protocol.ServiceNames;

import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The {@link Replay} of a service from the copies that a relay has made of its topics. Snapshots and progress messages
 * name positions of the source, so each copy is read as its original. The positions in the result are the archive's.
 */
public final class ArchiveReplay
{
    /** The archive's position of each input that has unchecked outputs, by its position at the source. */
    private final TreeMap<Long, Long> inputPositions = new TreeMap<>();
    private final Progress progress = new Progress();
    private final ServiceSetup setup;
    private final Duration timeout;
    private Manifest manifest;
    private boolean decompresses;
    private StateMachine state;
    private long inputCount;

    private ArchiveReplay(final ServiceSetup setup, final Duration timeout)
    {
        this.setup = setup;
        this.timeout = timeout;
    }

    /**
     * Polls in the caller's thread.
     *
     * @param timeout for a time without any progress.
     */
    public static Replay run(final ServiceSetup setup, final Duration timeout)
    {
        final ArchiveReplay replay = new ArchiveReplay(setup, timeout);
        replay.load();
        return replay.compare();
    }

    /** Load the first snapshot that is whole, and whose later inputs are all in the archive. */
    private void load()
    {
        final ServiceNames names = setup.names();
        final Map<Integer, ByteArrayOutputStream> chunks = new HashMap<>();
        // The inputs do not show where the archive starts, because their old last values precede that.
        try (Reader reader = new Reader(new Subscription().broker(setup.inputs().broker())
            .topic(names.progress()).topic(names.snapshots()).inLogOrder()))
        {
            long firstPosition = Long.MAX_VALUE;
            while (null == state && reader.next(Long.MAX_VALUE))
            {
                final RecordView message = reader.original;
                firstPosition = Math.min(firstPosition, message.position());
                if (names.snapshots().equals(reader.topic))
                {
                    chunks.computeIfAbsent(message.userFlag(), (id) -> new ByteArrayOutputStream())
                        .write(message.buffer().byteArray(), message.bodyOffset(), message.bodyLength());
                }
                else if (names.progress().equals(reader.topic) && ServiceNames.MANIFEST_QUEUE == message.queueId())
                {
                    tryLoad(message, reader.position, chunks, firstPosition);
                }
            }
        }
        if (null == state)
        {
            throw setup.failure(ErrorCode.SNAPSHOT_MISSING, "has none in this archive", null);
        }
    }

    private void tryLoad(
        final RecordView message,
        final long position,
        final Map<Integer, ByteArrayOutputStream> chunks,
        final long firstPosition)
    {
        manifest = Manifest.decode(message.buffer(), message.bodyOffset(), message.bodyLength());
        final ByteArrayOutputStream stored = null == manifest ? null : chunks.remove(manifest.id());
        // The first snapshot of a service precedes its inputs, so an archive can have all of them and nothing older.
        if (null != stored && (0 == message.queueOffset() ||
            0 == manifest.inputs().tailLength() && manifest.bookmark().position() >= firstPosition))
        {
            final byte[] bytes = stored.toByteArray();
            if (manifest.length() == bytes.length && manifest.crc() == Manifest.crcOf(bytes, bytes.length))
            {
                decompresses = setup.inputs().decompressesOr(0 != (Manifest.DECOMPRESSES & message.userFlag()));
                state = new StateMachine(setup).load(bytes, manifest.stateLength());
                applyFirstValues(new SnapshotTail(setup, manifest, bytes, decompresses), position);
            }
        }
    }

    /** @param position of the manifest in the archive, which stands for these inputs there. */
    private void applyFirstValues(final SnapshotTail values, final long position)
    {
        final List<Integer> topicIds = manifest.inputs().topics().stream().map(Manifest.Topic::topicId).toList();
        final List<String> topics = setup.topicNames();
        if (values.hasNext() && setup.topicsHash() != manifest.topicsHash())
        {
            throw setup.failure(ErrorCode.CONFIGURATION_INVALID, "had other input topics than " + topics, null);
        }
        while (values.hasNext() && null == state.failure())
        {
            final RecordView value = values.next();
            inputPositions.put(value.position(), position);
            inputCount++;
            values.deliver(value, topics.get(topicIds.indexOf(value.topicId())), state::apply);
        }
        if (null != state.failure())
        {
            throw state.failure();
        }
    }

    private Replay compare()
    {
        final OutputBuffer outputs = state.outputs();
        final long countBefore = outputs.removedCount();
        final Subscription progressQueue = new Subscription().broker(setup.inputs().broker())
            .topic(setup.names().progress()).queue(ServiceNames.PROGRESS_QUEUE).inLogOrder();
        final Subscription inputTopics =
            setup.selection(setup.inputs().broker()).topic(setup.names().ticks()).decompress(decompresses);
        try (Reader steps = new Reader(progressQueue); Reader inputs = new Reader(inputTopics))
        {
            Replay.Difference difference = null;
            while (null == difference && steps.next(Long.MAX_VALUE))
            {
                if (readProgress(steps.original))
                {
                    apply(inputs, steps.position);
                    difference = check(steps);
                }
            }
            return new Replay(inputCount, outputs.removedCount() - countBefore, difference);
        }
    }

    /** Returns false for a message that the snapshot includes, or that is no progress message. */
    private boolean readProgress(final RecordView message)
    {
        if (message.queueOffset() < manifest.progressEnd() || !ProgressLayout.isProgress(message.userFlag()))
        {
            return false;
        }
        if (ProgressLayout.FORMAT != message.userFlag() ||
            !progress.read(message.buffer(), message.bodyOffset(), message.bodyLength()) ||
            progress.firstNumber() > state.outputs().removedCount())
        {
            throw setup.failure(
                ErrorCode.PROGRESS_INVALID, "at position " + message.position() + " of the source", null);
        }
        return true;
    }

    /** Apply the inputs that the progress message covers. They precede it in the archive. */
    private void apply(final Reader inputs, final long stepPosition)
    {
        inputPositions.headMap(state.outputs().position(state.outputs().head())).clear();
        while (state.position() < progress.lastPosition() && inputs.next(stepPosition))
        {
            final long position = inputs.original.position();
            if (position >= manifest.bookmark().nextPosition())
            {
                final boolean isTick = setup.names().ticks().equals(inputs.topic);
                inputPositions.put(position, inputs.position);
                inputCount += isTick ? 0 : 1;
                state.apply(inputs.original, isTick ? null : inputs.topic);
                if (null != state.failure())
                {
                    throw state.failure();
                }
            }
        }
    }

    /** Drop the outputs that agree with the progress message; returns null if all do. */
    private Replay.Difference check(final Reader steps)
    {
        final OutputBuffer outputs = state.outputs();
        for (int i = (int)Math.min(progress.count(), outputs.removedCount() - progress.firstNumber());
            i < progress.count(); i++)
        {
            final long own = outputs.position(outputs.head());
            if (own != progress.position(i) || outputs.hash(outputs.head()) != progress.hash(i))
            {
                return difference(
                    steps, Math.min(own, progress.position(i)), own < progress.position(i) ? 0 : progress.count() - i);
            }
            outputs.removeFirst();
        }
        final long next = outputs.position(outputs.head());
        return next <= progress.throughPosition() ? difference(steps, next, 0) : null;
    }

    private Replay.Difference difference(final Reader steps, final long sourcePosition, final int distance)
    {
        if (!inputPositions.containsKey(sourcePosition))
        {
            throw setup.failure(ErrorCode.MESSAGE_NOT_FOUND,
                "had an input at position " + sourcePosition + " of the source, which the archive lacks", null);
        }
        final OutputBuffer outputs = state.outputs();
        final boolean hasOwn = sourcePosition == outputs.position(outputs.head());
        return new Replay.Difference(steps.subscriber.broker().name(), steps.subscriber.bookmark().logId(),
            inputPositions.get(sourcePosition), steps.position, distance,
            hasOwn ? outputs.topics().get(outputs.topicIndex(outputs.head())) : null,
            hasOwn ? outputs.message(outputs.head()) : null);
    }

    /** Reads copies in log order, one at a time. */
    private final class Reader implements MessageHandler, AutoCloseable
    {
        private final Subscriber subscriber;
        private RecordView original;
        private String topic;
        private long position;

        Reader(final Subscription subscription)
        {
            subscriber = setup.subscribe(subscription);
        }

        /** @param endPosition up to which to read; the highest number for the end of the log. */
        boolean next(final long endPosition)
        {
            Deadline deadline = null;
            long seenPosition = subscriber.bookmarkPosition();
            original = null;
            while (0 == subscriber.poll(this, 1) || null == original)
            {
                if (Long.MAX_VALUE == endPosition ? 0 == subscriber.lagBytes() : seenPosition >= endPosition)
                {
                    return false;
                }
                if (null == deadline || seenPosition != subscriber.bookmarkPosition())
                {
                    seenPosition = subscriber.bookmarkPosition();
                    deadline = new Deadline(setup.context(), timeout);
                }
                deadline.check(subscriber.fault(), subscriber.faultDetail());
                deadline.idle(0);
            }
            return true;
        }

        @Override
        public void onMessage(final RecordView copy)
        {
            original = OriginMark.original(copy);
            topic = subscriber.topic(copy.topicId());
            position = copy.position();
            // The archive's own broker stores the steps of its clock among the copies of the ticks.
            if (null == original && !ServiceClock.isStep(copy))
            {
                throw setup.failure(ErrorCode.CONFIGURATION_INVALID, "has a message at offset " + copy.queueOffset() +
                    " of " + topic + " that 'perigee relay --archive' has not copied", null);
            }
        }

        @Override
        public void close()
        {
            subscriber.closeNow();
        }
    }
}
