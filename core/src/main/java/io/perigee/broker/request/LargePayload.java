package io.perigee.broker.request;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/**
 * A buffer in which a message that comes in parts is assembled. Its memory is taken at first use and kept. Passes from
 * ingress to the sequencer with the ring event, and back through {@link LargePayloadPool}.
 */
public final class LargePayload
{
    /** The longest pause between two parts while other large messages wait for a buffer. */
    public static final long MAX_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(200);
    /** The longest time from the first part on while others wait: 4 MiB at 17 Mbit/s. */
    public static final long MAX_SHARED_TIME_NS = TimeUnit.SECONDS.toNanos(2);

    private final int capacity;
    private final BrokerEvent firstFrame = new BrokerEvent();
    private UnsafeBuffer buffer;
    private long startNs;
    private long lastPartNs;
    private int receivedLength;

    LargePayload(final int capacity)
    {
        this.capacity = capacity;
    }

    public UnsafeBuffer buffer()
    {
        if (null == buffer)
        {
            buffer = new UnsafeBuffer(ByteBuffer.allocateDirect(capacity));
        }
        return buffer;
    }

    /** Start another message with the fields of its first frame. */
    public void begin(final BrokerEvent event, final long nowNs)
    {
        firstFrame.copyMessage(event);
        startNs = nowNs;
        receivedLength = 0;
    }

    public BrokerEvent firstFrame()
    {
        return firstFrame;
    }

    public long ageNs(final long nowNs)
    {
        return nowNs - startNs;
    }

    public long pauseNs(final long nowNs)
    {
        return nowNs - lastPartNs;
    }

    /** Whether a part follows the one before it and does not exceed the message. */
    public boolean accepts(final int payloadOffset, final int length)
    {
        return payloadOffset == receivedLength && length > 0 && length <= firstFrame.payloadLength - receivedLength;
    }

    public void append(final DirectBuffer part, final int offset, final int length, final long nowNs)
    {
        lastPartNs = nowNs;
        buffer().putBytes(receivedLength, part, offset, length);
        receivedLength += length;
    }

    public boolean isComplete()
    {
        return receivedLength == firstFrame.payloadLength;
    }
}
