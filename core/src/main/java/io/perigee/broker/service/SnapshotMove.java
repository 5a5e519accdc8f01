package io.perigee.broker.service;

import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.Manifest;
import io.perigee.protocol.ProgressLayout;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Copies one snapshot to the end of the log, in bounded steps:
 * <ol>
 * <li>Copy its chunks.</li>
 * <li>Add the last progress message to the tail, if one follows the snapshot.</li>
 * <li>If an operator has asked for a skip, find the last damage in the log.</li>
 * <li>Add the inputs that this message covers or that precede that damage, and ticks.</li>
 * <li>Append a manifest. Its bookmark is before the next input, or else before the first new chunk.</li>
 * </ol>
 * Without a skip, a record that cannot be read makes it wait, so that nothing is lost which a repair could bring back.
 */
final class SnapshotMove
{
    private static final int CHUNK_LENGTH = 64 * 1024;
    private static final int STEP_COUNT = 64;
    private static final String UNREADABLE_QUEUE = "because a consume queue cannot be read";

    private enum Stage
    {
        CHUNKS, PROGRESS, DAMAGE, INPUTS, MANIFEST, APPENDING
    }

    final KeptSnapshot snapshot;

    private final ExpandableArrayBuffer unsent = new ExpandableArrayBuffer();
    private final CRC32C crc = new CRC32C();
    private final Manifest old;
    private final CommitLog log;
    private final TopicTable topics;
    private final QueueReader reader;
    private final SnapshotAppender appender;
    private final SnapshotAppender.Copies copies;
    private final int chunkLength;
    private final boolean copiesInputs;
    private final String stranger;
    private final long logStart;
    /** The move begins again when retention passes this position. */
    private final long neededPosition;
    private Stage stage = Stage.CHUNKS;
    private int unsentOffset;
    private int unsentEnd;
    private long length;
    private long stateEnd;
    private boolean isIntact;
    private long nextChunk;
    private long progressEnd;
    private long progressOffset;
    private long appliedPosition = -1;
    private long lastGapPosition = -1;
    /** The last progress message, until it is repeated at a gap. */
    private byte[] progress;
    private DamageSearch damage;
    private InputMerge inputs;
    private Manifest.Mark bookmark;
    private boolean areWaiting = true;
    /** Whether the last read has failed for good, and an operator has accepted that. */
    private boolean isGivenUp;
    private String obstacle;

    /** @param stranger a user who may read the snapshot and not the inputs, which must wait then; null for none. */
    SnapshotMove(
        final KeptSnapshot snapshot,
        final boolean copiesInputs,
        final String stranger,
        final CommitLog log,
        final TopicTable topics,
        final QueueReader reader,
        final SnapshotAppender appender)
    {
        this.snapshot = snapshot;
        this.copiesInputs = copiesInputs;
        this.stranger = stranger;
        this.log = log;
        this.topics = topics;
        this.reader = reader;
        this.appender = appender;
        old = snapshot.manifest();
        copies = appender.begin(snapshot, 31 * old.id() + Long.hashCode(log.appendPosition()));
        chunkLength = Math.min(CHUNK_LENGTH, appender.maxBodyLength());
        logStart = log.minPosition();
        neededPosition = Math.min(snapshot.position(), copiesInputs ? old.bookmark().nextPosition() : Long.MAX_VALUE);
        nextChunk = old.firstChunk();
        bookmark = old.bookmark();
        progressEnd = copiesInputs ?
            Math.max(old.progressEnd(), snapshot.steps().consumeQueue().maxOffset()) : old.progressEnd();
        progressOffset = progressEnd - 1;
    }

    static String damageAt(final long position)
    {
        return "because the record at position " + position + " is damaged";
    }

    /** Whether its manifest or a newer one is in the queue, or the move must begin again. */
    boolean isEnded()
    {
        return appender.isOver(copies) || log.minPosition() > Math.max(logStart, neededPosition) ||
            snapshot.manifests().consumeQueue().maxOffset() != snapshot.manifestEnd() ||
            null == topics.byId(snapshot.progress().id()) || null == topics.byId(snapshot.chunks().topicId());
    }

