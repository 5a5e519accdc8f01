package io.perigee.transport.aeron;

import io.aeron.Aeron;
import io.aeron.AvailableImageHandler;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.UnavailableImageHandler;
import io.aeron.exceptions.ClientTimeoutException;
import io.aeron.exceptions.ConductorServiceTimeoutException;
import io.aeron.exceptions.DriverTimeoutException;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.TransportException;
import io.perigee.transport.aeron.driver.DriverDirectories;
import io.perigee.transport.aeron.driver.EmbeddedDriver;
import io.perigee.transport.aeron.driver.StepLimitClock;
import io.perigee.transport.aeron.path.PathTable;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;
import org.agrona.concurrent.SystemNanoClock;

import java.io.File;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * An Aeron client of one media driver that never blocks in a duty cycle.
 * <p>
 * Aeron's client has a lock, which its conductor thread holds while it maps and pre-touches buffers. So the {@code
 * try...} methods use that lock only if it is free, and fetch a result only after the conductor thread has received it:
 * otherwise Aeron would map the buffers on the caller's thread.
 * <p>
 * Between the duty cycles of Aeron's conductor, that thread preallocates the log buffers of links, and continues the
 * handshakes of links that are polled rarely.
 */
final class AeronConnection implements AutoCloseable
{
    static final long NOT_NOW = Aeron.NULL_VALUE;

    /** Time between the end of a stream and the unmapping of its buffers, for handlers that still read a frame. */
    private static final long RESOURCE_LINGER_NS = TimeUnit.SECONDS.toNanos(10);
    /** The same after Aeron has closed the whole client. */
    private static final long LOST_LINGER_NS = TimeUnit.SECONDS.toNanos(3);

    /** Links that can open at the same time; further ones retry in their next duty cycle. */
    private static final int MAX_ALLOCATIONS = 1024;

    /** Two checks fit into the second after which Aeron unmaps the buffers of a link that was closed. */
    private static final long CHECK_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /**
     * Longer than any step of the wall clock, with which Aeron measures it. An embedded driver is suspended together
     * with this client, and ends with it. {@link DriverHeartbeat} watches that of another process.
     */
    private static final long NO_DRIVER_TIMEOUT_MS = TimeUnit.DAYS.toMillis(200 * 365);

    private final ReentrantLock clientLock = new ReentrantLock();
    private final String directory;
    private final long driverStartMs;
    private final Object cncFileKey;
    private final Aeron aeron;
    private final DriverHeartbeat heartbeat;
    private final ConductorRunner runner;
    private final boolean isPreTouched;
    private final ManyToOneConcurrentArrayQueue<LogBufferPreallocator> allocations =
        new ManyToOneConcurrentArrayQueue<>(MAX_ALLOCATIONS);
    private final Queue<AeronClientLink> connecting = new ConcurrentLinkedQueue<>();
    private final BufferUsers users = new BufferUsers();
    private volatile PathTable paths;
    private volatile boolean isClosing;
    private volatile boolean isKeptMapped;
    private volatile boolean isLost;
    private volatile String reason = "the media driver has stopped";

    AeronConnection(
        final String directory,
        final boolean isDriverOurs,
        final boolean isPreTouched,
        final ErrorHandler errorHandler,
        final Runnable lostHandler)
    {
        this(directory, isDriverOurs, isPreTouched, errorHandler, lostHandler, ConductorRunner.onThread());
    }

    AeronConnection(
        final String directory,
        final boolean isDriverOurs,
        final boolean isPreTouched,
        final ErrorHandler errorHandler,
        final Runnable lostHandler,
        final ConductorRunner runner)
    {
        if (!isDriverOurs && !DriverDirectories.isLive(directory))
        {
            // Aeron would wait ten seconds for a driver.
            throw new TransportException(ErrorCode.DRIVER_LOST, DriverDirectories.isPresent(directory) ?
                "the media driver in " + directory + " is suspended" : "no media driver is alive in " + directory);
        }

        this.directory = directory;
        this.isPreTouched = isPreTouched;
        driverStartMs = DriverDirectories.startTimestampMs(directory);
        cncFileKey = DriverDirectories.cncFileKey(directory);
        final Aeron.Context context =
            new Aeron.Context().useConductorAgentInvoker(true).driverTimeoutMs(NO_DRIVER_TIMEOUT_MS);
        if (isDriverOurs)
        {
            context.nanoClock(new StepLimitClock(SystemNanoClock.INSTANCE));
        }

        aeron = DriverHeartbeat.connect(context
            .aeronDirectoryName(directory)
            .clientLock(clientLock)
            .clientName("perigee")
            .preTouchMappedMemory(false)
            .resourceLingerDurationNs(RESOURCE_LINGER_NS)
            .closeLingerDurationNs(LOST_LINGER_NS)
            .subscriberErrorHandler(errorHandler)
            .errorHandler((throwable) -> onError(throwable, errorHandler, lostHandler))
            .closeHandler(() -> onLost(lostHandler)));
        heartbeat = DriverHeartbeat.of(aeron);
        this.runner = runner;
        runner.start(
            new Conductor(isDriverOurs ?
                () -> checkDirectory(errorHandler, lostHandler) : () -> checkHeartbeat(errorHandler, lostHandler)),
            () -> !connecting.isEmpty(),
            (throwable) -> onError(throwable, errorHandler, lostHandler));
    }

