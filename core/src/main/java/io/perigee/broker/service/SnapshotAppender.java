package io.perigee.broker.service;

import io.perigee.broker.append.RecordFields;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.request.Feature;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.journal.record.RecordLayout;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;

import java.util.concurrent.TimeUnit;

/** Appends the messages of a {@link SnapshotMove}, and decides when moves are due. Part of the sequencer. */
public final class SnapshotAppender implements Feature.Timed
{
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int MAX_WAITING = 16;

    /** Of all snapshots that are kept. Written by housekeeping. */
    volatile long lengthBytes;

    private final RecordFields fields = new RecordFields();
    private final RecordWriter writer;
    /** Of the last move; null before the first. */
    private volatile Copies current;
    /** 0 unless the broker leads. */
    private volatile long movePosition;
    private volatile boolean isLeading;
    private volatile int endedTerms;
    private long nextNs;
    private long retryNs;

    private record Copy(byte[] body, boolean isManifest)
    {
    }

    /** The messages of one move on their way from housekeeping to the sequencer. They belong to one term. */
    static final class Copies
    {
        /** The flag of the chunks. */
        final int id;
        volatile boolean isCancelled;
        /** Set before the manifest is offered. */
        int manifestFlag;
        /** This and the next three are valid while {@link #areAppended()}. */
        long firstChunk = -1;
        long lastChunk;
        long firstPosition;
        long term;

        private final OneToOneConcurrentArrayQueue<Copy> waiting = new OneToOneConcurrentArrayQueue<>(MAX_WAITING);
        private final KeptSnapshot snapshot;
        private final int endedTerms;

        private Copies(final KeptSnapshot snapshot, final int id, final int endedTerms)
        {
            this.snapshot = snapshot;
            this.id = id;
            this.endedTerms = endedTerms;
        }

        boolean hasRoom()
        {
            return waiting.remainingCapacity() > 0;
        }

        boolean offer(final byte[] body, final boolean isManifest)
        {
            return waiting.offer(new Copy(body, isManifest));
        }

        boolean areAppended()
        {
            return waiting.isEmpty();
        }
    }

    public SnapshotAppender(final RecordWriter writer)
    {
        this.writer = writer;
    }

    @Override
    public boolean beginTerm(final long nowNs)
    {
        nextNs = nowNs;
        retryNs = nowNs;
        isLeading = true;

        return true;
    }

    @Override
    public void endTerm()
    {
        movePosition = 0;
        isLeading = false;
        endedTerms++;
    }

    @Override
    public boolean isDue(final long nowNs)
    {
        final Copies copies = current;

        return nowNs - nextNs >= 0 ||
            null != copies && !copies.waiting.isEmpty() && !isOver(copies) && nowNs - retryNs >= 0;
    }

    @Override
    public int perform(final long nowNs)
    {
        if (nowNs - nextNs >= 0)
        {
            nextNs = nowNs + INTERVAL_NS;
            movePosition = writer.waiting().movePosition(lengthBytes);
        }

        final Copies copies = current;
        final Copy copy = null == copies || isOver(copies) ? null : copies.waiting.peek();
        if (null == copy)
        {
            return 0;
        }
        if (!append(copies, copy))
        {
            retryNs = nowNs + RETRY_NS;
            return 0;
        }
        copies.waiting.remove();

        return 1;
    }

    /** The position before which snapshots are to be moved. Any thread. */
    long movePosition()
    {
        return movePosition;
    }

    /** Any thread. */
    boolean isLeading()
    {
        return isLeading;
    }

    int maxBodyLength()
    {
        return writer.maxPayloadLength();
    }

    /** Called by housekeeping. */
    Copies begin(final KeptSnapshot snapshot, final int id)
    {
        final Copies copies = new Copies(snapshot, id, endedTerms);
        copies.isCancelled = !isLeading;
        current = copies;

        return copies;
    }

    /** Whether a move is cancelled, or has begun in an earlier term. Any thread. */
    boolean isOver(final Copies copies)
    {
        return copies.isCancelled || copies.endedTerms != endedTerms;
    }

    private boolean append(final Copies copies, final Copy copy)
    {
        final KeptSnapshot snapshot = copies.snapshot;
        final TopicQueue queue = copy.isManifest ? snapshot.manifests() : snapshot.chunks();
        // A start takes the last manifest, so this one must not follow a newer one.
        if (snapshot.manifests().nextAppendOffset != snapshot.manifestEnd() || !writer.hasWindow() ||
            !writer.hasRoomForWaiting(RecordLayout.maxRecordLength(copy.body.length)))
        {
            return false;
        }

        fields.inQueue(queue.topicId(), queue.queueId(), queue.nextAppendOffset);
        fields.userFlag = copy.isManifest ? copies.manifestFlag : copies.id;
        fields.bornTimestampUs = writer.storeTimestampUs();
        final int body = writer.claim(fields, 0, 0, copy.body.length);
        if (body < 0)
        {
            return false;
        }

        if (copies.firstChunk < 0)
        {
            copies.firstChunk = queue.nextAppendOffset;
            copies.firstPosition = writer.appender().position();
            copies.term = writer.term();
        }
        copies.lastChunk = queue.nextAppendOffset++;
        writer.appender().buffer().putBytes(body, copy.body);
        writer.publishMetadata();

        return true;
    }
}
