package io.perigee.gateway.cluster;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.platform.address.HostPort;
import io.perigee.protocol.ErrorCode;

import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * A broker name, with its port at the gateway. It stays the same object when the broker restarts or changes its leader.
 */
public final class Broker
{
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private final InetSocketAddress address;
    private final List<ServerSocketChannel> sockets;
    private final AdminCalls adminCalls;
    private final String idPrefix;
    private final String ownAddress;
    private BrokerInfo info;
    private String routeAddress;
    private int autoQueueCount;
    private boolean isAbsent;
    private boolean hasAnswered;

    Broker(
        final BrokerInfo info,
        final InetSocketAddress address,
        final List<ServerSocketChannel> sockets,
        final AdminCalls adminCalls)
    {
        this.info = info;
        this.address = address;
        this.sockets = sockets;
        this.adminCalls = adminCalls;
        this.idPrefix = HEX.formatHex(address.getAddress().getAddress()) + HEX.toHexDigits(address.getPort());
        this.ownAddress = HostPort.text(address.getHostString(), address.getPort());
        this.routeAddress = ownAddress;
    }

    public String name()
    {
        return info.name();
    }

    public BrokerInfo info()
    {
        return info;
    }

    /**
     * Of this broker's port at the gateway.
     */
    public InetSocketAddress address()
    {
        return address;
    }

    public List<ServerSocketChannel> sockets()
    {
        return sockets;
    }

    /**
     * The HOST:PORT in routes: that of {@link #address()}, unless another gateway serves the broker.
     */
    public String routeAddress()
    {
        return routeAddress;
    }

    public void routeAddress(final String routeAddress)
    {
        this.routeAddress = routeAddress;
    }

    /**
     * The most queues of a topic that a send creates; 0 if the broker creates none, or has not answered yet.
     */
    public int autoQueueCount()
    {
        return autoQueueCount;
    }

    public void autoQueueCount(final int autoQueueCount)
    {
        this.autoQueueCount = autoQueueCount;
    }

    /**
     * Whether no replica has answered the gateway for longer than a failover. The broker stays in all routes.
     */
    public boolean isAbsent()
    {
        return isAbsent;
    }

    public void isAbsent(final boolean isAbsent)
    {
        this.isAbsent = isAbsent;
    }

    /**
     * Whether this gateway has read the broker's policy, or was refused. Until then no right can be checked.
     */
    public boolean hasAnswered()
    {
        return hasAnswered;
    }

    public void onAnswer()
    {
        hasAnswered = true;
    }

    /**
     * The refusal of a request that needs this broker while it does not answer.
     */
    public Refusal absence()
    {
        final ErrorCode code = info.isAway() ? ErrorCode.BROKER_AWAY : ErrorCode.BROKER_UNREACHABLE;
        return new Refusal(ResultCode.SERVICE_NOT_AVAILABLE, code.sentence() + ": " + name() + " (" + code.label() +
            "). " + (info.isAway() ? "" : code.hint() + " ") + ErrorCode.BROKER_AWAY.hint().replace("NAME", name()));
    }

    public boolean isServedElsewhere()
    {
        return !ownAddress.equals(routeAddress);
    }

    /**
     * Refuse a request of a consumer group, which a standby would take from the active gateway.
     */
    public void checkServedHere()
    {
        if (isServedElsewhere())
        {
            throw new Refusal(ResultCode.SERVICE_NOT_AVAILABLE,
                "This gateway stands by; the next route of " + name() + " names " + routeAddress());
        }
    }

    /**
     * The topic to which RocketMQ's clients address replies.
     */
    public String replyTopic()
    {
        return info.cluster() + "_REPLY_TOPIC";
    }

    /**
     * RocketMQ's offset message id for a position of the log.
     */
    public String messageId(final long position)
    {
        return idPrefix + HEX.toHexDigits(position);
    }

    /**
     * Make a blocking call on a worker, after the gateway's own earlier calls to this broker.
     *
     * @param onDone runs on the loop, with the result or else the failure.
     */
    public <T> void admin(final Function<Admin, T> call, final BiConsumer<T, RuntimeException> onDone)
    {
        admin(this, call, onDone);
    }

    /**
     * The same for a client, within its share of the calls.
     */
    public <T> void admin(
        final Object owner, final Function<Admin, T> call, final BiConsumer<T, RuntimeException> onDone)
    {
        adminCalls.add(owner, call, onDone);
    }

    void info(final BrokerInfo info)
    {
        this.info = info;
    }
}
