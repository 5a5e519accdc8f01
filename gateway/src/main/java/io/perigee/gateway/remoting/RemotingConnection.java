package io.perigee.gateway.remoting;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.DecoderException;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Future;
import io.perigee.gateway.loop.Loop;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The TCP connection of a client. Its output is written once in a cycle. It takes no requests while the client does
 * not read the responses, and holds no buffer while it is idle.
 */
public final class RemotingConnection
{
    private static final int MAX_UNSENT_BYTES = 1024 * 1024;
    private static final int LONG_FRAME_BYTES = 64 * 1024;
    /** Netty's objects for a write that waits, and its smallest buffer. */
    private static final int WRITE_BYTES = 512;

    private enum Turn
    {
        NONE, AWAITED, GRANTED
    }

    private final Map<Integer, Consumer<Command>> calls = new HashMap<>();
    private final List<Runnable> closeActions = new ArrayList<>();
    private final RemotingServer server;
    private final Loop loop;
    private final Channel channel;
    private final InetSocketAddress remoteAddress;
    private final BiConsumer<RemotingConnection, Command> handler;
    private ByteBuf input = Unpooled.EMPTY_BUFFER;
    private ByteBuf output;
    private Turn turn = Turn.NONE;
    /** In which it waits or has the turn; null for none. */
    private Turns turns;
    private long unsentBytes;
    private long heldBytes;
    private long receivedBytes;
    private long lastActiveNs;
    private int lastOpaque;
    private boolean isPaused;
    private boolean hasOutputEnded;
    private boolean isOpen = true;

    RemotingConnection(
        final RemotingServer server,
        final Loop loop,
        final Channel channel,
        final BiConsumer<RemotingConnection, Command> handler)
    {
        this.server = server;
        this.loop = loop;
        this.channel = channel;
        this.remoteAddress = (InetSocketAddress)channel.remoteAddress();
        this.handler = handler;
        this.lastActiveNs = loop.nowNs();
        channel.pipeline().addLast(new Events());
    }

    public Channel channel()
    {
        return channel;
    }

    public InetSocketAddress remoteAddress()
    {
        return remoteAddress;
    }

    /**
     * HOST:PORT of the client.
     */
    public String source()
    {
        return NetUtil.toSocketAddressString(remoteAddress);
    }

    public boolean isOpen()
    {
        return isOpen;
    }

    /**
     * Whether the client keeps up with the output.
     */
    public boolean isWritable()
    {
        return isOpen && unsentBytes < MAX_UNSENT_BYTES;
    }

    /**
     * Has no effect on a closed connection.
     */
    public void send(final Command command)
    {
        if (isOpen)
        {
            final int bytesBefore = outputBytes();
            if (null == output)
            {
                output = channel.alloc().ioBuffer();
                loop.atEndOfCycle(this::flush);
            }
            FrameCodec.encode(command, output);
            unsentBytes += outputBytes() - bytesBefore;
            hold(outputBytes() - bytesBefore);
        }
    }

    public void sendOneWay(final Command request)
    {
        request.flags = Command.ONE_WAY_FLAG;
        request.opaque = ++lastOpaque;
        send(request);
    }

    /**
     * Send a request to the client.
     *
     * @param onResponse gets null after the timeout.
     */
    public void call(final Command request, final long timeoutMs, final Consumer<Command> onResponse)
    {
        final int opaque = ++lastOpaque;
        final Future<?> timeout = loop.after(timeoutMs, () -> endCall(opaque, null));
        calls.put(opaque, (response) ->
        {
            timeout.cancel(false);
            onResponse.accept(response);
        });
        request.flags = 0;
        request.opaque = opaque;
        send(request);
    }

    /**
     * Take no requests until {@link #resume()}, so that TCP slows the client down.
     */
    public void pause()
    {
        isPaused = true;
    }

    public void resume()
    {
        isPaused = false;
        endTurn();
        readSoon();
    }

    /**
     * Count memory that is kept for this client against the limit of the {@link RemotingServer}.
     *
     * @param bytes negative when it is released.
     */
    public void hold(final long bytes)
    {
        if (isOpen)
        {
            heldBytes += bytes;
            lastActiveNs = bytes >= LONG_FRAME_BYTES ? loop.nowNs() : lastActiveNs;
            server.hold(bytes);
        }
    }

    /**
     * The action runs in a task of its own, never inside {@link #send} or {@link #close}.
     */
    public void onClose(final Runnable action)
    {
        if (isOpen)
        {
            closeActions.add(action);
        }
        else
        {
            loop.execute(action);
        }
    }

    public void close()
    {
        if (isOpen)
        {
            hold(-heldBytes);
            isOpen = false;
            server.remove(this);
            leaveTurns();
            releaseInput();
            flush();
            channel.close();
            closeActions.forEach(loop::execute);
            closeActions.clear();
        }
    }

