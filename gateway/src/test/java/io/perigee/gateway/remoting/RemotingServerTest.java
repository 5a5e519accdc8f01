package io.perigee.gateway.remoting;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.perigee.gateway.loop.Loop;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(60)
class RemotingServerTest
{
    private static final int RESPONSE_LENGTH = 1024 * 1024;

    private final BlockingQueue<Object> reports = new LinkedBlockingQueue<>();
    private final Loop loop = new Loop(System::nanoTime, System::currentTimeMillis, reports::add, reports::add);
    private final AtomicInteger requestCount = new AtomicInteger();
    private final ServerSocketChannel port = ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
    private final Command response = Command.success().body(new byte[RESPONSE_LENGTH]);

    RemotingServerTest() throws IOException
    {
        loop.start();
    }

    @AfterEach
    void close()
    {
        loop.close();
    }

    @Test
    void shouldTakeNoRequestsOfClientUntilItReads() throws IOException
    {
        listen(2, this::onRequest);
        final long length = frames(response, 1).length;
        try (Socket slow = request(100); Socket other = request(20))
        {
            other.getInputStream().skipNBytes(20 * length);
            assertTrue(requestCount.get() < 60);

            slow.getInputStream().skipNBytes(100 * length);
            assertEquals(120, requestCount.get());
            assertNull(reports.peek());
        }
    }

    @Test
    void shouldCloseConnectionBeyondLimit() throws Exception
    {
        listen(2, this::onRequest);
        try (Socket first = request(1); Socket second = request(1); Socket third = request(0))
        {
            assertEquals(-1, third.getInputStream().read());
            assertEquals(0, first.getInputStream().read());
            assertEquals(0, second.getInputStream().read());
            assertTrue(reports.take().toString().contains("perigee.gateway.max.connections"));
        }
    }

    @Test
    void shouldPushBackOnLongFramesBesideClientsThatStopHalfWay() throws Exception
    {
        listen(100, (connection, request) -> connection.send(Command.success()));
        final byte[] frames = frames(Command.request(RequestCode.SEND_MESSAGE).body(new byte[500_000]), 2);
        final List<Socket> sockets = new ArrayList<>();
        final CompletableFuture<Void> written = new CompletableFuture<>();
        for (int i = 0; i < 24; i++)
        {
            sockets.add(request(0));
        }
        loop.execute(written.completeOnTimeout(null, 5, TimeUnit.SECONDS)::join);
        for (int i = 0; i < sockets.size(); i++)
        {
            sockets.get(i).getOutputStream().write(frames, 0, i < 2 ? 400_000 : frames.length);
        }
        written.complete(null);

        for (final Socket socket : sockets.subList(2, sockets.size()))
        {
            socket.getInputStream().skipNBytes(frames(Command.success(), 2).length);
        }
        assertNull(reports.peek());
        CloseHelper.closeAll(sockets);
    }

    @Test
    void shouldNotLetFramesWaitForTheTurnsOfMuchLongerOnes()
    {
        final RemotingServer server = CompletableFuture
            .supplyAsync(() -> new RemotingServer(loop, 1, RESPONSE_LENGTH), loop::execute).join();

        assertEquals(3, IntStream.of(70_000, 131_200, 1_050_000, 4_200_000, FrameCodec.MAX_FRAME_LENGTH)
            .mapToObj(server::turns).distinct().count());
    }

    @Test
    void shouldCountBuffersOfShortUnreadResponses() throws Exception
    {
        listen(1, (connection, request) ->
        {
            connection.channel().pipeline().addFirst(new FullSocket());
            loop.add((nowNs) -> sendUntilFull(connection));
        });
        try (Socket socket = request(1))
        {
            assertTrue((int)reports.take() < 2048);
            assertEquals(0, socket.getInputStream().available());
        }
    }

    private int sendUntilFull(final RemotingConnection connection)
    {
        if (!connection.isWritable())
        {
            reports.add(requestCount.get());
            return 0;
        }
        connection.send(Command.success());
        return requestCount.incrementAndGet();
    }

    private void listen(final int maxConnections, final BiConsumer<RemotingConnection, Command> handler)
    {
        loop.execute(
            () -> new RemotingServer(loop, maxConnections, 8 * RESPONSE_LENGTH).listen(port, (pipeline) -> {},
                handler));
    }

    private void onRequest(final RemotingConnection connection, final Command request)
    {
        requestCount.incrementAndGet();
        connection.send(response);
    }

    private Socket request(final int count) throws IOException
    {
        final Socket socket = new Socket("127.0.0.1", port.socket().getLocalPort());
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(frames(Command.request(RequestCode.PULL_MESSAGE), count));
        return socket;
    }

    private static byte[] frames(final Command command, final int count)
    {
        final ByteBuf frames = Unpooled.buffer();
        IntStream.range(0, count).forEach((i) -> FrameCodec.encode(command, frames));
        return ByteBufUtil.getBytes(frames);
    }

    private static final class FullSocket extends ChannelOutboundHandlerAdapter
    {
        @Override
        public void flush(final ChannelHandlerContext context)
        {
        }
    }
}
