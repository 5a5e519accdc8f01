package io.perigee.transport.tls;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PathStatus;
import io.perigee.protocol.access.Identity;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Link;
import io.perigee.transport.TransportException;
import io.perigee.transport.TransportResult;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.util.concurrent.atomic.AtomicBoolean;

import static io.perigee.transport.tls.TlsLayout.HEADER_LENGTH;

/**
 * The common part of both ends of a link with TLS, which travels in another link, its carrier.
 * <p>
 * Writer, poller and a client's media driver may be three threads. The one that has the <i>turn</i> uses the engines
 * and writes to the carrier. No handler runs during a turn, and only {@link #close()} waits for one: a writer leaves
 * its frames to the thread that has it, and a poller leaves the record in the carrier.
 */
abstract class TlsLink implements Link
{
    private final Link carrier;
    private final TlsSetup setup;
    private final boolean isServer;
    private final RecordLayer records;
    private final Inbox inbox = new Inbox();
    private final AtomicBoolean isTaken = new AtomicBoolean();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    /** Null before the first handshake is done; publishes the identity and the credentials. */
    private volatile Outbox outbox;
    private volatile Handshake handshake;
    private volatile TransportException failure;
    private volatile boolean isFlushDue;
    private Identity identity;
    private Credentials credentials;
    private Object attachment;

    TlsLink(final Link carrier, final TlsSetup setup, final boolean isServer)
    {
        this.carrier = carrier;
        this.setup = setup;
        this.isServer = isServer;
        records = new RecordLayer(carrier);
        handshake = new Handshake(setup, isServer, null);
    }

    @Override
    public final long id()
    {
        return carrier.id();
    }

    @Override
    public final boolean isConnected()
    {
        return null != outbox && carrier.isConnected();
    }

    @Override
    public final boolean isClosed()
    {
        return carrier.isClosed();
    }

    @Override
    public final boolean hasUnread()
    {
        return carrier.hasUnread();
    }

    @Override
    public final Identity identity()
    {
        return null == outbox ? null : identity;
    }

    @Override
    public final String source()
    {
        return carrier.source();
    }

    @Override
    public final PathStatus sendPath()
    {
        return carrier.sendPath();
    }

    @Override
    public final PathStatus receivePath()
    {
        return carrier.receivePath();
    }

    @Override
    public final Object attachment()
    {
        return attachment;
    }

    @Override
    public final void attachment(final Object attachment)
    {
        this.attachment = attachment;
    }

    @Override
    public final int maxFrameLengthBytes()
    {
        return null == outbox ? 0 : outbox.maxFrameLength();
    }

    @Override
    public final long tryClaim(final int lengthBytes)
    {
        final Outbox frames = outbox;
        if (isClosed())
        {
            return TransportResult.CLOSED;
        }
        if (null == frames)
        {
            return TransportResult.NOT_CONNECTED;
        }
        if (lengthBytes < 1 || lengthBytes > frames.maxFrameLength())
        {
            throw new IllegalArgumentException("frame is empty or longer than maxFrameLengthBytes");
        }
        if (records.hasUnsent() || !frames.fitsRecord(lengthBytes))
        {
            flush();
        }
        return records.hasUnsent() ? TransportResult.BACK_PRESSURED : frames.tryClaim(lengthBytes);
    }

    @Override
    public final MutableDirectBuffer claimedBuffer()
    {
        return outbox.buffer();
    }

    @Override
    public final int claimedOffset()
    {
        return outbox.claimedOffset();
    }

    @Override
    public final void commit()
    {
        outbox.commit();
        if (!tryDeferFlush())
        {
            flush();
        }
    }

    @Override
    public final void abort()
    {
        // The next claim takes the same bytes.
    }

    /** Keeps the turn for ever, so that no thread uses a freed engine. */
    @Override
    public void close()
    {
        if (isClosed.compareAndSet(false, true))
        {
            while (!tryTake())
            {
                Thread.yield();
            }
            if (null != outbox && null == failure && !carrier.isClosed())
            {
                records.write(outbox);
            }
            records.close();
            if (null != handshake)
            {
                handshake.cancel();
            }
            carrier.close();
        }
    }

    /** Whether a committed frame may wait for further ones, because another call of {@link #flush()} is certain. */
    abstract boolean tryDeferFlush();

    /** The other end has sent a refusal, or a frame without TLS. Must call {@link #fail}. */
    abstract void onForeignFrame(int type, DirectBuffer buffer, int offset, int length);

    /** The first failure stays. The polling thread ends the link at its next poll. */
    final void fail(final ErrorCode code, final String reason)
    {
        if (null == failure)
        {
            failure = new TransportException(code, reason);
        }
    }

    final TransportException failure()
    {
        return failure;
    }

    /** Of this end; null before the first handshake is done. */
    final Credentials credentials()
    {
        return null == outbox ? null : credentials;
    }