    void cancel()
    {
        copies.isCancelled = true;
    }

    /** Why the last step has done nothing. */
    String obstacle()
    {
        return obstacle;
    }

    int step()
    {
        obstacle = "because the disk is full or a replica is missing";
        int count = 0;
        while (count < STEP_COUNT && advance())
        {
            count++;
        }

        return count;
    }

    private boolean advance()
    {
        if (unsentEnd - unsentOffset >= chunkLength)
        {
            return sendChunk();
        }

        return switch (stage)
        {
            case CHUNKS -> nextChunk <= old.lastChunk() ? copyChunk() : endChunks();
            case PROGRESS -> copyProgress();
            case DAMAGE -> searchDamage();
            case INPUTS -> inputs.isLocated() ? copyInput(inputs.first()) : locateInput();
            case MANIFEST -> unsentEnd > unsentOffset ? sendChunk() : sendManifest();
            case APPENDING -> false;
        };
    }

    private boolean copyChunk()
    {
        if (!read(snapshot.chunks().consumeQueue(), nextChunk))
        {
            return false;
        }

        final RecordView chunk = reader.message.view();
        if (old.id() == chunk.userFlag() && length + chunk.bodyLength() <= old.length())
        {
            final byte[] body = new byte[chunk.bodyLength()];
            chunk.buffer().getBytes(chunk.bodyOffset(), body);
            add(body);
        }
        nextChunk++;

        return true;
    }

    /** The search for inputs ends at the first new chunk, so all messages before that must be in their queues. */
    private boolean endChunks()
    {
        if (0 == length)
        {
            add(new byte[1]);
        }
        if (unsentEnd > unsentOffset)
        {
            return sendChunk();
        }
        if (!copies.areAppended() || snapshot.chunks().consumeQueue().maxOffset() <= copies.firstChunk)
        {
            return false;
        }

        isIntact = length == old.length() && (int)crc.getValue() == old.crc();
        stateEnd = isIntact ? old.stateLength() : length;
        stage = copiesInputs && isIntact ? Stage.PROGRESS : Stage.MANIFEST;

        return true;
    }

    private boolean copyProgress()
    {
        final ConsumeQueue steps = snapshot.steps().consumeQueue();
        if (progressOffset >= Math.max(old.progressEnd(), steps.minOffset()))
        {
            if (!read(steps, progressOffset))
            {
                progressOffset -= isGivenUp ? 1 : 0;
                return isGivenUp;
            }
            progressOffset--;
            final RecordView step = reader.message.view();
            if (!ProgressLayout.isProgress(step.userFlag()) || !ProgressLayout.isValidLength(step.bodyLength()))
            {
                return true;
            }
            appliedPosition = ProgressLayout.lastPosition(step.buffer(), step.bodyOffset(), step.bodyLength());
            progress = message();
            add(progress);
        }
        if (!snapshot.hasInputs())
        {
            markGap();
        }
        inputs = new InputMerge(old, copies.firstPosition, topics, reader);
        damage = !snapshot.mustSkip() ?
            null : new DamageSearch(log, reader.reader, old.bookmark().position(), copies.firstPosition);
        stage = null == damage ? Stage.INPUTS : Stage.DAMAGE;

        return true;
    }

    private boolean searchDamage()
    {
        if (damage.isDone())
        {
            lastGapPosition = damage.lastPosition;
            stage = Stage.INPUTS;
            return true;
        }

        final boolean isRead = damage.advance();
        obstacle = isRead ? obstacle : damageAt(damage.position);

        return isRead;
    }

    /** Without an input that the service had applied, it cannot compute the stored outputs again. */
    private void markGap()
    {
        if (null != progress)
        {
            add(progress);
            progress = null;
        }
    }

