package io.perigee.transport.aeron;

import io.aeron.ExclusivePublication;
import io.aeron.logbuffer.BufferClaim;
import io.perigee.transport.SharedStreamSink;
import org.agrona.MutableDirectBuffer;

/**
 * The publication of a broker's shared stream. It is back-pressured only while the broker's own socket is full.
 */
final class AeronSharedStreamSink implements SharedStreamSink
{
    private final BufferClaim claim = new BufferClaim();
    private final ExclusivePublication publication;
    private final String channel;

    AeronSharedStreamSink(final ExclusivePublication publication, final SharedStreamChannel channel)
    {
        this.publication = publication;
        this.channel = channel.text();
    }

    @Override
    public String channel()
    {
        return channel;
    }

    @Override
    public int maxFrameLengthBytes()
    {
        return publication.maxPayloadLength();
    }

    @Override
    public long tryClaim(final int lengthBytes)
    {
        return publication.tryClaim(lengthBytes, claim);
    }

    @Override
    public MutableDirectBuffer claimedBuffer()
    {
        return claim.buffer();
    }

    @Override
    public int claimedOffset()
    {
        return claim.offset();
    }

    @Override
    public void commit()
    {
        claim.commit();
    }

    @Override
    public void abort()
    {
        claim.abort();
    }
}
