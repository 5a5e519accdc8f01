package io.perigee.transport.aeron;

import io.perigee.settings.FormerSettings;
import io.perigee.settings.Setting;

/**
 * The constants and accessors that {@link AeronClientContext} had in version 0.1.
 *
 * @deprecated use {@code get} and {@code set} with the settings of the context.
 */
@Deprecated(since = "0.2")
public sealed interface FormerClientAccessors permits AeronClientContext
{
    String CHANNEL_PROP_NAME = "perigee.client.transport";
    String SEND_TERM_LENGTH_PROP_NAME = "perigee.client.send.term.length";
    String PULL_TERM_LENGTH_PROP_NAME = "perigee.client.pull.term.length";
    String IPC_MTU_LENGTH_PROP_NAME = "perigee.client.ipc.mtu.length";
    String UDP_MTU_LENGTH_PROP_NAME = "perigee.client.udp.mtu.length";
    String CONNECT_TIMEOUT_PROP_NAME = "perigee.client.connect.timeout";
    int PULL_TERM_LENGTH_DEFAULT = 128 * 1024;
    /** Only remembered for its getter. */
    Setting<Integer> IGNORED_IPC_MTU_LENGTH = Setting.internal(16 * 1024);

    default ChannelPreference channelPreference()
    {
        return context().get(AeronClientContext.CHANNEL);
    }

    default AeronClientContext channelPreference(final ChannelPreference value)
    {
        return context().set(AeronClientContext.CHANNEL, value);
    }

    default int sendTermLengthBytes()
    {
        return context().get(AeronClientContext.SEND_TERM_LENGTH);
    }

    default AeronClientContext sendTermLengthBytes(final int value)
    {
        return FormerSettings.setNearest(context(), AeronClientContext.SEND_TERM_LENGTH, value);
    }

    default int pullTermLengthBytes()
    {
        return context().get(AeronClientContext.PULL_TERM_LENGTH);
    }

    default AeronClientContext pullTermLengthBytes(final int value)
    {
        return context().set(AeronClientContext.PULL_TERM_LENGTH, value);
    }

    default int ipcMtuLengthBytes()
    {
        return context().get(IGNORED_IPC_MTU_LENGTH);
    }

    default AeronClientContext ipcMtuLengthBytes(final int value)
    {
        FormerSettings.warnIgnored(IPC_MTU_LENGTH_PROP_NAME);
        return context().set(IGNORED_IPC_MTU_LENGTH, value);
    }

    default int udpMtuLengthBytes()
    {
        return context().get(AeronClientContext.UDP_MTU_LENGTH);
    }

    default AeronClientContext udpMtuLengthBytes(final int value)
    {
        return context().set(AeronClientContext.UDP_MTU_LENGTH, value);
    }

    default long connectTimeoutNs()
    {
        return context().get(AeronClientContext.CONNECT_TIMEOUT);
    }

    default AeronClientContext connectTimeoutNs(final long value)
    {
        return context().set(AeronClientContext.CONNECT_TIMEOUT, value);
    }

    private AeronClientContext context()
    {
        return (AeronClientContext)this;
    }
}
