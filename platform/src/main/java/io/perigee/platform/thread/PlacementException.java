package io.perigee.platform.thread;

/**
 * Threads cannot be placed on the chosen cores. The message has the reason and the fix.
 */
public final class PlacementException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    PlacementException(final String reason)
    {
        super("threads cannot be placed: " + reason);
    }
}