    String directory()
    {
        return directory;
    }

    /** Null unless the media driver is an embedded one that fits its datagrams to their paths. */
    PathTable paths()
    {
        return paths;
    }

    AeronConnection paths(final EmbeddedDriver driver)
    {
        paths = null == driver ? null : driver.paths();
        return this;
    }

    Aeron aeron()
    {
        return aeron;
    }

    /** Whether another driver uses the directory now: then the old one has ended, even if Aeron has not noticed yet. */
    boolean isOutdated()
    {
        return driverStartMs != DriverDirectories.startTimestampMs(directory);
    }

    /** End all links. Aeron closes itself when the driver times out. */
    void giveUp(final String reason)
    {
        this.reason = reason;
        isLost = true;
    }

    boolean isLost()
    {
        return isLost;
    }

    String reason()
    {
        return reason;
    }

    /** Also true without the directory, which ends with its driver: then there is another reason to fail. */
    boolean hasRoomFor(final long lengthBytes)
    {
        return DriverDirectories.usableBytes(directory) >= lengthBytes || !new File(directory).exists();
    }

    Subscription listen(
        final String channel,
        final int streamId,
        final AvailableImageHandler availableHandler,
        final UnavailableImageHandler unavailableHandler)
    {
        return aeron.addSubscription(channel, streamId, availableHandler, unavailableHandler);
    }

    long tryAddPublication(final String channel, final int streamId)
    {
        if (!clientLock.tryLock())
        {
            return NOT_NOW;
        }

        try
        {
            return aeron.asyncAddExclusivePublication(channel, streamId);
        }
        finally
        {
            clientLock.unlock();
        }
    }

    /**
     * Request the preallocation of a log buffer, unless it is disabled.
     *
     * @return false if the caller must retry.
     */
    boolean tryAllocate(final LogBufferPreallocator allocation)
    {
        if (!isPreTouched)
        {
            allocation.leaveOut();
            return true;
        }

        if (!allocations.offer(allocation))
        {
            return false;
        }

        runner.wake();
        return true;
    }

    /**
     * @param isOverdue whether the conductor was busy for so long that the caller does its work.
     */
    ExclusivePublication tryGetPublication(final long registrationId, final boolean isOverdue)
    {
        if (!clientLock.tryLock())
        {
            return null;
        }

        try
        {
            return mayAsk(isOverdue) ? aeron.getExclusivePublication(registrationId) : null;
        }
        finally
        {
            clientLock.unlock();
        }
    }

    /** Asking while a command is active does the conductor's work. An interrupt would close the file that it maps. */
    private boolean mayAsk(final boolean isOverdue)
    {
        return !aeron.hasActiveCommands() || isOverdue && !Thread.currentThread().isInterrupted();
    }

    long tryAddSubscription(final String channel, final int streamId)
    {
        if (!clientLock.tryLock())
        {
            return NOT_NOW;
        }

        try
        {
            return aeron.asyncAddSubscription(channel, streamId);
        }
        finally
        {
            clientLock.unlock();
        }
    }

    Subscription tryGetSubscription(final long registrationId, final boolean isOverdue)
    {
        if (!clientLock.tryLock())
        {
            return null;
        }

        try
        {
            return mayAsk(isOverdue) ? aeron.getSubscription(registrationId) : null;
        }
        finally
        {
            clientLock.unlock();
        }
    }

    /**
     * Whether a publication is open, and Aeron is not closing all resources of the client, which it does in any order
     * but under the lock.
     */
    boolean isSurelyOpen(final ExclusivePublication publication)
    {
        if (!clientLock.tryLock())
        {
            return false;
        }

        try
        {
            return !publication.isClosed();
        }
        finally
        {
            clientLock.unlock();
        }
    }

    boolean tryRemovePublication(final long registrationId)
    {
        if (!clientLock.tryLock())
        {
            return false;
        }

        try
        {
            aeron.asyncRemovePublication(registrationId);
            return true;
        }
        finally
        {
            clientLock.unlock();
        }
    }

