package io.perigee.transport.tls;

import io.netty.internal.tcnative.CertificateVerifier;
import io.netty.internal.tcnative.SSL;
import io.netty.internal.tcnative.SSLContext;
import io.perigee.protocol.access.Identity;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLException;

/**
 * BoringSSL, called without Netty's engine so that a record allocates nothing. {@link TlsLibrary} loads it first.
 */
final class BoringSslEngine implements TlsEngine
{
    /** Holds the flight that BoringSSL writes while it reads one. */
    private static final int FLIGHT_BUFFER_LENGTH = 8 * 1024;
    /** By their native address. */
    private static final Map<Long, BoringSslEngine> IN_HANDSHAKE = new ConcurrentHashMap<>();

    private final Credentials credentials;
    private final long ssl;
    private final long bio;
    /** Its certificate is accepted before the other end has proved that it has the key. */
    private Identity claimed;
    private RuntimeException refusal;
    private boolean isEstablished;

    private BoringSslEngine(final long context, final Credentials credentials, final boolean isServer)
        throws SSLException
    {
        this.credentials = credentials;
        ssl = SSL.newSSL(context, isServer);
        try
        {
            bio = SSL.bioNewByteBuffer(ssl, FLIGHT_BUFFER_LENGTH);
            SSL.setVerify(ssl, SSL.SSL_CVERIFY_REQUIRED, 1);
            setKey();
        }
        catch (final Exception ex)
        {
            SSL.freeSSL(ssl);
            throw new SSLException("BoringSSL cannot use the credentials", ex);
        }
    }

    /** The native context of the result has no credentials, and lasts as long as the process. */
    static Factory newFactory() throws Exception
    {
        final long context = SSLContext.make(SSL.SSL_PROTOCOL_ALL, SSL.SSL_MODE_COMBINED);
        SSLContext.setOptions(context,
            SSL.SSL_OP_NO_TLSv1 | SSL.SSL_OP_NO_TLSv1_1 | SSL.SSL_OP_NO_TLSv1_2 | SSL.SSL_OP_NO_TICKET);
        SSLContext.setSessionCacheMode(context, SSL.SSL_SESS_CACHE_OFF);
        SSLContext.setCertVerifyCallback(context, new Verifier());
        return (credentials, isServer) -> new BoringSslEngine(context, credentials, isServer);
    }

    @Override
    public byte[] handshake(final byte[] flight) throws SSLException
    {
        try (Scratch scratch = Scratch.borrow())
        {
            final UnsafeBuffer cipher = scratch.cipher();
            cipher.putBytes(0, flight);
            SSL.bioSetByteBuffer(bio, cipher.addressOffset(), flight.length, false);
            if (isEstablished)
            {
                // The JDK sends a session ticket, which takes the number of a record.
                requireWantsInput(SSL.readFromSSL(ssl, scratch.plain().addressOffset(), Scratch.LENGTH));
            }
            else
            {
                continueHandshake();
            }

            SSL.bioSetByteBuffer(bio, cipher.addressOffset(), Scratch.LENGTH, true);
            final byte[] answer = new byte[SSL.bioFlushByteBuffer(bio)];
            cipher.getBytes(0, answer);
            return answer;
        }
    }

    @Override
    public Identity peer()
    {
        return isEstablished ? claimed : null;
    }

    @Override
    public int encrypt(final Scratch scratch, final int length)
    {
        SSL.bioSetByteBuffer(bio, scratch.cipher().addressOffset(), Scratch.LENGTH, true);
        return length == SSL.writeToSSL(ssl, scratch.plain().addressOffset(), length) ?
            Scratch.LENGTH - SSL.bioLengthByteBuffer(bio) : failed();
    }

    @Override
    public int decrypt(final Scratch scratch, final int length)
    {
        SSL.bioSetByteBuffer(bio, scratch.cipher().addressOffset(), length, false);
        final int plainLength = SSL.readFromSSL(ssl, scratch.plain().addressOffset(), Scratch.LENGTH);
        return plainLength > 0 && 0 == SSL.bioLengthByteBuffer(bio) ? plainLength : failed();
    }

    @Override
    public void close()
    {
        SSL.freeSSL(ssl);
    }

    private void continueHandshake() throws SSLException
    {
        IN_HANDSHAKE.put(ssl, this);
        final int result = SSL.doHandshake(ssl);
        IN_HANDSHAKE.remove(ssl);
        isEstablished = 1 == result;
        if (!isEstablished)
        {
            requireWantsInput(result);
        }
    }

    private void requireWantsInput(final int result) throws SSLException
    {
        if (SSL.SSL_ERROR_WANT_READ != SSL.getError(ssl, result))
        {
            final String error = SSL.getLastError();
            SSL.clearError();
            if (null != refusal)
            {
                throw refusal;
            }
            throw new SSLException(error.substring(error.lastIndexOf(':') + 1));
        }
    }

    private static int failed()
    {
        SSL.clearError();
        return FAILED;
    }

    private void setKey() throws Exception
    {
        final long text = SSL.newMemBIO();
        long key = 0;
        long chain = 0;
        try
        {
            write(text, Pem.encode(credentials.key()));
            key = SSL.parsePrivateKey(text, null);
            write(text, Pem.encode(credentials.certificate()));
            chain = SSL.parseX509Chain(text);
            SSL.setKeyMaterial(ssl, chain, key);
        }
        finally
        {
            SSL.freeX509Chain(chain);
            SSL.freePrivateKey(key);
            SSL.freeBIO(text);
        }
    }

    private static void write(final long target, final String pem)
    {
        try (Scratch scratch = Scratch.borrow())
        {
            final UnsafeBuffer buffer = scratch.plain();
            SSL.bioWrite(target, buffer.addressOffset(), buffer.putStringWithoutLengthAscii(0, pem));
            buffer.setMemory(0, pem.length(), (byte)0);
        }
    }

    private static final class Verifier extends CertificateVerifier
    {
        @Override
        public int verify(final long ssl, final byte[][] chain, final String algorithm)
        {
            final BoringSslEngine engine = IN_HANDSHAKE.get(ssl);
            try
            {
                engine.claimed = engine.credentials.verify(Pem.certificate(chain[0]));
                return X509_V_OK;
            }
            catch (final RuntimeException ex)
            {
                engine.refusal = ex;
                return X509_V_ERR_CERT_REJECTED;
            }
        }
    }
}
