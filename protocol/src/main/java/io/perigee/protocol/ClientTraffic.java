package io.perigee.protocol;

/**
 * The messages of a client, or of one of its connections.
 *
 * @param written          messages that it has sent, also refused ones.
 * @param writtenPerSecond in the last second.
 * @param read             messages that it has received.
 * @param readPerSecond    in the last second.
 * @param lag              messages of its queues that it has not handled.
 * @param lagBytes         bytes of the log that its readers in log order have not passed.
 */
public record ClientTraffic(
    long written, long writtenPerSecond, long read, long readPerSecond, long lag, long lagBytes)
{
    /** No messages. */
    public static final ClientTraffic NONE = new ClientTraffic(0, 0, 0, 0, 0, 0);

    /** The sum of both. */
    public ClientTraffic plus(final ClientTraffic other)
    {
        return new ClientTraffic(written + other.written, writtenPerSecond + other.writtenPerSecond,
            read + other.read, readPerSecond + other.readPerSecond, lag + other.lag, lagBytes + other.lagBytes);
    }
}
