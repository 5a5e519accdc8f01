package io.perigee.transport.aeron;

import io.aeron.ChannelUriStringBuilder;
import io.aeron.CommonContext;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.perigee.platform.address.HostNames;
import io.perigee.platform.address.HostPort;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.aeron.driver.EmbeddedDriver;
import io.perigee.transport.aeron.driver.SharedStreamFlow;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of a broker's shared stream. Its text for clients is the setting, the TTL and the stream id, such as
 * {@code 239.192.0.1:40123/1/77}. Each end builds its own Aeron channel from it.
 *
 * @param group    for multicast; null for MDC.
 * @param port     of the group, or at the broker.
 * @param ttl      of the broker's datagrams to a group, and of the status messages of its receivers.
 * @param streamId which follows from the broker's address, so that a receiver spends no memory on other brokers.
 */
public record SharedStreamChannel(InetAddress group, int port, int ttl, int streamId)
{
    /** What the setting must be. Aeron sends the status messages of receivers to the next, even address. */
    public static final String FORM = "empty, mdc:PORT, or GROUP:PORT such as 239.192.0.1:40123, with an IPv4 " +
        "multicast group from 224.0.1.1 whose last number is odd and below 255";
    /** Requested for the stream's sockets. It bridges the time in which a receiver's process does not run. */
    public static final int SOCKET_BUFFER_LENGTH = 8 * 1024 * 1024;

    /** A receiver loses frames once it is half a term behind its socket. */
    static final int TERM_LENGTH = 8 * 1024 * 1024;
    /** Shared memory of each end. */
    static final long LENGTH_BYTES = (long)LogBufferDescriptor.PARTITION_COUNT * TERM_LENGTH;

    /** Of several sources that share an image, one that holds up the others for so long loses it for as long. */
    private static final long UNTETHERED_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int MAX_PORT = 65_535;
    private static final int MAX_TTL = 255;
    private static final String MDC = "mdc";
    private static final Pattern TEXT = Pattern.compile("(mdc|[0-9.]+):([1-9]\\d{0,4})/(\\d{1,3})/([1-9]\\d{0,8})");
    private static final int MAX_STREAM_ID = 999_999_999;

    /** The channel of a broker with a setting; null if the setting is empty or not valid. */
    public static SharedStreamChannel of(final String setting, final int ttl, final String host, final int requestPort)
    {
        final int streamId = 1 + Math.floorMod(host.hashCode() * (MAX_PORT + 2) + requestPort, MAX_STREAM_ID);
        return parse(setting + "/" + ttl + "/" + streamId);
    }

    /** The same for the address in a broker's route. */
    public static SharedStreamChannel of(final String setting, final int ttl, final BrokerAddress broker)
    {
        return of(setting, ttl, broker.host(), broker.requestPort());
    }

    static boolean isSetting(final String setting)
    {
        return setting.isEmpty() || null != of(setting, 0, "", 0);
    }

    /** Safe for arbitrary input; null if it is not valid. */
    static SharedStreamChannel parse(final String text)
    {
        final Matcher parts = TEXT.matcher(text);
        if (!parts.matches())
        {
            return null;
        }

        final InetAddress group = MDC.equals(parts.group(1)) ? null : HostNames.literal(parts.group(1));
        final int port = Integer.parseInt(parts.group(2));
        final int ttl = Integer.parseInt(parts.group(3));
        final boolean isValid = (MDC.equals(parts.group(1)) || isGroup(group)) && port <= MAX_PORT && ttl <= MAX_TTL;
        return isValid ? new SharedStreamChannel(group, port, ttl, Integer.parseInt(parts.group(4))) : null;
    }

    /** The address of this host by which it reaches another one. Sends nothing. */
    static InetAddress localAddressTo(final InetAddress host, final int port) throws IOException
    {
        try (DatagramChannel socket = DatagramChannel.open())
        {
            return socket.connect(new InetSocketAddress(host, port)).socket().getLocalAddress();
        }
    }

    /** Why the interface with an address cannot carry a group, as the end of a sentence; null if it can. */
    static String multicastObstacle(final InetAddress own)
    {
        if (!(own instanceof Inet4Address))
        {
            return "multicast needs an IPv4 address";
        }

        try
        {
            final NetworkInterface device = NetworkInterface.getByInetAddress(interfaceAddress(own));
            if (null == device)
            {
                return "no interface has the address " + own.getHostAddress();
            }
            return device.isLoopback() || device.supportsMulticast() ?
                null : "the interface " + device.getName() + " does not support multicast";
        }
        catch (final IOException ex)
        {
            return "the interfaces cannot be listed: " + ex.getMessage();
        }
    }

    /** Only the usual one of the loopback addresses is listed for its interface. */
    static InetAddress interfaceAddress(final InetAddress own)
    {
        return own.isLoopbackAddress() ? HostNames.literal("127.0.0.1") : own;
    }

    public boolean isMulticast()
    {
        return null != group;
    }

    /** As in the setting. */
    public String name()
    {
        return (isMulticast() ? group.getHostAddress() : MDC) + ":" + port;
    }

    String text()
    {
        return name() + "/" + ttl + "/" + streamId;
    }

    /** @param own address of the broker: that of the group's interface, or the one to which MDC binds. */
    String publication(final InetAddress own)
    {
        return builder(own, own)
            .termLength(TERM_LENGTH)
            .mtu(Hosts.NETWORK_MTU_LENGTH)
            .socketSndbufLength(EmbeddedDriver.grantedBufferLength(SOCKET_BUFFER_LENGTH, false))
            .build();
    }

    /**
     * A gap is filled with padding at once, and without the random delay of a group, because no NAK is sent.
     *
     * @param own address by which the client reaches the broker.
     */
    String subscription(final InetAddress own, final InetAddress broker)
    {
        final int bufferLength = EmbeddedDriver.grantedBufferLength(SOCKET_BUFFER_LENGTH, true);
        return builder(own, broker)
            .reliable(false)
            .group(false)
            .rejoin(true)
            .tether(false)
            .untetheredWindowLimitTimeoutNs(UNTETHERED_NS)
            .untetheredRestingTimeoutNs(UNTETHERED_NS)
            .socketRcvbufLength(bufferLength)
            .receiverWindowLength(Math.min(bufferLength, TERM_LENGTH / 4))
            .build();
    }

    /** The log buffer is not sparse: a write to a page that a full file system lacks would end the driver. */
    private ChannelUriStringBuilder builder(final InetAddress own, final InetAddress broker)
    {
        final ChannelUriStringBuilder builder =
            new ChannelUriStringBuilder().media(CommonContext.UDP_MEDIA).alias(SharedStreamFlow.ALIAS).sparse(false);
        if (isMulticast())
        {
            return builder.endpoint(name())
                .networkInterface(interfaceAddress(own).getHostAddress())
                .ttl(own.isLoopbackAddress() ? 0 : ttl);
        }
        return builder.controlMode(CommonContext.MDC_CONTROL_MODE_DYNAMIC)
            .controlEndpoint(HostPort.text(broker.getHostAddress(), port));
    }

    private static boolean isGroup(final InetAddress address)
    {
        if (!(address instanceof Inet4Address) || !address.isMulticastAddress() || address.isMCLinkLocal())
        {
            return false;
        }
        final byte last = address.getAddress()[Integer.BYTES - 1];
        return 0 != (last & 1) && -1 != last;
    }
}
