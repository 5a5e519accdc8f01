package io.perigee.transport.aeron.driver;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ReceiveChannelEndpointSupplier;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.reports.LossReportUtil;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.driver.status.SystemCounters;
import io.aeron.exceptions.ControlProtocolException;
import io.aeron.exceptions.StorageSpaceException;
import io.perigee.platform.address.HostNames;
import io.perigee.platform.host.Linux;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.TransportException;
import io.perigee.transport.aeron.path.PathTable;
import io.perigee.transport.aeron.segmentation.UdpOptions;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.status.CountersManager;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

import static io.perigee.transport.aeron.driver.MediaDriverContext.ACCESS;
import static io.perigee.transport.aeron.driver.MediaDriverContext.CLIENT_LIVENESS_TIMEOUT;
import static io.perigee.transport.aeron.driver.MediaDriverContext.DIRECTORY;
import static io.perigee.transport.aeron.driver.MediaDriverContext.IDLE_STRATEGY;
import static io.perigee.transport.aeron.driver.MediaDriverContext.IMAGE_LIVENESS_TIMEOUT;
import static io.perigee.transport.aeron.driver.MediaDriverContext.IS_SPARSE;
import static io.perigee.transport.aeron.driver.MediaDriverContext.MIN_SHARED_MEMORY;
import static io.perigee.transport.aeron.driver.MediaDriverContext.SEGMENTATION;
import static io.perigee.transport.aeron.driver.MediaDriverContext.SOCKET_BUFFER_LENGTH;
import static io.perigee.transport.aeron.driver.MediaDriverContext.THREADING;
import static io.perigee.transport.aeron.driver.MediaDriverContext.TIMER_INTERVAL;

/**
 * A media driver inside this process, and its directory.
 */
public final class EmbeddedDriver implements AutoCloseable
{
    private static final long LAST_FRAMES_NS = TimeUnit.MILLISECONDS.toNanos(30);
    /** A UDP link opens within one or two of these intervals, and its end is detected within five. */
    private static final long STATUS_MESSAGE_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** A NAK is repeated until its gap is filled, which takes a round trip. */
    private static final long NAK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int MIN_INITIAL_WINDOW_LENGTH = Limits.MAX_MTU_LENGTH;

    private final DirectoryLock lock;
    private final MediaDriver driver;
    private final DriverThreads threads;
    /** Null if the driver has dedicated threads. */
    private final SharedDriver shared;
    /** Null if a test has set its own endpoints. */
    private final PathTable paths;

    private EmbeddedDriver(
        final DirectoryLock lock,
        final MediaDriver driver,
        final DriverThreads threads,
        final SharedDriver shared,
        final PathTable paths)
    {
        this.paths = paths;
        this.shared = shared;
        this.threads = threads;
        this.lock = lock;
        this.driver = driver;
    }

    public static EmbeddedDriver launch(
        final MediaDriverContext context, final int sessionLimit, final ErrorHandler errorHandler)
    {
        return launch(context, sessionLimit, errorHandler, CheckedReceiveEndpoint::new, new DriverThreads());
    }

