package io.perigee.transport.aeron.driver;

import io.aeron.driver.MediaDriver;
import io.perigee.settings.Setting;
import io.perigee.settings.Settings;

import java.util.function.Supplier;

import static io.perigee.settings.Setting.choice;
import static io.perigee.settings.Setting.internal;
import static io.perigee.settings.Setting.optionalPath;
import static io.perigee.settings.Setting.size;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Settings of the media driver of a transport: an embedded one (the default), or an external one in a directory.
 */
public final class MediaDriverContext extends Settings<MediaDriverContext>
{
    public static final Setting<String> DIRECTORY = optionalPath(
        "perigee.driver.directory",
        "Directory of the media driver, in shared memory; one of this process's own in /dev/shm if it is not set.");
    public static final Setting<DriverAccess> ACCESS = choice(
        "perigee.driver.access", DriverAccess.OWNER,
        "Which users of the host may share memory with the media driver, and so read and change all that passes " +
        "through it: owner, group or all. Set it with the variable PERIGEE_ACCESS, which also gives the process the " +
        "umask that it takes.");
    public static final Setting<Integer> SOCKET_BUFFER_LENGTH = size(
        "perigee.driver.socket.buffer.length", "2m", "64k", "64m",
        "Length of the socket buffers that the driver requests; the system may grant less.");

    public static final Setting<Integer> WINDOW_LENGTH = size(
        "perigee.driver.window.length", "0", "0", "64m",
        "Bytes that may be in flight to a UDP socket, from 64k to its granted buffer; 0 for half of that buffer.");
    public static final Setting<UdpSegmentation> SEGMENTATION = choice(
        "perigee.driver.segmentation", UdpSegmentation.AUTO,
        "Whether one system call sends or receives many datagrams: auto (where the system allows it) or off.");

    /** Whether an embedded driver has no thread, and runs in the calls of a client's links. */
    public static final Setting<Boolean> IS_INVOKED = internal(false);
    /** Threads of an embedded driver. */
    public static final Setting<DriverThreading> THREADING = internal(DriverThreading.SHARED);
    /** Idle strategy of driver threads: {@code spin}, {@code yield} or {@code backoff}. */
    public static final Setting<String> IDLE_STRATEGY = internal("backoff");
    /** Whether the driver is an external process. */
    public static final Setting<Boolean> IS_EXTERNAL = internal(false);
    /** Whether log buffers are sparse files; if not, their allocation blocks the driver when a link opens. */
    public static final Setting<Boolean> IS_SPARSE = internal(true);
    /** Whether log buffers are preallocated when a link opens, by a thread that carries no data. */
    public static final Setting<Boolean> IS_PRE_TOUCHED = internal(true);
    /** Time between two checks for streams and clients that have ended. */
    public static final Setting<Long> TIMER_INTERVAL = internal(MILLISECONDS.toNanos(100));
    /** Silence after which the stream of a remote peer is freed; sessions end earlier. */
    public static final Setting<Long> IMAGE_LIVENESS_TIMEOUT = internal(SECONDS.toNanos(10));
    /** Silence after which the driver times a client out: longer than any pause of a healthy process. */
    public static final Setting<Long> CLIENT_LIVENESS_TIMEOUT = internal(SECONDS.toNanos(10));
    /** Free shared memory below which an embedded driver does not start. */
    public static final Setting<Long> MIN_SHARED_MEMORY = internal(48L * 1024 * 1024);
    /** Bytes for the values of counters, of which a link has about twelve; their labels take four times as much. */
    public static final Setting<Integer> COUNTERS_LENGTH = internal(2 * 1024 * 1024);

    private Supplier<MediaDriver.Context> supplier = MediaDriver.Context::new;

    /**
     * Check all settings. A second call does nothing, so that two transports may share one context.
     *
     * @throws IllegalArgumentException if a setting is not valid.
     */
    public MediaDriverContext conclude()
    {
        if (!isConcluded())
        {
            checkSettings();
            DriverIdling.named(get(IDLE_STRATEGY));
            require(get(WINDOW_LENGTH) <= get(SOCKET_BUFFER_LENGTH), WINDOW_LENGTH, "at most " +
                SOCKET_BUFFER_LENGTH.format(get(SOCKET_BUFFER_LENGTH)) + ", as " + SOCKET_BUFFER_LENGTH + " is");
            require(!get(IS_EXTERNAL) || !get(DIRECTORY).isEmpty(), "an external media driver needs its directory");
        }

        return this;
    }

    /** Set the supplier of the driver's context, to which the settings of this one are added. */
    public MediaDriverContext mediaDriverContext(final Supplier<MediaDriver.Context> supplier)
    {
        this.supplier = supplier;
        return this;
    }

    Supplier<MediaDriver.Context> mediaDriverContext()
    {
        return supplier;
    }
}