    /**
     * Make the client close the connection, unless a request, a response or a member depends on it. Only the output
     * ends, so one-way requests in flight are still served. Others fail at the client, and have no effect.
     */
    public void endIfIdle(final long idleNs)
    {
        if (0 == heldBytes && loop.nowNs() - lastActiveNs >= idleNs && !hasOutputEnded)
        {
            hasOutputEnded = true;
            ((DuplexChannel)channel).shutdownOutput();
        }
    }

    /**
     * Close with a TCP reset. Java's client of version 4 fails its waiting requests after that, but not after a close.
     */
    public void reset()
    {
        if (channel.isOpen())
        {
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
        }
        close();
    }

    long heldBytes()
    {
        return heldBytes;
    }

    /**
     * When the last complete frame was taken, or a long one has grown.
     */
    long lastActiveNs()
    {
        return lastActiveNs;
    }

    long receivedBytes()
    {
        return receivedBytes;
    }

    boolean isPaused()
    {
        return isPaused;
    }

    /**
     * Whether requests may wait in the buffer or in the socket.
     */
    boolean hasUntakenInput()
    {
        return input.isReadable() || !isReading();
    }

    void onTurn()
    {
        turn = Turn.GRANTED;
        readSoon();
    }

    private void append(final ByteBuf bytes)
    {
        receivedBytes += bytes.readableBytes();
        final int capacity = input.capacity();
        input = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(channel.alloc(), input, bytes);
        hold(input.capacity() - capacity);
    }

    private void read()
    {
        Command command;
        while (isReading() && null != (command = FrameCodec.decode(input)))
        {
            lastActiveNs = loop.nowNs();
            if (command.lengthBytes > LONG_FRAME_BYTES)
            {
                takeLong(command);
            }
            else
            {
                take(command);
            }
        }

        if (isOpen && input.isReadable())
        {
            input.discardSomeReadBytes();
        }
        else
        {
            releaseInput();
        }
        if (input.readableBytes() >= LONG_FRAME_BYTES && Turn.NONE == turn && isReading() && server.isShortOfMemory())
        {
            turn = Turn.AWAITED;
            leaveTurns();
            turns = server.turns(input.getInt(input.readerIndex()));
            turns.add(this);
        }
        channel.config().setAutoRead(isReading());
    }

    private void take(final Command command)
    {
        if (command.isResponse())
        {
            endCall(command.opaque, command);
        }
        else if (!hasOutputEnded || command.isOneWay())
        {
            handler.accept(this, command);
        }
    }

    /**
     * The start of the next frame must not keep the long buffer.
     */
    private void takeLong(final Command command)
    {
        final ByteBuf rest = input.copy();
        releaseInput();
        append(rest);
        take(command);
        turn = Turn.NONE;
        endTurn();
    }

    /**
     * A turn includes the pause after its frame, so that frames arrive no faster than the broker takes them.
     */
    private void endTurn()
    {
        if (Turn.NONE == turn && !isPaused)
        {
            leaveTurns();
        }
    }

    private void leaveTurns()
    {
        if (null != turns)
        {
            turns.remove(this);
            turns = null;
        }
    }

    private void readSoon()
    {
        if (isReading() && !channel.config().isAutoRead())
        {
            loop.execute(() -> channel.pipeline().fireUserEventTriggered(this));
        }
    }

    private boolean isReading()
    {
        return !isPaused && Turn.AWAITED != turn && isWritable();
    }

    private void releaseInput()
    {
        hold(-input.capacity());
        input.release();
        input = Unpooled.EMPTY_BUFFER;
    }

    private int outputBytes()
    {
        return null == output ? 0 : WRITE_BYTES + output.readableBytes();
    }

    private void flush()
    {
        final ByteBuf bytes = output;
        if (null != bytes)
        {
            final int length = outputBytes();
            output = null;
            channel.writeAndFlush(bytes).addListener((written) ->
            {
                unsentBytes -= length;
                hold(-length);
                readSoon();
            });
        }
    }

    private void endCall(final int opaque, final Command response)
    {
        final Consumer<Command> call = calls.remove(opaque);
        if (null != call)
        {
            call.accept(response);
        }
    }

    private final class Events extends ChannelInboundHandlerAdapter
    {
        @Override
        public void channelRead(final ChannelHandlerContext context, final Object bytes)
        {
            append((ByteBuf)bytes);
            read();
        }

        @Override
        public void userEventTriggered(final ChannelHandlerContext context, final Object event)
        {
            if (RemotingConnection.this == event)
            {
                read();
            }
        }

        @Override
        public void channelInactive(final ChannelHandlerContext context)
        {
            close();
        }

        @Override
        public void exceptionCaught(final ChannelHandlerContext context, final Throwable cause)
        {
            if (cause instanceof DecoderException)
            {
                server.drop(RemotingConnection.this,
                    cause instanceof CorruptedFrameException ? cause.getMessage() : "its TLS has failed");
            }
            else if (!(cause instanceof IOException))
            {
                loop.onError(cause);
            }
            close();
        }
    }
}
