package io.perigee.journal.replica;

import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordVerifier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;

/**
 * Turns bytes of another replica's log, in slices of any length, into verified records. Safe for arbitrary bytes.
 * Allocates only while its buffer grows. One owner.
 */
public final class RecordStream
{
    private static final int INITIAL_LENGTH = 64 * 1024;

    private final RecordVerifier verifier = new RecordVerifier();
    private final int segmentLength;
    private ByteBuffer view = ByteBuffer.allocateDirect(INITIAL_LENGTH);
    private UnsafeBuffer buffer = new UnsafeBuffer(view);
    private RecordDefect defect = RecordDefect.NONE;
    /** Of the first byte of the buffer. */
    private long basePosition;
    private long receivedPosition;
    private long position;
    private int length;
    private int lastCrc;
    private boolean isChainKnown;
    private boolean isVerified;
    private boolean isDamaged;

    public RecordStream(final int segmentLength)
    {
        this.segmentLength = segmentLength;
    }

    /**
     * Forget all bytes.
     *
     * @param endPosition     of the record before the first one.
     * @param isNewChainKnown whether its CRC is known.
     */
    public void begin(final long endPosition, final boolean isNewChainKnown, final int newLastCrc)
    {
        moveTo(endPosition);
        receivedPosition = position;
        isChainKnown = isNewChainKnown;
        lastCrc = newLastCrc;
        defect = RecordDefect.NONE;
    }

    /** Add the bytes at the {@link #receivedPosition()}. */
    public void add(final DirectBuffer source, final int sourceOffset, final int sourceLength)
    {
        basePosition = position >= receivedPosition ? receivedPosition : basePosition;
        if (receivedPosition - basePosition + sourceLength > buffer.capacity())
        {
            makeRoom(sourceLength);
        }
        buffer.putBytes((int)(receivedPosition - basePosition), source, sourceOffset, sourceLength);
        receivedPosition += sourceLength;
    }

    /** Whether the next record is complete and valid. It has no durable mark. */
    public boolean hasNext()
    {
        if (isVerified || RecordDefect.NONE != defect || receivedPosition - position < RecordLayout.HEADER_LENGTH)
        {
            return isVerified;
        }

        final int offset = offset();
        final int available = segmentLength - (int)(position & segmentLength - 1);
        defect = RecordVerifier.verifyHeader(buffer, offset, available);
        length = RecordDefect.NONE == defect ? RecordLayout.length(buffer, offset) : 0;
        if (RecordDefect.NONE == defect && endPosition() <= receivedPosition)
        {
            defect = isChainKnown && lastCrc != RecordLayout.prevCrc(buffer, offset) ?
                RecordDefect.CHAIN : verifier.verify(buffer, view, offset, available, position);
            isVerified = RecordDefect.NONE == defect;
            buffer.putLong(offset + RecordLayout.DURABLE_MARK_OFFSET, 0);
        }
        return isVerified;
    }

    /**
     * Take the next few bytes in the place of a record, after a {@link #defect()} or a header with a wrong length. A
     * valid record may follow them.
     *
     * @param limitPosition end of a later record.
     */
    public void acceptDamage(final long limitPosition)
    {
        final long remaining = Math.min(limitPosition, (position | segmentLength - 1) + 1) - position;
        length = remaining > RecordLayout.HEADER_LENGTH ? RecordLayout.ALIGNMENT : (int)remaining;
        defect = RecordDefect.NONE;
        isVerified = true;
        isDamaged = true;
    }

    /** Whether the next record consists of such bytes. */
    public boolean isDamaged()
    {
        return isDamaged;
    }

    /** Move past the record. */
    public void advance()
    {
        lastCrc = RecordLayout.crc(buffer, offset());
        isChainKnown = !isDamaged;
        moveTo(endPosition());
    }

    /** Why the next bytes are not the next record; {@link RecordDefect#NONE} as long as they may be. */
    public RecordDefect defect()
    {
        return defect;
    }

    public UnsafeBuffer buffer()
    {
        return buffer;
    }

    /** Start of the next record in the buffer. */
    public int offset()
    {
        return (int)(position - basePosition);
    }

    /** Length of the next record; 0 while its header is missing. */
    public int length()
    {
        return length;
    }

    /** Start of the next record in the log. */
    public long position()
    {
        return position;
    }

    public long endPosition()
    {
        return position + length;
    }

    /** End of the bytes that were added. */
    public long receivedPosition()
    {
        return receivedPosition;
    }

    private void moveTo(final long endPosition)
    {
        position = RecordLayout.nextPosition(endPosition, segmentLength);
        length = 0;
        isVerified = false;
        isDamaged = false;
    }

    private void makeRoom(final int addedLength)
    {
        final int keptLength = (int)Math.max(0, receivedPosition - position);
        final UnsafeBuffer before = buffer;
        // With free space to spare, so that bytes are not moved for each slice.
        final long wantedLength = (keptLength + (long)addedLength) * 5 / 4;
        if (wantedLength > buffer.capacity())
        {
            view = ByteBuffer.allocateDirect((int)(wantedLength * 3 / 2));
            buffer = new UnsafeBuffer(view);
        }
        buffer.putBytes(0, before, (int)(receivedPosition - keptLength - basePosition), keptLength);
        basePosition = receivedPosition - keptLength;
    }
}
