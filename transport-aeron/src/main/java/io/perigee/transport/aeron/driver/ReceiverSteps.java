package io.perigee.transport.aeron.driver;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.DataTransportPoller;
import io.aeron.driver.status.SystemCounterDescriptor;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * The steps of Aeron's receiver. A short one reads the sockets and visits no image. Images send their status messages
 * and NAKs in a whole step, so one is also due when the conductor has scheduled such a report.
 */
final class ReceiverSteps extends ShortSteps
{
    private final DataTransportPoller sockets;
    private final AtomicCounter bytesReceived;
    private final ReceiverWindows windows;
    private int reportCount;

    private ReceiverSteps(final Agent receiver, final MediaDriver.Context driver, final ReceiverWindows windows)
        throws ReflectiveOperationException
    {
        super(receiver, AeronMember.RECEIVER_QUEUE, driver.nanoClock(), driver.receiverCachedNanoClock());
        this.windows = windows;
        sockets = (DataTransportPoller)AeronMember.RECEIVER_SOCKETS.field().get(receiver);
        bytesReceived = driver.systemCounters().get(SystemCounterDescriptor.BYTES_RECEIVED);
    }

    /** Returns the receiver itself if Aeron lacks a member. All steps are whole ones then. */
    static Agent of(final Agent receiver, final MediaDriver.Context driver, final ReceiverWindows windows)
    {
        try
        {
            return new ReceiverSteps(receiver, driver, windows);
        }
        catch (final ReflectiveOperationException ignore)
        {
            return receiver;
        }
    }

    @Override
    public int doWork() throws Exception
    {
        final int newReportCount = windows.reportCount();
        if (newReportCount != reportCount || isWholeStepDue(windows.count(), updateClock()))
        {
            reportCount = newReportCount;
            return wholeStep();
        }

        final int length = sockets.pollTransports();
        bytesReceived.getAndAddOrdered(length);
        return length;
    }
}
