package io.perigee.perf.turn;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.process.RunException;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/**
 * The link of a load process to the command that gives out the turns. A load that runs alone always has the turn.
 */
public final class TurnLink implements AutoCloseable
{
    static final String ENDED = "the other side has ended";

    private final ByteBuffer answer = ByteBuffer.allocate(TurnState.LENGTH_BYTES);
    /** Null for a load that runs alone. */
    private final UnixDomainSocketAddress address;

    private SocketChannel channel;

    /** It connects at the first wait, which shows the command that this side is ready. */
    public TurnLink(final LoadSettings settings)
    {
        address = settings.has(LoadKey.TURNS) ? UnixDomainSocketAddress.of(settings.get(LoadKey.TURN_SOCKET)) : null;
    }

    /**
     * End a turn, and wait for the next one. All processes of this side are stopped in between.
     *
     * @return the state of the pair.
     * @throws RunException if the command has given up the pair.
     */
    public TurnState awaitTurn(final TurnState own)
    {
        if (null != address && !exchange(own))
        {
            throw new RunException(ENDED);
        }
        return null == address ? own : TurnState.read(answer);
    }

    /** Wait until the other side is done too, because the end of this one would disturb its turns. */
    public void awaitEnd()
    {
        if (null != address)
        {
            exchange(new TurnState(TurnState.DONE, 0));
        }
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(channel);
    }

    /** Returns false if the command has closed the link. */
    private boolean exchange(final TurnState own)
    {
        try
        {
            channel = null == channel ? SocketChannel.open(address) : channel;
            own.write(channel);
            while (answer.hasRemaining())
            {
                if (channel.read(answer) < 0)
                {
                    return false;
                }
            }
            return true;
        }
        catch (final IOException ignored)
        {
            return false;
        }
    }
}
