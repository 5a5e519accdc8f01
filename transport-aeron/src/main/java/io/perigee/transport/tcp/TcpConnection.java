package io.perigee.transport.tcp;

import io.perigee.platform.address.HostPort;
import io.perigee.protocol.access.Identity;
import io.perigee.transport.TransportException;
import io.perigee.transport.tls.Credentials;
import io.perigee.transport.tls.CredentialsFile;
import org.agrona.CloseHelper;

import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A blocking socket, with or without TLS. One thread reads and one writes; any thread may close it.
 */
public final class TcpConnection implements AutoCloseable
{
    /** For a handshake and a request together, or for an answer. */
    static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    private static final String[] TLS_VERSIONS = {"TLSv1.3"};
    private static final int TLS_HANDSHAKE_RECORD = 0x16;

    private final Socket socket;
    private SSLSocket tls;
    private InputStream in;
    private Credentials credentials;
    private Identity identity;
    private volatile long deadlineNs;
    private volatile boolean hasDeadline;
    private volatile boolean isKept;

    TcpConnection(final Socket socket)
    {
        this.socket = socket;
        startDeadline();
    }

    public InputStream in()
    {
        return in;
    }

    public OutputStream out() throws IOException
    {
        return (null == tls ? socket : tls).getOutputStream();
    }

    public boolean hasTls()
    {
        return null != tls;
    }

    /** Null if the other end has presented no certificate. */
    public Identity identity()
    {
        return identity;
    }

    /** The other end, as HOST:PORT. */
    public String source()
    {
        return HostPort.text(socket.getInetAddress().getHostAddress(), socket.getPort());
    }

    /** Have it closed after this time, unless the deadline is ended before. */
    public void startDeadline(final long timeoutNs)
    {
        deadlineNs = System.nanoTime() + timeoutNs;
        hasDeadline = true;
    }

    /** The awaited bytes have arrived in time. */
    public void endDeadline()
    {
        hasDeadline = false;
    }

    /** Exempt it from the listener's limit while it is served; the caller must bound such connections itself. */
    public void keep()
    {
        isKept = true;
    }

    /** Never waits, unlike the close of a TLS socket. */
    @Override
    public void close()
    {
        CloseHelper.quietClose(socket);
    }

    /**
     * Answer a handshake, if the client starts with one.
     *
     * @param file null to refuse TLS.
     * @return the protocol that the client has chosen with ALPN; empty for none of these.
     * @throws TransportException if the client's certificate is refused.
     */
    String accept(final CredentialsFile file, final boolean requestsCertificate, final Set<String> protocols)
        throws IOException
    {
        configure();
        final int first = socket.getInputStream().read();
        if (first < 0 || TLS_HANDSHAKE_RECORD == first && null == file)
        {
            throw new EOFException();
        }
        final InputStream consumed = new ByteArrayInputStream(new byte[]{(byte)first});
        if (TLS_HANDSHAKE_RECORD != first)
        {
            in = new BufferedInputStream(new SequenceInputStream(consumed, socket.getInputStream()));
            return "";
        }

        credentials = file.current();
        tls = (SSLSocket)credentials.sslContext().getSocketFactory().createSocket(socket, consumed, false);
        tls.setWantClientAuth(requestsCertificate);
        tls.setHandshakeApplicationProtocolSelector(
            (ignored, offered) -> offered.stream().filter(protocols::contains).findFirst().orElse(""));
        return handshake();
    }

    void connect(final InetSocketAddress address) throws IOException
    {
        socket.connect(address);
        configure();
    }

    /** @throws TransportException if the server's certificate is refused. */
    void startTls(final Credentials own, final String protocol) throws IOException
    {
        credentials = own;
        tls = (SSLSocket)own.sslContext().getSocketFactory()
            .createSocket(socket, socket.getInetAddress().getHostAddress(), socket.getPort(), false);
        final SSLParameters parameters = tls.getSSLParameters();
        parameters.setApplicationProtocols(new String[]{protocol});
        tls.setSSLParameters(parameters);
        if (!protocol.equals(handshake()))
        {
            throw new IOException("the port serves another protocol");
        }
    }

    /** Whether the handshake must be repeated, after a rotation or the end of the other certificate. */
    boolean isOutdated(final CredentialsFile file)
    {
        return credentials != file.current() || System.currentTimeMillis() > identity.expiryMs();
    }

    /** The other end. It is unresolved, and so never equals the sender of a UDP datagram. */
    InetSocketAddress remoteAddress()
    {
        return InetSocketAddress.createUnresolved(socket.getInetAddress().getHostAddress(), socket.getPort());
    }

    InetAddress localHost()
    {
        return socket.getLocalAddress();
    }

    boolean isKept()
    {
        return isKept;
    }

    /** An earlier deadline stays. */
    void startDeadline()
    {
        if (!hasDeadline)
        {
            startDeadline(TIMEOUT_NS);
        }
    }

    /** For another thread: the timeout of a socket does not stop a peer that sends one byte at a time. */
    void closeIfLate()
    {
        if (hasDeadline && System.nanoTime() - deadlineNs > 0)
        {
            close();
        }
    }

    void endOutput() throws IOException
    {
        if (null != tls && !tls.isClosed())
        {
            tls.shutdownOutput();
        }
        if (!socket.isOutputShutdown())
        {
            socket.shutdownOutput();
        }
    }

    /** Wait until the client closes: a close with unread bytes would reset the connection, and lose the answer. */
    void linger() throws IOException
    {
        isKept = false;
        startDeadline();
        endOutput();
        socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    }

    private void configure() throws IOException
    {
        socket.setTcpNoDelay(true);
        socket.setKeepAlive(true);
    }

    private String handshake() throws IOException
    {
        tls.setEnabledProtocols(TLS_VERSIONS);
        try
        {
            tls.startHandshake();
        }
        catch (final SSLException ex)
        {
            for (Throwable cause = ex; null != cause; cause = cause.getCause())
            {
                if (cause instanceof TransportException refusal)
                {
                    throw refusal;
                }
            }
            throw ex;
        }
        in = new BufferedInputStream(tls.getInputStream());
        identity = verifiedIdentity();
        return Objects.requireNonNullElse(tls.getApplicationProtocol(), "");
    }

    private Identity verifiedIdentity()
    {
        try
        {
            return credentials.verify((X509Certificate)tls.getSession().getPeerCertificates()[0]);
        }
        catch (final SSLPeerUnverifiedException ignore)
        {
            return null;
        }
    }
}