    public static EmbeddedDriver launch(
        final MediaDriverContext context,
        final int sessionLimit,
        final ErrorHandler errorHandler,
        final ReceiveChannelEndpointSupplier receiveEndpoints,
        final DriverThreads threads)
    {
        String name = context.get(DIRECTORY);
        if (name.isEmpty())
        {
            name = DriverDirectories.newDirectory(errorHandler);
            DriverDirectories.sweep(name);
        }

        final DirectoryLock lock = DriverDirectories.claim(name);
        final String directory = lock.directory().toString();
        MediaDriver driver = null;
        SharedDriver shared = null;
        try
        {
            checkSpace(directory, context.get(MIN_SHARED_MEMORY));
            final MediaDriver.Context settings =
                threads.remember(driverContext(context, directory, sessionLimit, errorHandler));
            // Tests may set their own endpoints, which lose packets.
            final boolean isChecked = null == settings.receiveChannelEndpointSupplier();
            final PathTable paths = isChecked ?
                addEndpoints(settings, receiveEndpoints, udpOptions(context.get(SEGMENTATION)), errorHandler) : null;
            final ReceiverWindows windows = addWindows(TailProbes.addTo(settings), paths);
            final SharedDriver.Kind kind = sharedKind(context, threads, isChecked);
            // The readers of a waiting client wake its conductor themselves, so only the sent bytes count there.
            final LongSupplier bytes = SharedDriver.Kind.WAITING_CLIENT == kind ?
                () -> sentBytes(settings.systemCounters()) : () -> datagramBytes(settings.systemCounters());
            shared = null == kind ? null : new SharedDriver(settings, kind, bytes, windows, threads.hasOtherWork());
            driver = MediaDriver.launch(settings);
            if (null != shared)
            {
                shared.start(DriverIdling.named(context.get(IDLE_STRATEGY)), threads);
            }
            DriverDirectories.open(lock.directory(), context.get(ACCESS));
            backLossReport(directory);
            return new EmbeddedDriver(lock, driver, threads, shared, paths);
        }
        catch (final IOException | RuntimeException ex)
        {
            CloseHelper.quietCloseAll(shared, driver, () -> DriverDirectories.release(lock));
            throw AeronFailures.translate("the media driver in " + directory + " did not start", ex);
        }
        catch (final LinkageError error)
        {
            CloseHelper.quietCloseAll(shared, driver, () -> DriverDirectories.release(lock));
            throw AeronVersions.unsupported(error);
        }
    }

    public String directory()
    {
        return driver.aeronDirectoryName();
    }

    /** Whether its threads run, and its directory has not been deleted. */
    public boolean isAlive()
    {
        return threads.byName().values().stream().allMatch(Thread::isAlive) && null != CncHeader.read(directory());
    }

    /** Null if the driver has dedicated threads. */
    public DriverSockets sockets()
    {
        return null == shared ? null : shared.sockets();
    }

    public DriverThreads threads()
    {
        return threads;
    }

    /** Null if the driver does not fit its datagrams to their paths. */
    public PathTable paths()
    {
        return paths;
    }

    /** Null if the driver has dedicated threads. */
    public DriverClient client()
    {
        return null == shared ? null : shared.client();
    }

    /** Null if the driver has threads. */
    private DriverInvoker invoker()
    {
        return null == shared ? null : shared.invoker();
    }

    /** For a link of a client; null if the driver has dedicated threads. */
    public Pacer newPacer(final NanoClock clock)
    {
        return null == shared ? null : shared.newPacer(clock);
    }

    /** Whether datagrams reach the endpoints that it was launched with, although no link is polled. */
    public boolean isReceivingUnasked()
    {
        return null != paths && null == invoker();
    }

    /** As {@link #awaitLastFrames()}, also without a thread. */
    public void sendLastFrames()
    {
        if (null == invoker())
        {
            awaitLastFrames();
        }
        else
        {
            invoker().invokeFor(LAST_FRAMES_NS);
        }
    }

    public CountersManager counters()
    {
        return driver.context().countersManager();
    }

    @Override
    public void close() throws IOException
    {
        try
        {
            CloseHelper.closeAll(shared, driver);
        }
        finally
        {
            DriverDirectories.release(lock);
        }
    }

    /**
     * Give the driver time to send the last frames, such as the reason why a session was closed.
     */
    public static void awaitLastFrames()
    {
        LockSupport.parkNanos(LAST_FRAMES_NS);
    }

    /** The options of segmentation that the sockets of this process can have with a setting. */
    public static UdpOptions udpOptions(final UdpSegmentation setting)
    {
        return UdpSegmentation.OFF == setting ? UdpOptions.OFF : UdpOptions.find(
            System.getProperty("os.name"), JdkMember.SOCKET_DESCRIPTOR.handle(), JdkMember.SET_SOCKET_OPTION.handle(),
            JdkMember.GET_SOCKET_OPTION.handle());
    }

