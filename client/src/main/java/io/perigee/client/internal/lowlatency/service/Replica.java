package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.Bookmark;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.client.internal.shared.CompressedRecords;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Manifest;
import io.perigee.protocol.ProgressLayout;
import io.perigee.protocol.ServiceNames;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * One life of a service's state, from a snapshot on. It applies the inputs, and compares its outputs with the progress
 * messages. These have a subscriber of their own, so that a full buffer cannot block them. It writes nothing.
 */
final class Replica implements AutoCloseable
{
    static final int POLL_LIMIT = 64;

    final String broker;
    final int chunksTopicId;
    /** A replay must get the bodies that the first run got, so the snapshot decides unless the application does. */
    final boolean decompresses;

    private final MessageHandler inputHandler = this::onInput;
    private final MessageHandler recordHandler = this::onRecord;
    private final Progress progress = new Progress();
    private final ServiceSetup setup;
    private final StateMachine state;
    private final OutputBuffer outputs;
    private final Subscriber inputs;
    private final ProgressReader records;
    private final Manifest loaded;
    private final ConfirmedTerm loadedTerm;
    private final long startEnd;
    private final String ticksTopic;
    private MessageHandler tickHandler = (tick) -> {};
    /** Null once it is applied. */
    private SnapshotTail tail;
    /** Outputs before the end of the last step that was read from the tail. */
    private long storedCount;
    /** Queue offset of the last progress message of the tail. */
    private long tailStepOffset = -1;
    /** The outputs of the inputs up to here count as stored, because an input before them is skipped. */
    private long waivedPosition = -1;
    private Manifest newest;
    private long newestNs;
    private long manifestEnd;
    private long inputCount;
    private boolean warnsOfCompression;
    /** Queue offset after the last progress message that was checked. */
    private long progressEnd;
    /** Of the progress queue when the replay had reached {@link #startEnd}; negative before. */
    private long replayEnd = -1;
    private long lastTenure;
    private long confirmedPosition;
    private long markedPosition = -1;
    private long markedProgressEnd;
    /** Whether {@link #progress} waits for inputs. */
    private boolean isHolding;
    private long heldPosition;
    private Divergence divergence;
    private PerigeeException interruption;

    /**
     * The first output that differs.
     *
     * @param logId     of the broker.
     * @param position  of its input.
     * @param number    of outputs before it.
     * @param step      position of the progress message that shows it.
     * @param distance  in messages from the stored output to that message; 0 if none is stored.
     * @param isCertain false if the two subscribers may have read different histories of the log.
     */
    record Divergence(long logId, long position, long number, long step, int distance, boolean isCertain)
    {
    }

    /** @param startEnd of the progress queue, up to which the replica is starting. */
    Replica(final ServiceSetup setup, final String broker, final SnapshotReader snapshot, final long startEnd)
    {
        this.setup = setup;
        this.broker = broker;
        this.startEnd = startEnd;
        chunksTopicId = snapshot.chunksTopicId();
        decompresses = setup.inputs().decompressesOr(snapshot.decompresses());
        warnsOfCompression = setup.inputs().decompressesOr(true);
        state = new StateMachine(setup).load(snapshot.bytes(), snapshot.manifest().stateLength());
        tail = 0 == snapshot.manifest().inputs().tailLength() ? null :
            new SnapshotTail(setup, snapshot.manifest(), snapshot.bytes(), decompresses);
        outputs = state.outputs();
        loaded = snapshot.manifest();
        loadedTerm = new ConfirmedTerm(snapshot.nextManifest().logId(), snapshot.nextManifest().term());
        newest = loaded;
        manifestEnd = snapshot.nextManifest().queueOffset();
        // Only this age depends on the clocks of two hosts, so a wrong clock causes at most one snapshot.
        final long ageMs = Math.max(0, setup.context().epochClock().time() - snapshot.manifestTimeMs());
        newestNs = setup.context().nanoClock().nanoTime() - MILLISECONDS.toNanos(ageMs);
        progressEnd = loaded.progressEnd();
        confirmedPosition = state.position();
        ticksTopic = setup.names().ticks();

        final Manifest.Mark mark = loaded.bookmark();
        final int lastTopicId = setup.topicsHash() == loaded.topicsHash() ? mark.lastTopicId() : 0;
        inputs = setup.subscribe(setup.selection(broker).topic(ticksTopic).decompress(decompresses)
            .from(new Bookmark(mark.logId(), mark.term(), mark.position(), lastTopicId)));
        setup.guard().topics(inputs::topic);
        records = new ProgressReader(setup, broker, snapshot);
    }

