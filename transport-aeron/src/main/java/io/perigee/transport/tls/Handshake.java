package io.perigee.transport.tls;

import io.perigee.protocol.ErrorCode;
import io.perigee.transport.Link;
import io.perigee.transport.TransportException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.ByteArrayOutputStream;
import javax.net.ssl.SSLException;

import static io.perigee.transport.tls.TlsLayout.HEADER_LENGTH;

/**
 * One handshake in a link. The polling thread moves the flights, and the background thread computes them. The server
 * answers each flight, the last one too, so that a client is refused before its link counts as connected.
 */
final class Handshake
{
    /** Of all flights of the other end together. */
    private static final int MAX_INPUT_LENGTH = 16 * 1024;
    private static final int MAX_FLIGHTS = 3;

    /** The state decides which thread owns the other fields. */
    private enum State
    {
        RECEIVING, COMPUTING, SENDING, DONE, FAILED
    }

    private final TlsSetup setup;
    private final boolean isServer;
    private final ByteArrayOutputStream input = new ByteArrayOutputStream();
    private final UnsafeBuffer header = new UnsafeBuffer(new byte[HEADER_LENGTH]);
    private volatile State state = State.RECEIVING;
    private volatile boolean isCancelled;
    private Credentials credentials;
    private TlsEngine engine;
    private TransportException failure;
    private UnsafeBuffer output;
    private int sentLength;
    private int inputLength;
    private int flights;

    /** @param credentials null for those that the file has at the first step. */
    Handshake(final TlsSetup setup, final boolean isServer, final Credentials credentials)
    {
        this.setup = setup;
        this.isServer = isServer;
        this.credentials = credentials;
        if (!isServer)
        {
            startStep();
        }
    }

    /** Take a part of a flight. Returns false if the other end may not send it. */
    boolean onPart(final DirectBuffer buffer, final int offset, final int length, final boolean isLast)
    {
        inputLength += HEADER_LENGTH + length;
        if (State.RECEIVING != state || inputLength > MAX_INPUT_LENGTH || MAX_FLIGHTS == flights)
        {
            return false;
        }
        final byte[] part = new byte[length];
        buffer.getBytes(offset, part);
        input.writeBytes(part);
        if (isLast)
        {
            flights++;
            startStep();
        }
        return true;
    }

    /** Write the computed flight, as far as there is room. Returns the number of frames. */
    int send(final Link carrier)
    {
        int frames = 0;
        while (State.SENDING == state && carrier.isConnected())
        {
            final int length = Math.min(output.capacity() - sentLength, carrier.maxFrameLengthBytes() - HEADER_LENGTH);
            final boolean isLast = sentLength + length == output.capacity();
            TlsLayout.putHeader(header, 0, 0, isLast ? TlsLayout.FLIGHT_END : TlsLayout.FLIGHT_PART);
            if (carrier.offer(header, 0, HEADER_LENGTH, output, sentLength, length) < 0)
            {
                break;
            }
            frames++;
            sentLength += length;
            if (isLast)
            {
                state = isServer && null != engine.peer() ? State.DONE : State.RECEIVING;
            }
        }
        return frames;
    }

    boolean awaitsFlight()
    {
        return State.RECEIVING == state;
    }

    boolean isDone()
    {
        return State.DONE == state;
    }

    /** Null unless the handshake has failed. */
    TransportException failure()
    {
        return State.FAILED == state ? failure : null;
    }

    /** Of a handshake that is done; the caller closes it. */
    TlsEngine engine()
    {
        return engine;
    }

    /** Of a handshake that is done. */
    Credentials credentials()
    {
        return credentials;
    }

    /** Release the engine, without waiting for a step that uses it. */
    void cancel()
    {
        isCancelled = true;
        setup.background().execute(this::closeEngine);
    }

    private void startStep()
    {
        state = State.COMPUTING;
        setup.background().execute(this::step);
    }

    private synchronized void step()
    {
        if (!isCancelled)
        {
            state = compute();
            setup.wake().run();
        }
    }

    private State compute()
    {
        try
        {
            credentials = null == credentials ? setup.security().credentials().refresh() : credentials;
            engine = null == engine ? setup.engines().create(credentials, isServer) : engine;
            final boolean isAcceptance = null != engine.peer();
            output = new UnsafeBuffer(engine.handshake(input.toByteArray()));
            sentLength = 0;
            input.reset();
            return isAcceptance ? State.DONE : State.SENDING;
        }
        catch (final SSLException | RuntimeException | LinkageError ex)
        {
            failure = ex instanceof TransportException refusal ? refusal :
                new TransportException(ErrorCode.FRAME_INVALID, "the TLS handshake failed: " + ex.getMessage());
            return State.FAILED;
        }
    }

    private synchronized void closeEngine()
    {
        if (null != engine)
        {
            engine.close();
        }
    }
}
