package io.perigee.transport.aeron.driver;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.media.ControlTransportPoller;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.perigee.transport.aeron.segmentation.Bundle;
import org.agrona.LangUtil;
import org.agrona.UnsafeApi;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;

/**
 * The steps of Aeron's sender. A step reads one word of each publication, the length of its next frame. A publication
 * with such a frame then offers its socket datagram after datagram, until it has no more, must wait, or has filled a
 * {@link Bundle}. Aeron counts each datagram as in its own step, so it can resend every one that has left.
 */
final class SenderSteps extends ShortSteps
{
    /** The sockets are read in a step that sends nothing, and after so many bytes. */
    private static final int READ_AFTER_LENGTH = 8 * 1024;

    private final Agent sender;
    private final ControlTransportPoller sockets;
    private final AtomicCounter bytesSent;
    private final Field publicationsField = AeronMember.NETWORK_PUBLICATIONS.field();
    private final Field termsField = AeronMember.TERM_BUFFERS.field();
    private final MethodHandle send = MethodHandles.lookup().unreflect(AeronMember.SEND.method());
    private final MethodHandle positionOf = MethodHandles.lookup().unreflect(AeronMember.SENDER_POSITION.method());
    /** Aeron's own array, which it replaces in a whole step. It unmaps a log only after it has removed it there. */
    private NetworkPublication[] publications = {};
    /** By the same index: the address of the length of the next frame; 0 if the publication must be visited. */
    private long[] nextFrames = {};
    private int firstIndex;
    private int lengthSinceRead;

    private SenderSteps(final Agent sender, final MediaDriver.Context driver) throws ReflectiveOperationException
    {
        super(sender, AeronMember.SENDER_QUEUE, driver.nanoClock(), driver.senderCachedNanoClock());
        this.sender = sender;
        sockets = (ControlTransportPoller)AeronMember.SENDER_SOCKETS.field().get(sender);
        bytesSent = driver.systemCounters().get(SystemCounterDescriptor.BYTES_SENT);
    }

    /** Returns the sender itself if Aeron lacks a member. All steps are whole ones then. */
    static Agent of(final Agent sender, final MediaDriver.Context driver)
    {
        try
        {
            return new SenderSteps(sender, driver);
        }
        catch (final ReflectiveOperationException ignore)
        {
            return sender;
        }
    }

    @Override
    public int doWork() throws Exception
    {
        long nowNs = updateClock();
        int sentLength = 0;
        final long[] addresses = nextFrames;
        firstIndex = firstIndex + 1 < addresses.length ? firstIndex + 1 : 0;
        for (int i = 0, index = firstIndex; i < addresses.length; i++)
        {
            if (0 == addresses[index] || 0 != UnsafeApi.getIntVolatile(null, addresses[index]))
            {
                final int length = visit(index, nowNs);
                sentLength += length;
                // The system calls take so long that the next probe would overstate its round trip.
                nowNs = length > 0 ? updateClock() : nowNs;
            }
            index = ++index < addresses.length ? index : 0;
        }

        lengthSinceRead += sentLength;
        if (sentLength > 0 && lengthSinceRead < READ_AFTER_LENGTH)
        {
            return sentLength;
        }
        lengthSinceRead = 0;
        return sentLength + (isWholeStepDue(addresses.length, nowNs) ? stepAll() : read());
    }

    /** Status messages and answers share a step, because each step visits the streams that wait for them. */
    private int read()
    {
        int readLength = 0;
        for (int i = 0, length = 1; i < DriverSockets.MAX_STEPS && length > 0; i++)
        {
            length = sockets.pollTransports();
            readLength += length;
        }
        return readLength;
    }

    /** A call that sends nothing lets the stream flush its bundle, and starts the timer of its {@link TailProbes}. */
    private int visit(final int index, final long nowNs)
    {
        final NetworkPublication publication = publications[index];
        int sentLength = 0;
        try
        {
            for (int i = 0, length = 1; i < Bundle.MAX_COUNT && length > 0; i++)
            {
                length = (int)send.invokeExact(publication, nowNs);
                sentLength += length;
            }
            nextFrames[index] =
                frameAddress((UnsafeBuffer[])termsField.get(publication), (long)positionOf.invokeExact(publication));
        }
        catch (final Throwable failure)
        {
            LangUtil.rethrowUnchecked(failure);
        }
        bytesSent.getAndAddOrdered(sentLength);
        return sentLength;
    }

    private int stepAll() throws Exception
    {
        try
        {
            return wholeStep();
        }
        finally
        {
            final NetworkPublication[] current = (NetworkPublication[])publicationsField.get(sender);
            if (current != publications)
            {
                publications = current;
                nextFrames = new long[current.length];
            }
        }
    }

    /** A publication at position 0 may still be connecting, and must then answer its receiver at once. */
    private static long frameAddress(final UnsafeBuffer[] terms, final long position)
    {
        final int termLength = terms[0].capacity();
        final int index = LogBufferDescriptor.indexByPosition(position, Integer.numberOfTrailingZeros(termLength));
        return 0 == position ? 0 : terms[index].addressOffset() + (position & termLength - 1);
    }
}
