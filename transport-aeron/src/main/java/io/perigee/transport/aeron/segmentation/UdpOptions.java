package io.perigee.transport.aeron.segmentation;

import java.io.FileDescriptor;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodType;
import java.nio.channels.DatagramChannel;

/**
 * Sets the two socket options of segmentation, for which the JDK has no public way.
 */
public final class UdpOptions
{
    /** The reason why a process does without segmentation. */
    public enum Obstacle
    {
        SETTING, JDK, KERNEL
    }

    public static final UdpOptions OFF = new UdpOptions(Obstacle.SETTING, null, null);

    private static final int SOL_UDP = 17;
    private static final int UDP_SEGMENT = 103;
    private static final int UDP_GRO = 104;
    private static final int TRIAL_LENGTH = 1024;

    private final Obstacle obstacle;
    private final MethodHandle descriptor;
    private final MethodHandle setter;

    private UdpOptions(final Obstacle obstacle, final MethodHandle descriptor, final MethodHandle setter)
    {
        this.obstacle = obstacle;
        this.descriptor = descriptor;
        this.setter = setter;
    }

    /**
     * Try both options on a socket. The handles are the JDK's, and null if it lacks them.
     *
     * @param descriptor returns the file descriptor of a channel.
     * @param setter     calls {@code setsockopt}.
     * @param getter     calls {@code getsockopt}.
     */
    public static UdpOptions find(
        final String osName, final MethodHandle descriptor, final MethodHandle setter, final MethodHandle getter)
    {
        if (!"Linux".equals(osName))
        {
            return new UdpOptions(Obstacle.KERNEL, null, null);
        }
        if (null == descriptor || null == setter || null == getter)
        {
            return new UdpOptions(Obstacle.JDK, null, null);
        }

        final UdpOptions options = new UdpOptions(
            null, descriptor.asType(MethodType.methodType(FileDescriptor.class, DatagramChannel.class)), setter);
        return options.passesTrial(getter) ? options : new UdpOptions(Obstacle.KERNEL, null, null);
    }

    /** Null if segmentation is on. */
    public Obstacle obstacle()
    {
        return obstacle;
    }

    public boolean isOn()
    {
        return null == obstacle;
    }

    /** Let the reads of a socket return joined datagrams. */
    public boolean tryJoin(final DatagramChannel channel)
    {
        return trySet(channel, UDP_GRO, 1);
    }

    /** Let the kernel cut the writes of a socket into datagrams of a length; 0 ends that. */
    boolean trySegment(final DatagramChannel channel, final int segmentLength)
    {
        return trySet(channel, UDP_SEGMENT, segmentLength);
    }

    /** The length is read back, because a sandbox may accept options that it ignores. */
    private boolean passesTrial(final MethodHandle getter)
    {
        try (DatagramChannel channel = DatagramChannel.open())
        {
            return tryJoin(channel) && trySegment(channel, TRIAL_LENGTH) && TRIAL_LENGTH ==
                (int)getter.invokeExact((FileDescriptor)descriptor.invokeExact(channel), false, SOL_UDP, UDP_SEGMENT);
        }
        catch (final Throwable ignore)
        {
            return false;
        }
    }

    private boolean trySet(final DatagramChannel channel, final int option, final int value)
    {
        // The descriptor of a closed channel may belong to another socket by now.
        if (!isOn() || !channel.isOpen())
        {
            return false;
        }

        try
        {
            setter.invokeExact((FileDescriptor)descriptor.invokeExact(channel), false, SOL_UDP, option, value, false);
            return true;
        }
        catch (final Throwable ignore)
        {
            return false;
        }
    }
}
