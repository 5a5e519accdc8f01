package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.Bookmark;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Subscriber;
import io.perigee.client.internal.shared.FencedQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Manifest;
import io.perigee.protocol.ServiceNames;
import org.agrona.concurrent.UnsafeBuffer;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * Publishes a saved state one chunk at a time, so that outputs do not queue behind it. The manifest follows once all
 * outputs before the snapshot are stored. A new term or a newer snapshot abandons it. After other failures the same
 * bytes are sent again, because another slow {@code save} would lose the session in the same way.
 */
final class SnapshotPublisher
{
    private static final long RETRY_NS = MILLISECONDS.toNanos(500);

    private final OutgoingMessage message = new OutgoingMessage();
    private final ServiceSetup setup;
    private final ServicePublisher publisher;
    /** Null for the first snapshot of a service. */
    private final Replica replica;
    private final Bookmark bookmark;
    private final Manifest.Inputs inputs;
    private final ConfirmedTerm term;
    private final SavedState bytes;
    private final long position;
    private final int crc;
    private int id;
    private int session;
    private long retryNs;
    private boolean isRepeated;
    private int sentLength;
    private long firstChunk;
    private long lastChunk;
    private boolean isEnded;

    private SnapshotPublisher(
        final ServiceSetup setup,
        final ServicePublisher publisher,
        final Replica replica,
        final Bookmark bookmark,
        final Manifest.Inputs inputs,
        final ConfirmedTerm term,
        final SavedState bytes)
    {
        this.setup = setup;
        this.publisher = publisher;
        this.replica = replica;
        this.bookmark = bookmark;
        this.inputs = inputs;
        this.term = term;
        this.bytes = bytes;
        crc = bytes.crc();
        position = null == replica ? 0 : replica.state().position();
        retryNs = setup.context().nanoClock().nanoTime();
        beginChunks();
    }

    /**
     * The initial state. Only one instance succeeds, and so decides the first input for all.
     *
     * @param values null unless they are the first inputs. They become the tail of the snapshot.
     */
    static SnapshotPublisher first(
        final ServiceSetup setup,
        final ServicePublisher publisher,
        final Subscriber inputs,
        final SavedState state,
        final FirstValues values)
    {
        final SavedState bytes = null == values ? state : state.copy();
        try
        {
            if (null != values)
            {
                values.appendTo(bytes);
            }
        }
        catch (final IllegalStateException ex)
        {
            throw setup.failure(ErrorCode.SERVICE_FAILED, "cannot save its last values: " + ex.getMessage(), ex);
        }

        return new SnapshotPublisher(setup, publisher, null, inputs.bookmark(),
            new Manifest.Inputs(bytes.length() - state.length(), false, setup.manifestInputs(inputs).topics()),
            ConfirmedTerm.of(inputs), bytes);
    }

    static SnapshotPublisher of(final ServiceSetup setup, final ServicePublisher publisher, final Replica replica)
    {
        return new SnapshotPublisher(setup, publisher, replica, replica.mark(), replica.manifestInputs(),
            replica.term(), replica.state().save());
    }

    /** Whether it is stored or abandoned. */
    boolean isEnded()
    {
        return isEnded;
    }

    /** Whether it has lost a session, and has had to start again. */
    boolean isRepeated()
    {
        return isRepeated;
    }

    /** Whether it needs only polls to advance: it waits neither for outputs, nor after a refusal. */
    boolean isSending(final long nowNs)
    {
        return nowNs - retryNs >= 0 && (sentLength < bytes.length() || isConfirmed());
    }

    int poll(final long nowNs)
    {
        isEnded |= null != replica && replica.newestSnapshot().bookmark().position() >= bookmark.position();
        if (isEnded || !publisher.isReady() || publisher.isAwaiting() || nowNs - retryNs < 0)
        {
            return 0;
        }
        if (session != publisher.session())
        {
            // The chunks may have gone to a former leader.
            isRepeated = true;
            beginChunks();
        }
        if (sentLength < bytes.length())
        {
            return sendChunk();
        }
        return isConfirmed() ? sendManifest() : 0;
    }

    private boolean isConfirmed()
    {
        return null == replica || replica.confirmedPosition() >= position;
    }

    /** Readers pass the chunks of an earlier attempt, which have another id. */
    private void beginChunks()
    {
        id = setup.context().random().nextInt();
        session = publisher.session();
        sentLength = 0;
        firstChunk = -1;
    }

    private int sendChunk()
    {
        final UnsafeBuffer page = bytes.from(sentLength);
        final int length = Math.min(page.capacity(), publisher.maxLength());
        message.topic(publisher.snapshots).userFlag(id).body(page, 0, length);
        if (!publisher.send(message))
        {
            return 0;
        }
        sentLength += length;
        publisher.await(this::onChunkAnswer);
        return 1;
    }

    private int sendManifest()
    {
        final Manifest.Mark mark =
            new Manifest.Mark(bookmark.logId(), bookmark.term(), bookmark.position(), bookmark.lastTopicId());
        final UnsafeBuffer body = new Manifest(mark, null == replica ? 0 : replica.markedProgressEnd(),
            firstChunk, lastChunk, id, bytes.length(), crc, setup.topicsHash(), inputs).encode();
        // A start takes the last manifest, so this one must not follow a newer one that is still unread.
        final FencedQueue manifests =
            publisher.fenced(ServiceNames.MANIFEST_QUEUE, term, null == replica ? 0 : replica.manifestEnd());
        final boolean decompresses = null == replica ? setup.inputs().decompressesOr(true) : replica.decompresses;
        message.clear().userFlag(decompresses ? Manifest.DECOMPRESSES : 0).body(body, 0, body.capacity());
        if (!publisher.send(manifests.seal(publisher.newStep(), message)))
        {
            return 0;
        }
        publisher.await(this::onManifestAnswer);
        return 1;
    }

    private void onChunkAnswer(final ErrorCode status, final long queueOffset)
    {
        if (ErrorCode.OK == status)
        {
            firstChunk = firstChunk < 0 ? queueOffset : firstChunk;
            lastChunk = queueOffset;
        }
        else
        {
            beginChunks();
            pauseAfter(status);
        }
    }

    private void onManifestAnswer(final ErrorCode status, final long queueOffset)
    {
        switch (status)
        {
            case OK, TERM_CHANGED, LOG_CHANGED -> isEnded = true;
            case CONDITION_FAILED ->
            {
                isEnded |= null == replica;
                pauseAfter(status);
            }
            default -> pauseAfter(status);
        }
    }

    /** The connection has its own pause after the loss of a session. */
    private void pauseAfter(final ErrorCode status)
    {
        retryNs = setup.context().nanoClock().nanoTime() + (ErrorCode.OUTCOME_UNKNOWN == status ? 0 : RETRY_NS);
    }
}