    void tickHandler(final MessageHandler handler)
    {
        tickHandler = handler;
    }

    int pollInputs(final int maxCount)
    {
        try
        {
            if (null != tail)
            {
                return null == interruption ? pollTail(maxCount) : 0;
            }
            final int limit = outputs.isFull() || null != state.failure() ? 0 : maxCount;
            return null == interruption ? inputs.poll(inputHandler, limit) : 0;
        }
        catch (final PerigeeException ex)
        {
            interruption = ex;
            return 0;
        }
    }

    int pollProgress()
    {
        int count = 0;
        try
        {
            while (count < POLL_LIMIT && null == interruption &&
                records.poll(recordHandler, null == tail && (!isHolding || check()) ? 1 : 0) > 0)
            {
                count++;
            }
        }
        catch (final PerigeeException ex)
        {
            interruption = null == interruption ? ex : interruption;
        }
        return count;
    }

    StateMachine state()
    {
        return state;
    }

    /** Why this state cannot continue; null while it can. */
    PerigeeException interruption()
    {
        return interruption;
    }

    /** Whether the {@link #interruption()} is a message that is removed or damaged. */
    boolean hasMissedInput()
    {
        return null != interruption &&
            (ErrorCode.BOOKMARK_EXPIRED == interruption.code() || ErrorCode.LOG_DAMAGED == interruption.code());
    }

    /** Null unless that is the {@link #interruption()}. */
    Divergence divergence()
    {
        return divergence;
    }

    /** Whether another life has ended at the same place for the same reason, so that a further one would too. */
    boolean hasEndedLike(final Replica other)
    {
        return loaded.equals(other.loaded) && loadedTerm.equals(other.loadedTerm) &&
            interruption.getMessage().equals(other.interruption.getMessage());
    }

    /** Whether it has checked the outputs that were stored at its start. */
    boolean isCaughtUp()
    {
        return null == tail && inputs.isConnected() && (progressEnd >= startEnd || records.endsBy(progressEnd));
    }

    /**
     * Whether it has also checked the steps that were stored during its replay, for which a takeover would wait. That
     * end is taken once: an instance that is as fast as the active one never reaches a later one.
     */
    boolean mayStandBy()
    {
        if (!isCaughtUp())
        {
            return false;
        }
        replayEnd = isHolding && replayEnd < 0 ? records.end() : replayEnd;
        return !isHolding || progressEnd >= replayEnd;
    }

    /** Whether a stored step is read, but not checked yet. */
    boolean isHolding()
    {
        return isHolding || null != tail;
    }

    boolean isConfirmed()
    {
        return confirmedPosition >= state.position();
    }

    /** All outputs of the inputs up to here are stored. */
    long confirmedPosition()
    {
        return confirmedPosition;
    }

    /** All inputs up to here are applied. */
    long readPosition()
    {
        // A bookmark at the start of the log does not include the record at its position.
        final boolean isAtStart =
            0 == loaded.bookmark().term() && inputs.bookmarkPosition() == loaded.bookmark().position();

        return isAtStart || null != tail || null != state.failure() ? state.position() : inputs.bookmarkPosition();
    }

    long progressEnd()
    {
        return progressEnd;
    }

    /** Of the last progress message that was checked. */
    long lastTenure()
    {
        return lastTenure;
    }

    /** Since the snapshot, without ticks. */
    long inputCount()
    {
        return inputCount;
    }

    Manifest newestSnapshot()
    {
        return newest;
    }