    private static MediaDriver.Context driverContext(
        final MediaDriverContext context,
        final String directory,
        final int sessionLimit,
        final ErrorHandler errorHandler)
    {
        final int receiveBufferLength = grantedBufferLength(context.get(SOCKET_BUFFER_LENGTH), true);
        final int sendBufferLength = grantedBufferLength(context.get(SOCKET_BUFFER_LENGTH), false);
        final int wantedLength = context.get(MediaDriverContext.WINDOW_LENGTH);
        final int windowLength = Math.max(MIN_INITIAL_WINDOW_LENGTH,
            0 == wantedLength ? receiveBufferLength / 2 : Math.min(wantedLength, receiveBufferLength));

        final MediaDriver.Context driver = context.mediaDriverContext().get();
        final DriverIdling idling = DriverIdling.named(context.get(IDLE_STRATEGY));
        final LongSupplier datagramBytes = () -> datagramBytes(driver.systemCounters());
        AeronVersions.nameResolver(driver, HostNames.SYSTEM::lastAddress);

        return AeronVersions.withoutAsyncThread(driver)
            .aeronDirectoryName(directory)
            .dirDeleteOnStart(true)
            .dirDeleteOnShutdown(false)
            .warnIfDirectoryExists(false)
            .threadingMode(context.get(THREADING).mode())
            .conductorIdleStrategy(idling.newWaiter(datagramBytes))
            .senderIdleStrategy(idling.newWaiter(datagramBytes))
            .receiverIdleStrategy(idling.newWaiter(datagramBytes))
            .termBufferSparseFile(context.get(IS_SPARSE))
            .performStorageChecks(Linux.isInKnownMount(Path.of(directory)))
            .lowStorageWarningThreshold(0)
            .epochClock(new GraceClock(
                SystemEpochClock.INSTANCE, TimeUnit.NANOSECONDS.toMillis(context.get(CLIENT_LIVENESS_TIMEOUT))))
            .timerIntervalNs(context.get(TIMER_INTERVAL))
            .statusMessageTimeoutNs(STATUS_MESSAGE_TIMEOUT_NS)
            .nakUnicastRetryDelayRatio(Math.max(1, NAK_INTERVAL_NS / Math.max(1, driver.nakUnicastDelayNs())))
            .imageLivenessTimeoutNs(context.get(IMAGE_LIVENESS_TIMEOUT))
            .clientLivenessTimeoutNs(context.get(CLIENT_LIVENESS_TIMEOUT))
            .publicationUnblockTimeoutNs(context.get(CLIENT_LIVENESS_TIMEOUT) * 3 / 2)
            .socketRcvbufLength(receiveBufferLength)
            .socketSndbufLength(sendBufferLength)
            .initialWindowLength(windowLength)
            .rejoinStream(false)
            .streamSessionLimit(sessionLimit)
            .counterValuesBufferLength(AeronVersions.countersLength(context.get(MediaDriverContext.COUNTERS_LENGTH)))
            .useConcurrentCountersManager(true)
            .errorHandler((throwable) -> onError(throwable, errorHandler));
    }

    private static PathTable addEndpoints(
        final MediaDriver.Context driver,
        final ReceiveChannelEndpointSupplier receiveEndpoints,
        final UdpOptions options,
        final ErrorHandler errorHandler)
    {
        final PathTable paths = new PathTable(errorHandler);
        driver.sendChannelEndpointSupplier(
            (channel, status, context) -> new CheckedSendEndpoint(channel, status, context, paths, options));
        driver.receiveChannelEndpointSupplier((channel, dispatcher, status, context) ->
        {
            final ReceiveChannelEndpoint endpoint = receiveEndpoints.newInstance(channel, dispatcher, status, context);
            return endpoint instanceof CheckedReceiveEndpoint checked ? checked.use(paths, options) : endpoint;
        });
        SharedStreamFlow.addTo(driver, options);
        return paths;
    }

    private static ReceiverWindows addWindows(final MediaDriver.Context driver, final PathTable paths)
    {
        final ReceiverWindows windows = new ReceiverWindows(driver.initialWindowLength());
        driver.congestControlSupplier(
            (id, channel, streamId, sessionId, termLength, mtuLength, control, source, clock, context, counters) ->
            {
                // The sender of a shared stream waits for no report.
                final boolean isShared = SharedStreamFlow.isShared(channel);
                return windows.open(id, channel.canonicalForm(), termLength, mtuLength,
                    () -> !isShared && (null == paths || !paths.isNear(source)), clock.nanoTime());
            });
        return windows;
    }

