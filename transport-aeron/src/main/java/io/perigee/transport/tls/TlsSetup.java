package io.perigee.transport.tls;

import io.perigee.platform.thread.SharedThread;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * What the links of an acceptor or connector share.
 *
 * @param security    of the transport.
 * @param engines     is called in the background.
 * @param background  runs the steps of handshakes and the reports of refusals. A link has one step there at most.
 * @param wake        rings the polling thread after such a step.
 * @param bytesPerKey after which the client of a link starts another handshake in it.
 */
record TlsSetup(LinkSecurity security, TlsEngine.Factory engines, Executor background, Runnable wake, long bytesPerKey)
    implements AutoCloseable
{
    /** AES-GCM is safe up to 2^38 bytes, the JDK updates its key at 2^37, and tcnative has no call for an update. */
    private static final long BYTES_PER_KEY = 1L << 35;

    /** Starts the thread now: one that a hot thread started would inherit its core. */
    static TlsSetup withThread(final LinkSecurity security, final Runnable wake)
    {
        final ThreadPoolExecutor background = new ThreadPoolExecutor(
            1, 1, 0, TimeUnit.SECONDS, new LinkedTransferQueue<>(), TlsSetup::newThread, (task, pool) -> task.run());
        background.execute(TlsLibrary::factory);
        return new TlsSetup(security,
            (credentials, isServer) -> TlsLibrary.factory().create(credentials, isServer),
            background, wake, BYTES_PER_KEY);
    }

    @Override
    public void close()
    {
        if (background instanceof ExecutorService service)
        {
            service.shutdown();
        }
    }

    private static Thread newThread(final Runnable tasks)
    {
        final Thread thread = SharedThread.create("perigee-tls", tasks);
        thread.setDaemon(true);
        return thread;
    }
}