    private boolean locateInput()
    {
        final boolean isRead = inputs.locate();
        obstacle = isRead ? obstacle : UNREADABLE_QUEUE;

        return isRead;
    }

    /** A tick that no instance has applied only advances the time, and must not count as a missed input. */
    private boolean copyInput(final InputMerge.Input input)
    {
        if (null == input)
        {
            areWaiting = false;
            return continueAt(copies.firstPosition, copies.term);
        }
        if (!read(input.queue, input.offset))
        {
            return isGivenUp && skipInput(input);
        }
        final boolean isTick = snapshot.ticksId() == input.topicId;
        if (!isTick && input.position > Math.max(appliedPosition, lastGapPosition))
        {
            return continueAt(input.position, reader.message.term());
        }
        if (!isTick && null != stranger)
        {
            obstacle = "because user " + stranger + " may read " + snapshot.names().snapshots() +
                " and not all inputs of the service: correct the policy";
            return false;
        }
        if (length + reader.message.length() > Manifest.MAX_LENGTH)
        {
            obstacle = "because its snapshot and the later inputs are longer than 2 GiB";
            return false;
        }

        add(message());
        inputs.passFirst();

        return true;
    }

    private boolean skipInput(final InputMerge.Input input)
    {
        if (input.position <= appliedPosition)
        {
            markGap();
        }
        inputs.passFirst();

        return true;
    }

    /** A bookmark one byte before a message has the term of that message. */
    private boolean continueAt(final long position, final long term)
    {
        bookmark = new Manifest.Mark(log.logId(), term, position - 1, bookmark.lastTopicId());
        stage = Stage.MANIFEST;

        return true;
    }

    /** Chunks that do not fit their manifest get one that does not fit either. */
    private boolean sendManifest()
    {
        if (!copies.areAppended())
        {
            return false;
        }

        final UnsafeBuffer body = new Manifest(bookmark, progressEnd, copies.firstChunk, copies.lastChunk, copies.id,
            (int)length, (int)crc.getValue() + (isIntact ? 0 : 1), old.topicsHash(),
            new Manifest.Inputs((int)(length - stateEnd), areWaiting, old.inputs().topics())).encode();
        stage = Stage.APPENDING;
        copies.manifestFlag = snapshot.flag() & ~Manifest.PASSES_NO_GAP | (null == inputs ? Manifest.PASSES_NO_GAP : 0);

        return copies.offer(body.byteArray(), true);
    }

    private boolean read(final ConsumeQueue queue, final long offset)
    {
        if (reader.read(queue, offset))
        {
            return true;
        }

        final boolean isLocated = reader.locate(queue, offset);
        obstacle = isLocated ? damageAt(reader.entry.recordPosition()) : UNREADABLE_QUEUE;
        isGivenUp = isLocated && !log.repairs().request(reader.entry.recordPosition()) && snapshot.mustSkip();

        // The damaged copy may have been that of the tail window, which has moved on since.
        return isGivenUp && reader.read(queue, offset);
    }

    private byte[] message()
    {
        final byte[] record = new byte[reader.message.length()];
        reader.message.copyTo(new UnsafeBuffer(record));

        return record;
    }

    private void add(final byte[] bytes)
    {
        if (unsentOffset > 0)
        {
            System.arraycopy(unsent.byteArray(), unsentOffset, unsent.byteArray(), 0, unsentEnd - unsentOffset);
            unsentEnd -= unsentOffset;
            unsentOffset = 0;
        }
        unsent.putBytes(unsentEnd, bytes);
        unsentEnd += bytes.length;
        length += bytes.length;
        crc.update(bytes);
    }

    private boolean sendChunk()
    {
        final int end = Math.min(unsentEnd, unsentOffset + chunkLength);
        final boolean isSent =
            copies.hasRoom() && copies.offer(Arrays.copyOfRange(unsent.byteArray(), unsentOffset, end), false);
        unsentOffset = isSent ? end : unsentOffset;

        return isSent;
    }
}