    /** Returns null if Aeron runs its agents itself. */
    private static SharedDriver.Kind sharedKind(
        final MediaDriverContext context, final DriverThreads threads, final boolean isChecked)
    {
        if (context.get(MediaDriverContext.IS_INVOKED))
        {
            return SharedDriver.Kind.INVOKED_CLIENT;
        }
        // A conductor that waits for room in a short queue would stop the thread that empties that queue.
        if (DriverThreading.SHARED != context.get(THREADING) || !AeronVersions.canEnlargeCommandQueues())
        {
            return null;
        }
        if (null != threads.hasOtherWork())
        {
            return SharedDriver.Kind.BROKER;
        }

        final boolean maySleep = isChecked && IDLE_STRATEGY.defaultText().equals(context.get(IDLE_STRATEGY));
        return maySleep ? SharedDriver.Kind.WAITING_CLIENT : SharedDriver.Kind.POLLING_CLIENT;
    }

    /**
     * Ignores errors of clients that were suspended until they timed out, and then close resources that the driver has
     * removed: operators cannot act on them, and Aeron's error log has them. If memory is short, each rejected stream
     * causes an error with different numbers; they are translated to one text, which is logged once.
     */
    public static void onError(final Throwable throwable, final ErrorHandler errorHandler)
    {
        final boolean isOfTimedOutClient = throwable instanceof ControlProtocolException ex &&
            (io.aeron.ErrorCode.UNKNOWN_PUBLICATION == ex.errorCode() ||
            io.aeron.ErrorCode.UNKNOWN_SUBSCRIPTION == ex.errorCode());
        if (throwable instanceof StorageSpaceException)
        {
            errorHandler.onError(new TransportException(
                ErrorCode.SHARED_MEMORY_TOO_SMALL, "the media driver has no room for another stream"));
        }
        else if (!isOfTimedOutClient && !AeronFailures.isClientGone(throwable))
        {
            errorHandler.onError(throwable);
        }
    }

    private static long datagramBytes(final SystemCounters counters)
    {
        return sentBytes(counters) + counters.get(SystemCounterDescriptor.BYTES_RECEIVED).getWeak();
    }

    private static long sentBytes(final SystemCounters counters)
    {
        return counters.get(SystemCounterDescriptor.BYTES_SENT).getWeak();
    }

    private static void checkSpace(final String directory, final long minBytes)
    {
        final long usableBytes = DriverDirectories.usableBytes(directory);
        if (usableBytes < minBytes)
        {
            throw new TransportException(
                ErrorCode.SHARED_MEMORY_TOO_SMALL,
                "the media driver needs " + minBytes / 1024 + " KiB in " + directory + ", which has " +
                usableBytes / 1024 + " KiB free");
        }
    }

    /**
     * Preallocates the loss report. Aeron preallocates its other files, but would first write to this one at the first
     * loss, on the thread that serves all links.
     */
    private static void backLossReport(final String directory) throws IOException
    {
        final Path file = LossReportUtil.file(directory).toPath();
        Files.write(file, new byte[(int)Files.size(file)], StandardOpenOption.WRITE);
    }

    /**
     * Length of a socket buffer that the system grants. Aeron prints a warning for every socket that gets less than a
     * setting says.
     */
    public static int grantedBufferLength(final int wantedLength, final boolean isReceive)
    {
        try (DatagramChannel channel = DatagramChannel.open())
        {
            if (isReceive)
            {
                channel.setOption(StandardSocketOptions.SO_RCVBUF, wantedLength);
                return Math.min(wantedLength, channel.getOption(StandardSocketOptions.SO_RCVBUF));
            }

            channel.setOption(StandardSocketOptions.SO_SNDBUF, wantedLength);
            return Math.min(wantedLength, channel.getOption(StandardSocketOptions.SO_SNDBUF));
        }
        catch (final IOException ignore)
        {
            return 0; // Aeron then uses the default of the system.
        }
    }
}
