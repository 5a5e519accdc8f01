package io.perigee.transport.tcp;

import io.perigee.process.Await;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Principal;
import io.perigee.transport.DatagramHandler;
import io.perigee.transport.DatagramPeer;
import io.perigee.transport.DatagramPort;
import io.perigee.transport.tls.Credentials;
import io.perigee.transport.tls.CredentialsFile;
import io.perigee.transport.tls.LinkSecurity;
import io.perigee.transport.tls.TestAuthority;
import io.perigee.transport.udp.UdpDatagramTransport;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

import static io.perigee.protocol.access.Principal.Kind.ADMIN;
import static io.perigee.protocol.access.Principal.Kind.BROKER;
import static io.perigee.protocol.access.Principal.Kind.NAMESERVER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(60)
class TlsPortsTest
{
    private static final TestAuthority AUTHORITY = new TestAuthority("prod");
    private static final UnsafeBuffer BYTES = new UnsafeBuffer(new byte[DatagramPort.MAX_DATAGRAM_LENGTH]);
    private static final DatagramHandler IGNORE = (sender, buffer, offset, length) -> {};

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final BlockingQueue<ErrorCode> refusals = new ArrayBlockingQueue<>(100);
    private final Set<String> revoked = ConcurrentHashMap.newKeySet();
    private InetSocketAddress address;
    private DatagramPort server;
    private DatagramPeer lastPeer;
    private InetSocketAddress lastSender;
    private int exchanges;
    @TempDir
    private Path directory;

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(open);
    }

    @Test
    void shouldDeliverNothingWithoutTheCertificateOfABroker() throws Exception
    {
        start(file(NAMESERVER, "n0"));
        final Credentials old = file(BROKER, "b0").current();
        revoked.add(old.identity().serial());
        for (final Map.Entry<ErrorCode, SSLContext> client : Map.of(
            ErrorCode.CREDENTIALS_REQUIRED, BadCredentials.none(AUTHORITY),
            ErrorCode.CREDENTIALS_FOREIGN, BadCredentials.foreign(AUTHORITY, BROKER, "b0").sslContext(),
            ErrorCode.CREDENTIALS_EXPIRED, BadCredentials.expired(AUTHORITY, BROKER, "b0").sslContext(),
            ErrorCode.CREDENTIALS_REVOKED, old.sslContext(),
            ErrorCode.ACCESS_DENIED, file(ADMIN, "b0").current().sslContext()).entrySet())
        {
            sendOneDatagram(client.getValue());
            assertEquals(client.getKey(), refusals.take());
            assertEquals(0, echo());
        }
    }

    @Test
    void shouldNameTheReasonAndUseNoPlainUdpAfterARefusal() throws IOException
    {
        final CredentialsFile own = file(BROKER, "b0");
        start(own);
        assertNull(connect(file(BROKER, "b0"), true).tlsFault());
        assertRefused(file(BROKER, "b1"), "certificate of broker b0, not that of a nameserver");
        assertRefused(file(BROKER, "b1"), "several brokers need a separate 'perigee nameserver'");
        final String foreign = new TestAuthority("prod").issue(BROKER, "b0");
        assertRefused(file(foreign), "not signed by a trusted authority");
        assertRefused(file(foreign + AUTHORITY.certificate()), "rejects the broker's certificate");
        revoked.add(own.current().identity().serial());
        assertRefused(file(BROKER, "b0"), "is revoked");
    }

    @Test
    void shouldUsePlainUdpOnlyIfOptionalAndUntilThereIsTls() throws IOException
    {
        final TcpListener withoutTls = start(null);
        final DatagramPort required = connect(file(BROKER, "b0"), false);
        final DatagramPort optional = connect(file(BROKER, "b1"), true);
        assertFalse(required.send(address, BYTES, 0, 1));
        assertTrue(server.send(required.localAddress(), BYTES, 0, 1));
        assertNull(exchange(optional));
        assertEquals(0, required.poll(IGNORE, 1));

        withoutTls.close();
        final CredentialsFile own = file(NAMESERVER, "n0");
        secure(listen(address.getPort(), own), own);
        Await.until(() -> null != exchange(optional));
        assertFalse(lastPeer.isTlsRequired());
        assertTrue(exchange(required).isTlsRequired());
    }

    @Test
    void shouldFollowRotationAndRevocation() throws IOException
    {
        start(file(NAMESERVER, "n0"));
        final Path path = AUTHORITY.issue(directory, BROKER, "b0");
        final CredentialsFile own = new CredentialsFile(path, SystemEpochClock.INSTANCE, (warning) -> {});
        final DatagramPort client = connect(own, false);
        assertEquals(own.current().identity(), exchange(client).identity());

        TestAuthority.write(path, AUTHORITY.issue(BROKER, "b0"));
        final Identity renewed = own.refresh().identity();
        Await.until(() -> renewed.equals(exchange(client).identity()));

        revoked.add(renewed.serial());
        Await.until(() -> !client.send(address, BYTES, 0, 1) && null != client.tlsFault());
        assertEquals(ErrorCode.CREDENTIALS_REVOKED, client.tlsFault().code());
    }

    @Test
    void shouldServeOthersBesideSilentAndDeafClients() throws IOException
    {
        start(file(NAMESERVER, "n0"));
        sendOneDatagram(file(BROKER, "deaf").current().sslContext());
        Await.until(() -> echo() > 0);
        final InetSocketAddress deaf = lastSender;
        Await.until(() ->
            0 == IntStream.range(0, 1000).filter((i) -> server.send(deaf, BYTES, 0, BYTES.capacity())).count());
        final DatagramPort early = connect(file(BROKER, "b0"), false);
        exchange(early);
        final InetSocketAddress earlyConnection = lastSender;

        for (int i = 0; i <= TcpListener.MAX_CONNECTIONS; i++)
        {
            own(new Socket(address.getAddress(), address.getPort()));
        }
        assertNotNull(exchange(connect(file(BROKER, "b1"), false)));
        exchange(early);
        assertEquals(earlyConnection, lastSender);
        assertNull(exchange(own(new UdpDatagramTransport().connect(address))));
    }

    @Test
    @Tag("long")
    void shouldBoundHandshakesAndTheConnectionsOfAPrincipal() throws IOException
    {
        start(file(NAMESERVER, "n0"));
        final Socket slow = own(new Socket(address.getAddress(), address.getPort()));
        slow.getOutputStream().write(0x16);
        final SSLContext tls = file(BROKER, "b0").current().sslContext();
        final Socket oldest = sendOneDatagram(tls);
        for (int i = 0; i < TlsServerPort.MAX_STREAMS_OF_PRINCIPAL; i++)
        {
            Await.until(() -> server.poll(IGNORE, 1) > 0);
            sendOneDatagram(tls);
        }
        assertEquals(Short.BYTES, oldest.getInputStream().readAllBytes().length);
        assertEquals(-1, slow.getInputStream().read());
    }

    @Test
    void shouldKeepTheBoundsOfDatagramsAndEndAtOneThatIsTooLong() throws IOException
    {
        start(file(NAMESERVER, "n0"));
        final Socket socket = sendOneDatagram(file(BROKER, "b0").current().sslContext());
        final List<Integer> sent = new ArrayList<>(List.of(1, 0, DatagramPort.MAX_DATAGRAM_LENGTH));
        final SplittableRandom random = new SplittableRandom(7);
        random.ints(40, 0, DatagramPort.MAX_DATAGRAM_LENGTH).forEach(sent::add);
        for (final int length : sent.subList(1, sent.size()))
        {
            final byte[] bytes = Arrays.copyOf(new byte[]{(byte)length, (byte)(length >> 8)}, length + 2);
            final int split = random.nextInt(bytes.length);
            socket.getOutputStream().write(bytes, 0, split);
            socket.getOutputStream().write(bytes, split, bytes.length - split);
        }
        socket.getOutputStream().write(new byte[]{-1, -1});
        socket.getInputStream().readAllBytes();

        final List<Integer> received = new ArrayList<>();
        server.poll((sender, buffer, offset, length) -> received.add(length), 100);
        assertEquals(sent, received);
    }

    private void assertRefused(final CredentialsFile own, final String reason)
    {
        final DatagramPort client = connect(own, true);
        Await.until(() -> null != client.tlsFault());
        assertTrue(client.tlsFault().getMessage().contains(reason), client.tlsFault().getMessage());
        assertFalse(client.send(address, BYTES, 0, 1));
    }

    private TcpListener start(final CredentialsFile own) throws IOException
    {
        final TcpListener listener = listen(0, own);
        address = new InetSocketAddress("127.0.0.1", listener.port());
        server = own(new UdpDatagramTransport().bind(address));
        listener.serve(TcpListener.DEFAULT_PROTOCOL, address.getAddress(), TcpConnection::close);
        if (null != own)
        {
            secure(listener, own);
        }
        return listener;
    }

    private TcpListener listen(final int port, final CredentialsFile own) throws IOException
    {
        return own(new TcpListener(new InetSocketAddress("127.0.0.1", port),
            null == own ? null : new LinkSecurity(own, false, (source, code, reason) -> refusals.offer(code))));
    }

    private void secure(final TcpListener listener, final CredentialsFile own)
    {
        server = new TlsServerPort(server, own, revoked::contains, 8, () -> {}).listen(listener);
    }

    private DatagramPort connect(final CredentialsFile own, final boolean isOptional)
    {
        final NameServerLinks links =
            own(new NameServerLinks(new LinkSecurity(own, isOptional, null), revoked::contains, () -> {}, (why) -> {}));
        links.open(List.of(address));
        return own(links.secure(new UdpDatagramTransport()).connect(address));
    }

    private Socket sendOneDatagram(final SSLContext tls) throws IOException
    {
        final Socket plain = own(new Socket(address.getAddress(), address.getPort()));
        plain.setSoTimeout(30_000);
        final SSLSocket socket = (SSLSocket)tls.getSocketFactory().createSocket(plain, "127.0.0.1", 0, true);
        final SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[]{DatagramStream.PROTOCOL});
        socket.setSSLParameters(parameters);
        open.addLast(socket); // Kept from its finalizer, and closed last, when it cannot wait.
        socket.getOutputStream().write(new byte[]{1, 0, 1, 0, 42});
        return socket;
    }

    /** Returns the client as the server has seen it. Repetitions of earlier exchanges have other lengths. */
    private DatagramPeer exchange(final DatagramPort client)
    {
        final int ownLength = ++exchanges;
        final Set<Integer> answers = new HashSet<>();
        Await.until(() ->
        {
            client.send(address, BYTES, 0, ownLength);
            echo();
            client.poll((sender, buffer, offset, length) -> answers.add(length), 100);
            return answers.contains(ownLength);
        });
        return lastPeer;
    }

    private int echo()
    {
        return server.poll((sender, buffer, offset, length) ->
        {
            if (length >= exchanges)
            {
                lastPeer = server.peer();
                lastSender = sender;
                server.send(sender, buffer, offset, length);
            }
        }, 100);
    }

    private CredentialsFile file(final Principal.Kind kind, final String name) throws IOException
    {
        return file(AUTHORITY.issue(kind, name));
    }

    private CredentialsFile file(final String text) throws IOException
    {
        return new CredentialsFile(TestAuthority.write(Files.createTempFile(directory, "", ".pem"), text),
            SystemEpochClock.INSTANCE, (warning) -> {});
    }

    private <T extends AutoCloseable> T own(final T resource)
    {
        open.push(resource);
        return resource;
    }
}
