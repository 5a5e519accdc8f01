package io.perigee.transport.aeron.driver;

import io.aeron.driver.CongestionControl;
import org.agrona.BitUtil;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Divides the window of each socket among the streams that arrive there, so that they do not overflow its buffer
 * together. A stream gets its part of the recent traffic, and at least an equal part. A quiet one gets less, because a
 * window that was granted cannot be taken back. Belongs to the conductor of the media driver.
 */
final class ReceiverWindows
{
    /** The recent traffic of a stream is halved after this time. */
    static final long HALF_LIFE_NS = TimeUnit.MILLISECONDS.toNanos(250);
    /** A quiet stream gets at most this part. */
    static final int QUIET_DIVISOR = 8;
    /** Of a window over the recent traffic: the first streams of a common burst must not each get most of it. */
    private static final int MAX_GROWTH = 4;
    /** To a far sender, less than a quarter of a window is reported after this time, from this length on. */
    private static final long REPORT_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final int MIN_REPORT_LENGTH = 16 * 1024;

    private final Map<String, Socket> sockets = new HashMap<>();
    private final int socketLength;
    private volatile int shortestLength = Integer.MAX_VALUE;
    private volatile Window[] all = {};
    private volatile int reportCount;
    private boolean hasStatus;

    /** @param socketLength of the window that the streams of a socket share. */
    ReceiverWindows(final int socketLength)
    {
        this.socketLength = socketLength;
    }

    /**
     * The window of a new stream, which Aeron closes with it.
     *
     * @param imageId the correlation id of its image.
     * @param isFar   whether its sender may have to wait long for a report.
     */
    CongestionControl open(
        final long imageId,
        final String socketName,
        final int termLength,
        final int mtuLength,
        final BooleanSupplier isFar,
        final long nowNs)
    {
        final Socket socket = sockets.computeIfAbsent(socketName, (name) -> new Socket());
        final Window window = new Window(imageId, socket, termLength / 2, mtuLength, isFar, nowNs);
        window.socket.windows.add(window);
        onChange();
        return window;
    }

    /** The length that no window is below, unless its term limits it. Any thread. */
    int shortestLength()
    {
        return shortestLength;
    }

    /** Of all streams that arrive. Any thread. */
    int count()
    {
        return all.length;
    }

    /** Null if the stream has ended. Any thread. */
    Window find(final long imageId)
    {
        for (final Window window : all)
        {
            if (imageId == window.imageId)
            {
                return window;
            }
        }
        return null;
    }

    /** Changes whenever {@link #takeStatus()} returns true. Any thread. */
    int reportCount()
    {
        return reportCount;
    }

    /** Whether the conductor has scheduled a status message since the last call, or has seen a gap. */
    boolean takeStatus()
    {
        final boolean hadStatus = hasStatus;
        hasStatus = false;
        if (hadStatus)
        {
            reportCount++;
        }
        return hadStatus;
    }

    private void onChange()
    {
        sockets.values().removeIf((socket) -> socket.windows.isEmpty());
        all = sockets.values().stream().flatMap((socket) -> socket.windows.stream()).toArray(Window[]::new);
        shortestLength = Arrays.stream(all).mapToInt(Window::quietShare).min().orElse(Integer.MAX_VALUE);
    }

    private static final class Socket
    {
        private final List<Window> windows = new ArrayList<>();
        private long recentBytes;
    }

    final class Window implements CongestionControl
    {
        /** A reader that passes this position wakes the conductor. */
        private final AtomicLong duePosition = new AtomicLong();
        private final long imageId;
        private final Socket socket;
        private final int maxLength;
        private final int minLength;
        private final BooleanSupplier farSender;
        private boolean isFar;
        private long lastPosition = -1;
        private long lastReportedPosition;
        private long reportedNs;
        private long recentBytes;
        private long halvedNs;
        private int length;

