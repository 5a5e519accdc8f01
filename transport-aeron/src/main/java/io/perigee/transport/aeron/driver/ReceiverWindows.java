package io.perigee.transport.aeron.driver;

import io.aeron.driver.CongestionControl;
import org.agrona.BitUtil;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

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
    /** On longer round trips, less than a quarter of a window is reported after this time, from this length on. */
    private static final long REPORT_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final int MIN_REPORT_LENGTH = 16 * 1024;

    private final Map<String, Socket> sockets = new HashMap<>();
    private final int socketLength;
    private volatile int shortestLength = Integer.MAX_VALUE;
    private volatile int count;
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
     * @param rttNs the round trip to its sender; zero while that is unknown.
     */
    CongestionControl open(
        final String socketName, final int termLength, final int mtuLength, final LongSupplier rttNs, final long nowNs)
    {
        final Window window = new Window(
            sockets.computeIfAbsent(socketName, (name) -> new Socket()), termLength / 2, mtuLength, rttNs, nowNs);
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
        return count;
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
        count = sockets.values().stream().mapToInt((socket) -> socket.windows.size()).sum();
        shortestLength = sockets.values().stream().flatMap((socket) -> socket.windows.stream())
            .mapToInt(Window::quietShare).min().orElse(Integer.MAX_VALUE);
    }

    private static final class Socket
    {
        private final List<Window> windows = new ArrayList<>();
        private long recentBytes;
    }

    private final class Window implements CongestionControl
    {
        private final Socket socket;
        private final int maxLength;
        private final int minLength;
        private final LongSupplier rttNs;
        private long lastPosition = -1;
        private long lastReportedPosition;
        private long reportedNs;
        private long recentBytes;
        private long halvedNs;
        private int length;

        Window(
            final Socket socket, final int maxLength, final int minLength, final LongSupplier rttNs, final long nowNs)
        {
            this.socket = socket;
            this.maxLength = maxLength;
            this.minLength = minLength;
            this.rttNs = rttNs;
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
            final boolean isForced = unreportedBytes > 0 && newLength - unreportedBytes < minLength ||
                unreportedBytes > Math.max(MIN_REPORT_LENGTH, newLength / 32) && nowNs - reportedNs >= REPORT_NS &&
                !isNear();
            hasStatus |= isForced || newLength != length || endPosition < highestPosition ||
                consumedPosition > reportedPosition + CongestionControl.threshold(newLength);
            length = newLength;
            return CongestionControl.packOutcome(length, isForced);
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

        private boolean isNear()
        {
            final long knownNs = rttNs.getAsLong();
            return 0 != knownNs && knownNs < REPORT_NS;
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
