package io.perigee.client.internal.shared;

import io.perigee.transport.ClientTransport;
import io.perigee.transport.ForwardingTransport;

/** The scope in which subscribers share log streams: a client, or all classic clients of a process. Thread-safe. */
public interface StreamSharing
{
    SharedTable<AutoCloseable> streams();

    /** The transport for a new stream, which closes it. It outlasts the client that has asked for it. */
    ClientTransport lendTransport();

    /** A subscriber starts or stops to read such a stream, whose frames do not wake the thread that polls it. */
    default void onReading(final boolean isReading)
    {
    }

    /** The scope of one client. */
    static StreamSharing of(final ClientTransport transport)
    {
        final SharedTable<AutoCloseable> streams = new SharedTable<>();
        return transport instanceof final StreamSharing ofProcess ? ofProcess : new StreamSharing()
        {
            @Override
            public SharedTable<AutoCloseable> streams()
            {
                return streams;
            }

            @Override
            public ClientTransport lendTransport()
            {
                return new ForwardingTransport(transport)
                {
                    @Override
                    public void close()
                    {
                    }
                };
            }
        };
    }
}
