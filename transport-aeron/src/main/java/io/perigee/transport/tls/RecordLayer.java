package io.perigee.transport.tls;

import io.perigee.transport.Link;
import io.perigee.transport.TransportResult;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static io.perigee.transport.tls.TlsLayout.HEADER_LENGTH;

/**
 * Moves records between the engines of a link and its carrier. Each handshake gives an engine with the next key number:
 * this end writes with it at once, and reads with it from the first record that has that number. Belongs to the thread
 * that has the link's turn.
 */
final class RecordLayer implements AutoCloseable
{
    private final Link carrier;
    private final UnsafeBuffer header = new UnsafeBuffer(new byte[HEADER_LENGTH]);
    /** A record has used a sequence number, so it must be sent even if the carrier has no room now. */
    private final UnsafeBuffer unsent = new UnsafeBuffer(new byte[0]);
    private volatile int unsentLength;
    private TlsEngine writer;
    private TlsEngine reader;
    private int writeKey;
    private int readKey;
    private long keyBytes;

    RecordLayer(final Link carrier)
    {
        this.carrier = carrier;
    }

    /** The former key must be in use in both directions. */
    void addKey(final TlsEngine engine)
    {
        writer = engine;
        writeKey++;
        keyBytes = 0;
    }

    boolean hasKey(final int number)
    {
        return 0 != number && (number == readKey || number == writeKey);
    }

    /** Whether the other end has started to use the newest key. */
    boolean isKeyConfirmed()
    {
        return reader == writer;
    }

    /** Bytes of both directions since the last handshake. */
    long keyBytes()
    {
        return keyBytes;
    }

    /** Any thread. */
    boolean hasUnsent()
    {
        return 0 != unsentLength;
    }

    /** Encrypt and send the waiting frames, as far as there is room. Returns false if that can never succeed. */
    boolean write(final Outbox outbox)
    {
        long result = hasUnsent() ? offer(unsent, unsentLength) : 0;
        if (result >= 0 && hasUnsent())
        {
            unsentLength = 0;
        }
        // Frames that are added during this call wait for the next one, and so share a record.
        for (int waiting = outbox.length(); result >= 0 && waiting > 0;)
        {
            try (Scratch scratch = Scratch.borrow())
            {
                final int plainLength = outbox.takeRecord(scratch.plain());
                final int length = writer.encrypt(scratch, plainLength);
                if (TlsEngine.FAILED == length || length > plainLength + TlsLayout.RECORD_OVERHEAD)
                {
                    return false;
                }
                waiting -= plainLength;
                keyBytes += length;
                TlsLayout.putHeader(header, 0, writeKey, TlsLayout.RECORD);
                result = offer(scratch.cipher(), length);
                if (result < 0)
                {
                    keep(scratch.cipher(), length);
                }
            }
        }
        return TransportResult.isRetryable(result);
    }

    /** Decrypt a frame of the carrier. Returns false if it is not the next record of the other end. */
    boolean read(final DirectBuffer buffer, final int offset, final int frameLength, final Inbox inbox)
    {
        final int key = TlsLayout.value(buffer, offset);
        final int length = frameLength - HEADER_LENGTH;
        if (!hasKey(key) || length > Scratch.LENGTH)
        {
            return false;
        }
        if (key != readKey)
        {
            confirmKey();
        }

        try (Scratch scratch = Scratch.borrow())
        {
            scratch.cipher().putBytes(0, buffer, offset + HEADER_LENGTH, length);
            keyBytes += length;
            final int plainLength = reader.decrypt(scratch, length);
            return TlsEngine.FAILED != plainLength && inbox.tryFill(scratch.plain(), plainLength);
        }
    }

    /** Call it once. */
    @Override
    public void close()
    {
        confirmKey();
        if (null != writer)
        {
            writer.close();
        }
    }

    private void confirmKey()
    {
        if (null != reader && reader != writer)
        {
            reader.close();
        }
        reader = writer;
        readKey = writeKey;
    }

    private long offer(final UnsafeBuffer record, final int length)
    {
        long result;
        do
        {
            result = carrier.offer(header, 0, HEADER_LENGTH, record, 0, length);
        }
        while (TransportResult.ADMIN_ACTION == result);
        return result;
    }

    private void keep(final UnsafeBuffer record, final int length)
    {
        if (unsent.capacity() < length)
        {
            unsent.wrap(new byte[BitUtil.findNextPositivePowerOfTwo(length)]);
        }
        unsent.putBytes(0, record, 0, length);
        unsentLength = length;
    }
}
