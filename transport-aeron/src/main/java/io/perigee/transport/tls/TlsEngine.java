package io.perigee.transport.tls;

import io.perigee.protocol.access.Identity;
import io.perigee.transport.TransportException;

import javax.net.ssl.SSLException;

/**
 * One end of a mutual TLS 1.3 connection, without resumption. One thread uses it at a time.
 */
interface TlsEngine extends AutoCloseable
{
    /** After this result the engine must not be used again. */
    int FAILED = -1;

    /** Creates an engine before its handshake. */
    @FunctionalInterface
    interface Factory
    {
        TlsEngine create(Credentials credentials, boolean isServer) throws SSLException;
    }

    /**
     * Read a whole flight of the other end, which is empty for the first step of a client.
     *
     * @return the answer, which may be empty.
     * @throws TransportException if the certificate of the other end is refused.
     */
    byte[] handshake(byte[] flight) throws SSLException;

    /** The identity of the other end; null until that has proved it. */
    Identity peer();

    /** Encrypt the start of the plain buffer as one record. Returns its length, or {@link #FAILED}. */
    int encrypt(Scratch scratch, int length);

    /** Decrypt the one record at the start of the cipher buffer. Returns the plain length, or {@link #FAILED}. */
    int decrypt(Scratch scratch, int length);

    /** Call it once. */
    @Override
    void close();
}
