package io.perigee.transport.tls;

import io.perigee.protocol.access.Identity;
import io.perigee.transport.TransportException;

import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/**
 * The JDK's TLS, for processes without BoringSSL. It allocates some kilobytes for each record.
 */
final class JdkEngine implements TlsEngine
{
    private final Credentials credentials;
    private final SSLEngine engine;
    private Identity peer;

    JdkEngine(final Credentials credentials, final boolean isServer) throws SSLException
    {
        this.credentials = credentials;
        engine = credentials.sslContext().createSSLEngine();
        engine.setUseClientMode(!isServer);
        engine.setNeedClientAuth(true);
        engine.setEnabledProtocols(new String[]{"TLSv1.3"});
        engine.setEnabledCipherSuites(new String[]{"TLS_AES_128_GCM_SHA256"});
        engine.beginHandshake();
    }

    @Override
    public byte[] handshake(final byte[] flight) throws SSLException
    {
        final ByteBuffer output = ByteBuffer.allocate(2 * Scratch.LENGTH);
        try
        {
            exchange(ByteBuffer.wrap(flight), output);
        }
        catch (final SSLException ex)
        {
            if (null != ex.getCause() && ex.getCause().getCause() instanceof TransportException refusal)
            {
                throw refusal;
            }
            throw ex;
        }
        if (null == peer && HandshakeStatus.NOT_HANDSHAKING == engine.getHandshakeStatus())
        {
            peer = credentials.verify((X509Certificate)engine.getSession().getPeerCertificates()[0]);
            engine.getSession().invalidate();
        }
        return Arrays.copyOf(output.array(), output.position());
    }

    @Override
    public Identity peer()
    {
        return peer;
    }

    @Override
    public int encrypt(final Scratch scratch, final int length)
    {
        try
        {
            return produced(length, engine.wrap(
                scratch.plain().byteBuffer().clear().limit(length), scratch.cipher().byteBuffer().clear()));
        }
        catch (final SSLException ex)
        {
            return FAILED;
        }
    }

    @Override
    public int decrypt(final Scratch scratch, final int length)
    {
        try
        {
            return produced(length, engine.unwrap(
                scratch.cipher().byteBuffer().clear().limit(length), scratch.plain().byteBuffer().clear()));
        }
        catch (final SSLException ex)
        {
            return FAILED;
        }
    }

    @Override
    public void close()
    {
        // All its memory is on the heap.
    }

    private void exchange(final ByteBuffer input, final ByteBuffer output) throws SSLException
    {
        while (true)
        {
            final HandshakeStatus status = engine.getHandshakeStatus();
            if (HandshakeStatus.NEED_TASK == status)
            {
                engine.getDelegatedTask().run();
            }
            else if (HandshakeStatus.NEED_WRAP == status)
            {
                require(SSLEngineResult.Status.OK == engine.wrap(ByteBuffer.allocate(0), output).getStatus());
            }
            else if (input.hasRemaining())
            {
                final SSLEngineResult result = engine.unwrap(input, ByteBuffer.allocate(Scratch.LENGTH));
                require(SSLEngineResult.Status.OK == result.getStatus() && 0 == result.bytesProduced());
            }
            else
            {
                return;
            }
        }
    }

    private static void require(final boolean isValid) throws SSLException
    {
        if (!isValid)
        {
            throw new SSLException("a flight is incomplete or not valid");
        }
    }

    private static int produced(final int length, final SSLEngineResult result)
    {
        return length == result.bytesConsumed() && result.bytesProduced() > 0 ? result.bytesProduced() : FAILED;
    }
}