    /** Queue offset after the last manifest that was read. */
    long manifestEnd()
    {
        return manifestEnd;
    }

    long newestSnapshotNs()
    {
        return newestNs;
    }

    ErrorCode fault()
    {
        return ErrorCode.OK != inputs.fault() ? inputs.fault() : records.fault();
    }

    String faultDetail()
    {
        return ErrorCode.OK != inputs.fault() ? inputs.faultDetail() : records.faultDetail();
    }

    /** In which the log holds all that both subscribers have read; null while they do not agree on one. */
    ConfirmedTerm term()
    {
        final ConfirmedTerm term = ConfirmedTerm.of(inputs);
        return null != term && term.equals(records.term()) ? term : null;
    }

    /** Return the bookmark of the state, and start to track {@link #markedProgressEnd()}. */
    Bookmark mark()
    {
        markedPosition = readPosition();
        markedProgressEnd = progressEnd;
        return inputs.bookmark();
    }

    Manifest.Inputs manifestInputs()
    {
        return setup.manifestInputs(inputs);
    }

    /** Queue offset of the first progress message that concerns inputs after the mark. */
    long markedProgressEnd()
    {
        return markedProgressEnd;
    }

    @Override
    public void close()
    {
        inputs.closeNow();
        records.close();
    }

    /** The subscriber is needed for the names of the topics. */
    private int pollTail(final int maxCount)
    {
        inputs.poll(inputHandler, 0);
        int count = 0;
        while (count < maxCount && null != tail && inputs.isConnected() && null == state.failure() &&
            null == interruption)
        {
            onTailRecord(tail.next());
            tail = tail.hasNext() || null != state.failure() ? tail : null;
            count++;
        }
        if (null == tail && null == interruption && outputs.removedCount() < storedCount)
        {
            divergeInTail();
        }

        return count;
    }

    /** The hash is a running one, so that of the last stored output covers all before it. */
    private void onTailRecord(final RecordView record)
    {
        final String topic = inputs.topic(record.topicId());
        if (null != topic)
        {
            tail.deliver(record, topic, this::onInput);
        }
        else if (ProgressLayout.FORMAT == record.userFlag() &&
            progress.read(record.buffer(), record.bodyOffset(), record.bodyLength()))
        {
            onTailStep(record.queueOffset());
        }

        while (outputs.position(outputs.head()) <= waivedPosition)
        {
            outputs.removeFirst();
        }
        while (outputs.removedCount() < storedCount && !outputs.isEmpty() && null == interruption)
        {
            if (outputs.removedCount() == storedCount - 1 && progress.count() > 0 &&
                outputs.hash(outputs.head()) != progress.hash(progress.count() - 1))
            {
                divergeInTail();
            }
            outputs.removeFirst();
        }
        if (outputs.position(outputs.head()) <= confirmedPosition && null == interruption)
        {
            divergeInTail();
        }
    }

    /** A progress message that is repeated marks the place of an input that the service had applied, and now lacks. */
    private void onTailStep(final long queueOffset)
    {
        final boolean isGap = queueOffset == tailStepOffset;
        tailStepOffset = queueOffset;
        storedCount = isGap ? 0 : progress.firstNumber() + progress.count();
        waivedPosition = isGap ? progress.lastPosition() : waivedPosition;
        confirmedPosition = Math.max(confirmedPosition, progress.throughPosition());
    }

    private void divergeInTail()
    {
        divergence = new Divergence(loaded.bookmark().logId(), state.position(), outputs.removedCount(), 0, 0, true);
        interruption = setup.failure(ErrorCode.SERVICE_DIVERGED, "at position " + state.position() + " or before: " +
            "the outputs of the inputs that are kept with its snapshot differ from those that were stored", null);
    }

    private void onInput(final RecordView input)
    {
        onInput(input, inputs.topic(input.topicId()));
    }

    private void onInput(final RecordView input, final String topic)
    {
        if (ticksTopic.equals(topic))
        {
            state.apply(input, null);
            tickHandler.onMessage(input);
        }
        else
        {
            if (warnsOfCompression && CompressedRecords.isCompressed(input))
            {
                warnOfCompression(input, topic);
            }
            state.apply(input, topic);
            inputCount++;
        }
    }