        private Window(
            final long imageId,
            final Socket socket,
            final int maxLength,
            final int minLength,
            final BooleanSupplier farSender,
            final long nowNs)
        {
            this.imageId = imageId;
            this.socket = socket;
            this.maxLength = maxLength;
            this.minLength = minLength;
            this.farSender = farSender;
            this.isFar = farSender.getAsBoolean();
            this.halvedNs = nowNs;
            this.reportedNs = nowNs;
        }

        @Override
        public long onTrackRebuild(
            final long nowNs,
            final long consumedPosition,
            final long reportedPosition,
            final long highestPosition,
            final long startPosition,
            final long endPosition,
            final boolean isLoss)
        {
            if (nowNs - halvedNs >= HALF_LIFE_NS)
            {
                halvedNs = nowNs;
                isFar = farSender.getAsBoolean();
                add(-(recentBytes + 1) / 2);
            }
            add(highestPosition - (lastPosition < 0 ? consumedPosition : lastPosition));
            lastPosition = highestPosition;

            final int newLength = dueLength();
            // Aeron reports after a quarter of a window. The rest of a short one may not hold the sender's next frame,
            // and on a long way that quarter would be missing in each round trip.
            final long unreportedBytes = consumedPosition - reportedPosition;
            if (reportedPosition != lastReportedPosition)
            {
                lastReportedPosition = reportedPosition;
                reportedNs = nowNs;
            }
            final int maxUnreported = newLength - minLength;
            final int threshold = CongestionControl.threshold(newLength);
            final int step = isFar ? Math.min(threshold, Math.max(MIN_REPORT_LENGTH, newLength / 32)) : threshold;
            final boolean isForced =
                unreportedBytes > maxUnreported || isFar && unreportedBytes > step && nowNs - reportedNs >= REPORT_NS;
            final boolean isReported = isForced || newLength != length || unreportedBytes > threshold;
            // A slower reader is found by the conductor's regular cycles.
            duePosition.setRelease(
                consumedPosition + Math.min(step, maxUnreported - (isReported ? 0 : unreportedBytes)));
            hasStatus |= isReported || endPosition < highestPosition;
            length = newLength;
            return CongestionControl.packOutcome(length, isForced);
        }

        /** Whether the conductor must run because the reader has reached a position. True once for each of its runs. */
        boolean takeDue(final long readPosition)
        {
            final long position = duePosition.getAcquire();
            return readPosition > position && duePosition.compareAndSet(position, Long.MAX_VALUE);
        }

        @Override
        public int initialWindowLength()
        {
            return Math.min(maxLength, quietShare());
        }

        @Override
        public int maxWindowLength()
        {
            return Math.min(maxLength, share(1));
        }

        @Override
        public boolean shouldMeasureRtt(final long nowNs)
        {
            return false;
        }

        @Override
        public void onRttMeasurementSent(final long nowNs)
        {
        }

        @Override
        public void onRttMeasurement(final long nowNs, final long rttNs, final InetSocketAddress source)
        {
        }

        @Override
        public void close()
        {
            add(-recentBytes);
            socket.windows.remove(this);
            onChange();
        }

        private int dueLength()
        {
            final int quietLength = initialWindowLength();
            if (recentBytes < CongestionControl.threshold(quietLength))
            {
                return quietLength;
            }

            // From four fifths of the traffic on, a stream has the whole window.
            final long totalBytes = Math.max(socket.recentBytes, socketLength / MAX_GROWTH);
            final long divisor = (totalBytes + recentBytes * 3 / 4) / recentBytes;
            return Math.min(maxLength, share((int)Math.min(divisor, socket.windows.size())));
        }

        private int quietShare()
        {
            return share(Math.max(QUIET_DIVISOR, socket.windows.size()));
        }

        private void add(final long bytes)
        {
            recentBytes += bytes;
            socket.recentBytes += bytes;
        }

        /** Each change of a window costs a status message, so the divisors are powers of two. */
        private int share(final int divisor)
        {
            return Math.max(minLength, socketLength / BitUtil.findNextPositivePowerOfTwo(divisor));
        }
    }
}
