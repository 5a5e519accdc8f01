package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.shared.AccessRefusals;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Manifest;
import io.perigee.protocol.ServiceNames;

/** Reads one manifest, and then its chunks. It continues the chunks that an outage has interrupted. */
final class SnapshotReader implements SubscriptionListener, AutoCloseable
{
    private static final int CHUNK_LIMIT = 16;

    private final ServiceSetup setup;
    private final String broker;
    private Subscriber subscriber;
    private Manifest manifest;
    private long manifestTimeMs;
    private boolean decompresses;
    private Subscriber.Position nextManifest;
    private byte[] bytes;
    private int length;
    private long nextChunk;
    /** Null unless an outage has interrupted this reader, or an earlier one whose manifest is not compared yet. */
    private Part part;
    private long heardNs;
    private Outcome outcome = Outcome.READING;

    enum Outcome
    {
        READING,
        COMPLETE,
        DAMAGED,
        /** By retention. */
        REMOVED,
        /** The log may have changed since the snapshot was chosen. */
        INTERRUPTED
    }

    // The first chunks of a snapshot.
    record Part(Manifest manifest, byte[] bytes, int length, long nextChunk)
    {
    }

    /** @param part of the last reader; may be null. */
    SnapshotReader(
        final ServiceSetup setup, final String broker, final long manifestOffset, final Part part, final long nowNs)
    {
        this.part = part;
        this.setup = setup;
        this.broker = broker;
        this.heardNs = nowNs;
        subscribe(setup.names().progress(), ServiceNames.MANIFEST_QUEUE, manifestOffset);
    }

    @Override
    public void onOffsetMoved(
        final String topic, final int queueId, final long fromOffset, final long toOffset, final ErrorCode code)
    {
        end(ErrorCode.OFFSET_TOO_SMALL == code ? Outcome.REMOVED :
            ErrorCode.OFFSET_TOO_LARGE == code ? Outcome.DAMAGED : Outcome.INTERRUPTED);
    }

    @Override
    public void onMessageDamaged(
        final String topic, final int queueId, final long queueOffset, final long position, final String file)
    {
        // The manifest after this one does not matter.
        if (null == manifest || null != bytes)
        {
            end(Outcome.DAMAGED);
        }
    }

    @Override
    public void close()
    {
        subscriber.closeNow();
    }

    int poll(final long nowNs)
    {
        final int count =
            null == manifest ? subscriber.poll(this::onManifest, 1) : subscriber.poll(this::onChunk, CHUNK_LIMIT);
        if (subscriber.fault().kind().stopsClient())
        {
            throw new PerigeeException(subscriber.fault(), subscriber.faultDetail());
        }
        if (null != manifest && null == bytes)
        {
            beginChunks();
            nextManifest =
                subscriber.position(subscriber.topicId(setup.names().progress()), ServiceNames.MANIFEST_QUEUE);
            subscriber.closeNow();
            subscribe(setup.names().snapshots(), 0, nextChunk);
        }

        heardNs = count > 0 || ErrorCode.OK != fault() ? nowNs : heardNs;
        if (Outcome.READING == outcome && nowNs - heardNs > 2 * setup.context().sessionTimeoutNs())
        {
            part = null == bytes ? part : new Part(manifest, bytes, length, nextChunk);
            end(Outcome.INTERRUPTED);
        }
        return count;
    }

    /** What the next reader may continue; null for nothing. */
    Part part()
    {
        return part;
    }

    Outcome outcome()
    {
        return outcome;
    }

    /** Why access control keeps it waiting; OK if it does not. Other faults end in {@link Outcome#INTERRUPTED}. */
    ErrorCode fault()
    {
        return AccessRefusals.contains(subscriber.fault()) ? subscriber.fault() : ErrorCode.OK;
    }

    String faultDetail()
    {
        return subscriber.faultDetail();
    }

    Manifest manifest()
    {
        return manifest;
    }

    /** Store time of the manifest. */
    long manifestTimeMs()
    {
        return manifestTimeMs;
    }

    /** The place after the manifest, with the log and the term in which that was read. */
    Subscriber.Position nextManifest()
    {
        return nextManifest;
    }

    /** Whether the instance that saved the state got its inputs decompressed. */
    boolean decompresses()
    {
        return decompresses;
    }

    int chunksTopicId()
    {
        return subscriber.topicId(setup.names().snapshots());
    }

    byte[] bytes()
    {
        return bytes;
    }

    private void beginChunks()
    {
        nextChunk = manifest.firstChunk();
        if (null != part && manifest.equals(part.manifest))
        {
            bytes = part.bytes;
            length = part.length;
            nextChunk = part.nextChunk;
        }
        // First, because the heap may have room for only one snapshot.
        part = null;
        bytes = null == bytes ? allocate(manifest.length()) : bytes;
    }

    private byte[] allocate(final int byteCount)
    {
        try
        {
            return new byte[byteCount];
        }
        catch (final OutOfMemoryError ex)
        {
            throw setup.failure(
                ErrorCode.SERVICE_FAILED, "has no heap for its snapshot of " + byteCount + " bytes: raise -Xmx", ex);
        }
    }

    private void subscribe(final String topic, final int queueId, final long queueOffset)
    {
        subscriber = setup.subscribe(
            new Subscription().broker(broker).topic(topic).queue(queueId).fromOffset(queueOffset).listener(this));
    }

    private void onManifest(final RecordView message)
    {
        manifest = Manifest.decode(message.buffer(), message.bodyOffset(), message.bodyLength());
        decompresses = 0 != (Manifest.DECOMPRESSES & message.userFlag());
        manifestTimeMs = message.storeTimestampMs();
        if (null == manifest)
        {
            end(Outcome.DAMAGED);
        }
    }

    private void onChunk(final RecordView chunk)
    {
        if (manifest.id() == chunk.userFlag() && chunk.bodyLength() <= bytes.length - length)
        {
            chunk.buffer().getBytes(chunk.bodyOffset(), bytes, length, chunk.bodyLength());
            length += chunk.bodyLength();
        }
        nextChunk = chunk.queueOffset() + 1;
        if (chunk.queueOffset() == manifest.lastChunk())
        {
            final boolean isIntact = bytes.length == length && manifest.crc() == Manifest.crcOf(bytes, length);
            end(isIntact ? Outcome.COMPLETE : Outcome.DAMAGED);
        }
    }

    private void end(final Outcome first)
    {
        outcome = Outcome.READING == outcome ? first : outcome;
    }
}