    private void warnOfCompression(final RecordView input, final String topic)
    {
        warnsOfCompression = false;
        setup.guard().reporter().warn("offset " + input.queueOffset() + " of queue " + input.queueId() + " of '" +
            topic + "' is compressed, and onMessage gets it as stored, " + (decompresses ?
            "because it cannot be decoded. Add the library of its codec, or correct its producer." :
            "as it did before the snapshot. Call decompress(true) or decompress(false) on the inputs."));
    }

    private void onRecord(final RecordView message)
    {
        if (ServiceNames.MANIFEST_QUEUE == message.queueId())
        {
            onManifest(message);
        }
        else if (ServiceNames.PROGRESS_QUEUE == message.queueId())
        {
            onProgress(message);
        }
    }

    private void onProgress(final RecordView message)
    {
        final boolean isNext = message.queueOffset() == progressEnd;
        if (isNext && !ProgressLayout.isProgress(message.userFlag()))
        {
            // A stray message only moves the end of the queue.
            advance(0, 0);
        }
        else if (isNext && ProgressLayout.FORMAT == message.userFlag() &&
            progress.read(message.buffer(), message.bodyOffset(), message.bodyLength()) &&
            progress.firstNumber() <= outputs.removedCount())
        {
            isHolding = true;
            heldPosition = message.position();
        }
        else
        {
            interruption = setup.failure(ErrorCode.PROGRESS_INVALID, "at position " + message.position(), null);
        }
    }

    private void onManifest(final RecordView message)
    {
        manifestEnd = message.queueOffset() + 1;
        final Manifest manifest = Manifest.decode(message.buffer(), message.bodyOffset(), message.bodyLength());
        if (null != manifest)
        {
            newestNs = setup.context().nanoClock().nanoTime();
            newest = manifest;
        }
    }

    /** Drop the outputs of the held step as far as they are computed. Returns whether the whole step agrees. */
    private boolean check()
    {
        // Earlier rows were dropped by an earlier call, or precede the snapshot.
        for (long i = outputs.removedCount() - progress.firstNumber(); i < progress.count(); i++)
        {
            final long stored = progress.position((int)i);
            final long own = outputs.position(outputs.head());
            if (outputs.isEmpty() && readPosition() < stored)
            {
                return false;
            }
            if (own != stored || outputs.hash(outputs.head()) != progress.hash((int)i))
            {
                return diverge(Math.min(own, stored), own < stored ? 0 : progress.count() - (int)i);
            }
            outputs.removeFirst();
        }

        if (outputs.position(outputs.head()) <= progress.throughPosition())
        {
            return diverge(outputs.position(outputs.head()), 0);
        }
        if (readPosition() < progress.throughPosition())
        {
            return false;
        }
        confirmedPosition = Math.max(confirmedPosition, progress.throughPosition());
        advance(progress.tenure(), progress.lastPosition());
        return true;
    }

    private void advance(final long tenure, final long lastPosition)
    {
        if (markedProgressEnd == progressEnd && lastPosition <= markedPosition)
        {
            markedProgressEnd++;
        }
        progressEnd++;
        lastTenure = tenure;
        isHolding = false;
    }

    private boolean diverge(final long position, final int distance)
    {
        final String difference = 0 == distance ? "is not in the log" :
            outputs.position(outputs.head()) == position ? "differs from that in the log" : "is in the log only";
        final String cause = setup.topicsHash() == loaded.topicsHash() && setup.topicsHash() == newest.topicsHash() ?
            "" : ", and a snapshot is from an instance with other input topics";

        divergence = new Divergence(
            inputs.bookmark().logId(), position, outputs.removedCount(), heldPosition, distance, null != term());
        interruption = setup.failure(ErrorCode.SERVICE_DIVERGED,
            "at position " + position + ": output " + outputs.removedCount() + " " + difference + cause, null);
        return false;
    }
}