    /** Waits briefly for the lock if the conductor has it. */
    void remove(final long publicationId, final long subscriptionId)
    {
        // Aeron closes all streams of a lost client, and holds the lock while they linger.
        if (isLost)
        {
            return;
        }

        if (NOT_NOW != publicationId)
        {
            aeron.asyncRemovePublication(publicationId);
        }

        if (NOT_NOW != subscriptionId)
        {
            aeron.asyncRemoveSubscription(subscriptionId);
        }
    }

    void register(final AeronSharedStreamSource source)
    {
        users.add(source);
    }

    void register(final AeronClientLink link)
    {
        users.add(link);
        connecting.add(link);
        runner.wake();
    }

    /**
     * Call before the links are closed. If a thread may still use a buffer, {@link #close()} unmaps nothing: the
     * garbage collector does that later, and the driver times this client out.
     */
    void prepareClose()
    {
        isKeptMapped = users.isAnyInBuffer() || users.isAnyOwnedByOtherThread();
    }

    @Override
    public void close()
    {
        isClosing = true;
        runner.close();
        if (!isKeptMapped)
        {
            // No reader is left. Aeron reads this setting when it closes.
            aeron.context().closeLingerDurationNs(0);
            aeron.close();
        }
    }

    /** Aeron calls its close handler only after the linger time, so a fatal error counts as a close. */
    private void onError(final Throwable throwable, final ErrorHandler errorHandler, final Runnable lostHandler)
    {
        if (throwable instanceof AgentTerminationException)
        {
            return; // The conductor ends with this exception; it has reported the cause before.
        }

        errorHandler.onError(throwable);
        if (throwable instanceof ConductorServiceTimeoutException || throwable instanceof ClientTimeoutException)
        {
            reason = "this process was suspended for so long that the media driver timed it out";
            onLost(lostHandler);
        }
        else if (throwable instanceof DriverTimeoutException)
        {
            reason = "the media driver has stopped";
            onLost(lostHandler);
        }
        else if (throwable instanceof Error)
        {
            reason = "this process has failed: " + throwable; // The conductor has ended, too.
            onLost(lostHandler);
        }
    }

    /** New clients find a driver by its directory, but Aeron continues with the files that it has mapped. */
    private void checkDirectory(final ErrorHandler errorHandler, final Runnable lostHandler)
    {
        if (!isClosing && !isLost && !cncFileKey.equals(DriverDirectories.cncFileKey(directory)))
        {
            reason = "the directory of the media driver was deleted: " + directory;
            errorHandler.onError(new TransportException(ErrorCode.DRIVER_LOST, reason));
            onLost(lostHandler);
        }
    }

    private void checkHeartbeat(final ErrorHandler errorHandler, final Runnable lostHandler)
    {
        if (!isClosing && !aeron.isClosed() && heartbeat.hasEnded(CHECK_NS))
        {
            if (!isLost)
            {
                errorHandler.onError(new TransportException(ErrorCode.DRIVER_LOST, reason + ": " + directory));
                onLost(lostHandler);
            }
            if (!users.isAnyInBuffer())
            {
                aeron.close();
            }
        }
    }

    private synchronized void onLost(final Runnable lostHandler)
    {
        if (!isClosing && !isLost)
        {
            isLost = true;
            lostHandler.run();
        }
    }

    /** Steps Aeron's conductor, and preallocates one log buffer after the other in between. */
    private final class Conductor implements Agent
    {
        private final ByteBuffer zeros = ByteBuffer.allocateDirect(LogBufferPreallocator.CHUNK_LENGTH);
        private final Runnable driverCheck;
        private long lastCheckNs = System.nanoTime();
        private LogBufferPreallocator allocation;

        Conductor(final Runnable driverCheck)
        {
            this.driverCheck = driverCheck;
        }

        @Override
        public int doWork()
        {
            final long nowNs = System.nanoTime();
            if (nowNs - lastCheckNs > CHECK_NS)
            {
                lastCheckNs = nowNs;
                driverCheck.run();
                if (users.hasBlockedHandler())
                {
                    giveUp("a handler was blocked beyond the end of its stream");
                }
            }

            if (isLost && users.isAnyInBuffer())
            {
                return 0; // Aeron unmaps buffers only in its duty cycle.
            }

            final AgentInvoker invoker = aeron.conductorAgentInvoker();
            final int workCount = invoker.invoke();
            if (invoker.isClosed())
            {
                throw new AgentTerminationException();
            }

            if (!connecting.isEmpty())
            {
                connecting.removeIf(AeronClientLink::prepareBetweenPolls);
            }

            if (null == allocation)
            {
                allocation = allocations.poll();
            }

            if (null == allocation)
            {
                return workCount;
            }

            allocation = allocation.step(zeros) ? null : allocation;
            return workCount + 1;
        }

        @Override
        public void onClose()
        {
            if (null != allocation)
            {
                allocation.cancel();
                allocation.step(zeros);
            }
        }

        @Override
        public String roleName()
        {
            return "aeron-client";
        }
    }
}
