package io.perigee.transport.aeron.driver;

import io.aeron.Aeron;
import io.aeron.AeronVersion;
import io.aeron.driver.Configuration;
import io.aeron.driver.DefaultNameResolver;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.MediaDriverVersion;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.TransportException;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;

import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An application may bring its own Aeron. This checks its version, and holds the calls that differ between versions.
 */
public final class AeronVersions
{
    private static final int MAJOR = 1;
    private static final int OLDEST_MINOR = 48;
    private static final Pattern VERSION = Pattern.compile("(\\d{1,9})\\.(\\d{1,9}).*");
    private static final String NONE = "(none)";
    /** The library is present, but a tool that shrinks jars has removed its version. */
    private static final String UNKNOWN = "(unknown)";

    private AeronVersions()
    {
    }

    /**
     * Check the Aeron on the class path.
     *
     * @throws TransportException with {@link ErrorCode#LIBRARY_UNSUPPORTED}.
     */
    public static void check()
    {
        check(clientVersion(), driverVersion());
    }

    /** The exception for a class or method of Aeron or Agrona that is missing although the versions have passed. */
    public static TransportException unsupported(final LinkageError error)
    {
        return new TransportException(ErrorCode.LIBRARY_UNSUPPORTED, found(clientVersion(), driverVersion()) +
            ", which do not fit this client or their Agrona: " + error, error);
    }

    static void check(final String client, final String driver)
    {
        if (UNKNOWN.equals(client) && !NONE.equals(driver) || UNKNOWN.equals(driver) && !NONE.equals(client))
        {
            return;
        }

        final Matcher parts = VERSION.matcher(client);
        if (!client.equals(driver) || !parts.matches() || MAJOR != Integer.parseInt(parts.group(1)) ||
            Integer.parseInt(parts.group(2)) < OLDEST_MINOR)
        {
            throw new TransportException(ErrorCode.LIBRARY_UNSUPPORTED, found(client, driver) +
                ", but Perigee needs both in the same version, and is tested with 1.49.3");
        }
    }

    /**
     * Let the conductor resolve addresses, without a further thread, which would keep the application's JVM alive. From
     * 1.52 on the threading mode decides that.
     */
    static MediaDriver.Context withoutAsyncThread(final MediaDriver.Context driver)
    {
        trySet(driver, AeronMember.ASYNC_EXECUTOR_THREADS, 0);
        trySet(driver, AeronMember.ASYNC_EXECUTOR_ENABLED, false);
        return driver;
    }

    /** The setter takes another interface in newer versions. The default resolver implements the right one. */
    static void nameResolver(final MediaDriver.Context driver, final Function<String, InetAddress> addresses)
    {
        trySet(driver, AeronMember.NAME_RESOLVER, new DefaultNameResolver()
        {
            @Override
            public InetAddress resolve(final String name, final String parameter, final boolean isRepeated)
            {
                return addresses.apply(name);
            }
        });
    }

    /** From 1.52 on, the dedicated mode has a fourth agent, which maps files. Earlier versions ignore this. */
    static void resourceThreadFactory(final MediaDriver.Context driver, final ThreadFactory factory)
    {
        trySet(driver, AeronMember.RESOURCE_THREAD_FACTORY, factory);
    }

    /** Whether {@link #commandQueueCapacity} reaches the queues of the sender and the receiver. */
    static boolean canEnlargeCommandQueues()
    {
        return !AeronMember.SENDER_COMMANDS.isMissing() && !AeronMember.RECEIVER_COMMANDS.isMissing();
    }

    /** Set how many commands of the conductor can wait for each other agent. */
    static void commandQueueCapacity(final MediaDriver.Context driver, final int capacity)
    {
        for (final AeronMember setter :
            List.of(AeronMember.SENDER_COMMANDS, AeronMember.RECEIVER_COMMANDS, AeronMember.RESOURCE_COMMANDS))
        {
            trySet(driver, setter, new OneToOneConcurrentArrayQueue<>(capacity));
        }
    }

    /** Length of the counters' values: 1.48 accepts no less than its default, which takes 40 MiB with the labels. */
    static int countersLength(final int wantedLength)
    {
        return driverVersion().startsWith("1.48.") ? Configuration.COUNTERS_VALUES_BUFFER_LENGTH_DEFAULT : wantedLength;
    }

    private static void trySet(final MediaDriver.Context driver, final AeronMember setter, final Object value)
    {
        try
        {
            setter.method().invoke(driver, value);
        }
        catch (final ReflectiveOperationException ignore)
        {
            // This version of Aeron has no such setting.
        }
    }

    private static String found(final String client, final String driver)
    {
        return "the class path has aeron-client " + client + " and aeron-driver " + driver;
    }

    private static String clientVersion()
    {
        return versionOf(() -> AeronVersion.class, () -> Aeron.class);
    }

    private static String driverVersion()
    {
        return versionOf(() -> MediaDriverVersion.class, () -> MediaDriver.class);
    }

    /**
     * By reflection, because the compiler would copy the constant of the version that it sees. Class literals keep the
     * classes in a minimized jar.
     */
    static String versionOf(final Supplier<Class<?>> version, final Supplier<Class<?>> library)
    {
        String found = NONE;
        try
        {
            library.get();
            found = UNKNOWN;
            return (String)version.get().getField("VERSION").get(null);
        }
        catch (final ReflectiveOperationException | LinkageError ignore)
        {
            return found;
        }
    }
}
