package io.perigee.transport.aeron;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The buffer users of one connection. Their handlers and claims run application code on Aeron's buffers, for any length
 * of time, and an access to an unmapped buffer ends the JVM. Thread-safe.
 */
final class BufferUsers
{
    private final Queue<BufferUser> users = new ConcurrentLinkedQueue<>();
    /** The conductor's thread only. */
    private BufferUser suspect;

    void add(final BufferUser user)
    {
        users.removeIf((other) -> user == other || other.isFinished());
        users.add(user);
    }

    boolean isAnyInBuffer()
    {
        return users.stream().anyMatch(BufferUser::isInBuffer);
    }

    boolean isAnyOwnedByOtherThread()
    {
        return users.stream().anyMatch(BufferUser::isOwnedByOtherThread);
    }

    /** Whether a handler was in a stream that has ended, in this call and in the previous one. */
    boolean hasBlockedHandler()
    {
        if (null != suspect && suspect.isInClosedImage())
        {
            return true;
        }

        suspect = null;
        for (final BufferUser user : users)
        {
            suspect = user.isInClosedImage() ? user : suspect;
        }
        return false;
    }
}