    /** Encrypt and send the committed frames. Any thread. */
    final void flush()
    {
        final Outbox frames = outbox;
        if (null != frames && (frames.length() > 0 || records.hasUnsent()))
        {
            isFlushDue = true;
            flushIfDue();
        }
    }

    /** Continue a handshake, and a write that had no room. For each poll; returns how much was done. */
    final int serve()
    {
        if (records.hasUnsent())
        {
            flush();
        }
        if (null == handshake || null != failure || !tryTake())
        {
            return 0;
        }
        try
        {
            return continueHandshake();
        }
        finally
        {
            release();
        }
    }

    final FrameAction onCarrierFrame(
        final DirectBuffer buffer, final int offset, final int length, final FrameBudget handler)
    {
        if (inbox.isEmpty() && null == failure && !tryRead(buffer, offset, length))
        {
            if (null != outbox && !isClosed())
            {
                handler.onBusy();
            }
            return FrameAction.ABORT;
        }
        return inbox.deliver(this, handler);
    }

    private boolean tryRead(final DirectBuffer buffer, final int offset, final int length)
    {
        if (!tryTake())
        {
            return false;
        }
        try
        {
            final int type = TlsLayout.type(buffer, offset, length);
            if (TlsLayout.RECORD == type)
            {
                return onRecord(buffer, offset, length);
            }
            if (TlsLayout.FLIGHT_PART == type || TlsLayout.FLIGHT_END == type)
            {
                onFlightPart(buffer, offset + HEADER_LENGTH, length - HEADER_LENGTH, TlsLayout.FLIGHT_END == type);
            }
            else
            {
                onForeignFrame(type, buffer, offset, length);
            }
            return true;
        }
        finally
        {
            release();
        }
    }

    /** Returns false if the record must wait for the last step of a handshake. */
    private boolean onRecord(final DirectBuffer buffer, final int offset, final int length)
    {
        if (null != handshake && !handshake.awaitsFlight() && !records.hasKey(TlsLayout.value(buffer, offset)))
        {
            return false;
        }
        if (!records.read(buffer, offset, length, inbox))
        {
            fail(ErrorCode.FRAME_INVALID, "a TLS record was altered or lost on its way");
        }
        checkKeyAge();
        return true;
    }

    private void onFlightPart(final DirectBuffer buffer, final int offset, final int length, final boolean isLast)
    {
        if (isServer && isRenewable(setup.bytesPerKey() / 2))
        {
            handshake = new Handshake(setup, true, credentials);
        }
        if (null == handshake || !handshake.onPart(buffer, offset, length, isLast))
        {
            fail(ErrorCode.FRAME_INVALID, "the TLS handshake is too long, or out of turn");
        }
    }

    private int continueHandshake()
    {
        final int frames = handshake.send(carrier);
        if (null != handshake.failure())
        {
            failure = handshake.failure();
            sendRefusal();
        }
        else if (!handshake.isDone())
        {
            return frames;
        }
        else if (null != outbox && !identity.equals(handshake.engine().peer()))
        {
            fail(ErrorCode.FRAME_INVALID, "the other end has changed its identity");
        }
        else
        {
            onHandshakeDone();
        }
        return 1;
    }

    private void onHandshakeDone()
    {
        if (null == outbox)
        {
            identity = handshake.engine().peer();
            credentials = handshake.credentials();
            // A client fills the next record while its media driver encrypts one.
            outbox = new Outbox(TlsLayout.maxPlainLength(carrier.maxFrameLengthBytes()), isServer ? 1 : 2);
        }
        // Last: if an allocation above fails, the engine must not have two owners that free it.
        records.addKey(handshake.engine());
        handshake = null;
    }

    private void sendRefusal()
    {
        if (carrier.tryClaim(HEADER_LENGTH) >= 0)
        {
            TlsLayout.putHeader(
                carrier.claimedBuffer(), carrier.claimedOffset(), failure.code().status(), TlsLayout.REFUSAL);
            carrier.commit();
        }
    }

    private void checkKeyAge()
    {
        if (records.keyBytes() >= 3 * setup.bytesPerKey())
        {
            fail(ErrorCode.FRAME_INVALID, "the TLS key was not renewed in time");
        }
        else if (!isServer && isRenewable(setup.bytesPerKey()))
        {
            handshake = new Handshake(setup, false, credentials);
        }
    }

    private boolean isRenewable(final long minKeyBytes)
    {
        return records.keyBytes() >= minKeyBytes && null == handshake && records.isKeyConfirmed();
    }

    private void flushIfDue()
    {
        while (isFlushDue && tryTake())
        {
            try
            {
                isFlushDue = false;
                if (null == failure && !records.write(outbox) && !carrier.isClosed())
                {
                    fail(ErrorCode.BROKER_UNREACHABLE, "a TLS record could not be written");
                }
                checkKeyAge();
            }
            finally
            {
                isTaken.set(false);
            }
        }
    }

    private boolean tryTake()
    {
        return !isTaken.get() && isTaken.compareAndSet(false, true);
    }

    private void release()
    {
        isTaken.set(false);
        flushIfDue();
    }
}
