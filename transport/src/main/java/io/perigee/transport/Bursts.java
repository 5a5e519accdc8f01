package io.perigee.transport;

/**
 * Lets the writer of a link keep frames for as long as the transport would keep them before it sends a datagram.
 */
public interface Bursts
{
    /** Of a link whose frames must be written at once. */
    Bursts NONE = new Bursts()
    {
    };

    /** Add an action that writes the kept frames to the link. Any thread runs it before each send; it must not wait. */
    default void addFlush(final Runnable flush)
    {
    }

    default void removeFlush(final Runnable flush)
    {
    }

    /**
     * Announce a frame that the writer has kept.
     *
     * @return true if a send will follow without a further call; false if the frame must be written now.
     */
    default boolean tryJoin()
    {
        return false;
    }
}
