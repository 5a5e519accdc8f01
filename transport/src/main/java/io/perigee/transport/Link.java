package io.perigee.transport;

import io.perigee.protocol.PathStatus;
import io.perigee.protocol.access.Identity;

/**
 * One two-way session of the transport between a client and a server, seen from either end. A link delivers every
 * frame in order or ends; it never skips one and never resumes. The sessions above it check liveness.
 * <p>
 * One agent writes to a link, and one agent polls it (possibly the same). {@link #isConnected()},
 * {@link #isClosed()} and {@link #close()} may be called by any thread.
 */
public interface Link extends FrameSink, AutoCloseable
{
    /**
     * Identifies the link within this process.
     *
     * @return a number that is never reused.
     */
    long id();

    /**
     * Whether both directions were connected recently. Advisory: only the result of a write is reliable.
     *
     * @return true once frames can be written.
     */
    boolean isConnected();

    /**
     * Whether the link has ended, by either side or by the transport.
     *
     * @return true if nothing can be written any more.
     */
    boolean isClosed();

    /**
     * Whether frames have arrived that were not polled yet. A session does not time out as long as there are some.
     *
     * @return true if a poll would deliver something.
     */
    boolean hasUnread();

    /**
     * Whether the other end is on this host. For the server's end only; may make system calls.
     *
     * @return false if it is on another host, or that is not known.
     */
    default boolean isLocal()
    {
        return false;
    }

    /** Whether the frames travel through shared memory, whose file mode authenticates the other end. */
    default boolean isSharedMemory()
    {
        return false;
    }

    /**
     * The identity that the other end has proved with TLS. Any thread; constant once frames can be exchanged.
     *
     * @return null for shared memory and plain UDP.
     */
    default Identity identity()
    {
        return null;
    }

    /** The address of the other end, for the audit log; empty if it is not known. For the server's end only. */
    default String source()
    {
        return "";
    }

    /**
     * The network from this end to the other. For the server's end only; any thread.
     *
     * @return null in shared memory, and until it was measured.
     */
    default PathStatus sendPath()
    {
        return null;
    }

    /** The network from the other end to this one, as the other end has reported it; otherwise as {@link #sendPath}. */
    default PathStatus receivePath()
    {
        return null;
    }

    /**
     * The session object that the polling agent has attached to this link, so that frames need no look-up.
     *
     * @return the last argument of {@link #attachment(Object)}, or null.
     */
    Object attachment();

    /**
     * Attach a session object to this link. Called by the polling agent only.
     *
     * @param attachment returned by {@link #attachment()}.
     */
    void attachment(Object attachment);

    /**
     * End the link. Frames that were written but not read yet may be lost. Idempotent; does not wait.
     */
    @Override
    void close();
}
