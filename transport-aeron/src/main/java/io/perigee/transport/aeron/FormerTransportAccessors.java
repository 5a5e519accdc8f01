package io.perigee.transport.aeron;

import io.perigee.settings.FormerSettings;
import io.perigee.settings.Setting;

/**
 * The constants and accessors that {@link AeronServerContext} had in version 0.1.
 *
 * @deprecated use {@code get} and {@code set} with the settings of the context.
 */
@Deprecated(since = "0.2")
public sealed interface FormerTransportAccessors permits AeronServerContext
{
    String BIND_HOST_PROP_NAME = "perigee.transport.bind.host";
    String ADVERTISED_HOST_PROP_NAME = "perigee.transport.advertised.host";
    String REQUEST_PORT_PROP_NAME = "perigee.transport.request.port";
    String ACK_TERM_LENGTH_PROP_NAME = "perigee.transport.ack.term.length";
    String DELIVERY_TERM_LENGTH_PROP_NAME = "perigee.transport.delivery.term.length";
    String IPC_MTU_LENGTH_PROP_NAME = "perigee.transport.ipc.mtu.length";
    String UDP_MTU_LENGTH_PROP_NAME = "perigee.transport.udp.mtu.length";
    String MAX_LINKS_PROP_NAME = "perigee.transport.max.links";
    String HANDSHAKE_TIMEOUT_PROP_NAME = "perigee.transport.handshake.timeout";
    int REQUEST_PORT_DEFAULT = 10_911;
    int TERM_LENGTH_DEFAULT = 1024 * 1024;
    int IPC_MTU_LENGTH_DEFAULT = 16 * 1024;
    int UDP_MTU_LENGTH_BY_ADDRESS = 0;
    /** Only remembered for its getter. */
    Setting<Integer> IGNORED_IPC_MTU_LENGTH = Setting.internal(IPC_MTU_LENGTH_DEFAULT);

    default String bindHost()
    {
        return context().get(AeronServerContext.BIND_HOST);
    }

    default AeronServerContext bindHost(final String value)
    {
        return context().set(AeronServerContext.BIND_HOST, value);
    }

    default String advertisedHost()
    {
        return context().get(AeronServerContext.ADVERTISED_HOST).isEmpty() ?
            null : context().get(AeronServerContext.ADVERTISED_HOST);
    }

    default AeronServerContext advertisedHost(final String value)
    {
        return context().set(AeronServerContext.ADVERTISED_HOST, null == value ? "" : value);
    }

    default int requestPort()
    {
        return context().get(AeronServerContext.REQUEST_PORT);
    }

    default AeronServerContext requestPort(final int value)
    {
        return context().set(AeronServerContext.REQUEST_PORT, value);
    }

    default int controlPort()
    {
        return context().get(AeronServerContext.CONTROL_PORT);
    }

    default AeronServerContext controlPort(final int value)
    {
        return context().set(AeronServerContext.CONTROL_PORT, value);
    }

    default int ackTermLengthBytes()
    {
        return context().get(AeronServerContext.ACK_TERM_LENGTH);
    }

    default AeronServerContext ackTermLengthBytes(final int value)
    {
        return FormerSettings.setNearest(context(), AeronServerContext.ACK_TERM_LENGTH, value);
    }

    default int deliveryTermLengthBytes()
    {
        return context().get(AeronServerContext.DELIVERY_TERM_LENGTH);
    }

    default AeronServerContext deliveryTermLengthBytes(final int value)
    {
        return FormerSettings.setNearest(context(), AeronServerContext.DELIVERY_TERM_LENGTH, value);
    }

    default int ipcMtuLengthBytes()
    {
        return context().get(IGNORED_IPC_MTU_LENGTH);
    }

    default AeronServerContext ipcMtuLengthBytes(final int value)
    {
        FormerSettings.warnIgnored(IPC_MTU_LENGTH_PROP_NAME);
        return context().set(IGNORED_IPC_MTU_LENGTH, value);
    }

    default int udpMtuLengthBytes()
    {
        return context().get(AeronServerContext.UDP_MTU_LENGTH);
    }

    default AeronServerContext udpMtuLengthBytes(final int value)
    {
        return context().set(AeronServerContext.UDP_MTU_LENGTH, value);
    }

    default int maxLinks()
    {
        return context().get(AeronServerContext.MAX_LINKS);
    }

    default AeronServerContext maxLinks(final int value)
    {
        return context().set(AeronServerContext.MAX_LINKS, value);
    }

    default long handshakeTimeoutNs()
    {
        return context().get(AeronServerContext.HANDSHAKE_TIMEOUT);
    }

    default AeronServerContext handshakeTimeoutNs(final long value)
    {
        return context().set(AeronServerContext.HANDSHAKE_TIMEOUT, value);
    }

    private AeronServerContext context()
    {
        return (AeronServerContext)this;
    }
}
