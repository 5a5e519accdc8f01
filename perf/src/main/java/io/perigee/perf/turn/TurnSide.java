package io.perigee.perf.turn;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Peer;
import io.perigee.process.ChildProcess;
import org.agrona.CloseHelper;
import org.agrona.LangUtil;

import java.io.File;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * One side of a pair, as the command sees it: a thread that does its run, the processes of that thread, and the other
 * end of its {@link TurnLink}.
 */
final class TurnSide implements AutoCloseable
{
    /** Some file systems keep the time of a change only to the second. */
    private static final long FILE_TIME_MS = 1_000;
    private static final Set<Peer> CACHING_PEERS = EnumSet.of(Peer.ARCHIVE, Peer.KAFKA, Peer.ROCKETMQ, Peer.NATS);

    private final ByteBuffer request = ByteBuffer.allocate(TurnState.LENGTH_BYTES);
    private final LoadSettings settings;
    private final Selector selector;
    private final ServerSocketChannel server;
    private final CompletableFuture<LoadResult> run;

    private Thread thread;
    private SocketChannel channel;
    private boolean isClosedByLoad;
    private List<ChildProcess> processes = List.of();
    private TurnState state;
    private boolean isWaiting;
    private long writtenBackMs;

    /** Start the run. The rig adds the directories that it chooses to the settings. */
    TurnSide(final LoadSettings settings, final Function<LoadSettings, LoadResult> rig, final Selector selector)
        throws IOException
    {
        this.settings = settings;
        this.selector = selector;
        server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        server.bind(UnixDomainSocketAddress.of(settings.get(LoadKey.TURN_SOCKET)))
            .configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
        run = CompletableFuture.supplyAsync(() -> rig.apply(settings), (task) ->
        {
            thread = new Thread(task, "perf-side");
            thread.start();
        });
    }

    String title()
    {
        return settings.get(LoadKey.SIDE);
    }

    /** Known from the first wait of the load on. */
    List<ChildProcess> processes()
    {
        return processes;
    }

    /** As of the last wait of the load. */
    TurnState state()
    {
        return state;
    }

    boolean isWaiting()
    {
        return isWaiting;
    }

    boolean isDone()
    {
        return TurnState.DONE == state.warmSteps();
    }

    /** Read the link, and return whether the run goes on with all its processes. */
    boolean poll() throws IOException
    {
        if (null == channel && null != (channel = server.accept()))
        {
            channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
            processes = ChildProcess.startedBy(thread);
        }
        try
        {
            isClosedByLoad |= null != channel && channel.read(request) < 0;
        }
        catch (final IOException ignored)
        {
            isClosedByLoad = true;
        }
        if (!request.hasRemaining())
        {
            state = TurnState.read(request);
            isWaiting = true;
        }
        return !isClosedByLoad && !run.isDone() && processes.stream().allMatch(ChildProcess::isAlive);
    }

    void startTurn(final TurnState pair)
    {
        isWaiting = false;
        try
        {
            pair.write(channel);
        }
        catch (final IOException ignored)
        {
            isClosedByLoad = true;
        }
    }

    /** Whether its log stays in the page cache, from where the kernel would write it during the other's turn. */
    boolean leavesDirtyPages()
    {
        return "async".equals(settings.get(LoadKey.FLUSH)) && CACHING_PEERS.contains(settings.get(LoadKey.PEER));
    }

    /** Force the files that the last turn has changed. A sync of the file system would also hit the other side. */
    void writeBack()
    {
        final long sinceMs = writtenBackMs - FILE_TIME_MS;
        writtenBackMs = System.currentTimeMillis();
        force(settings.get(LoadKey.DATA_DIRECTORY).toFile(), sinceMs);
    }

    /** Wait for the end of the run, and throw what its rig has thrown. */
    LoadResult result()
    {
        try
        {
            return run.join();
        }
        catch (final CompletionException exception)
        {
            LangUtil.rethrowUnchecked(exception.getCause());
            throw exception;
        }
    }

    /** Wait until its processes have ended and its data is deleted. */
    void awaitEnd()
    {
        run.exceptionally((failure) -> null).join();
    }

    /** Close the link, which ends the load. */
    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(channel, server);
    }

    private static void force(final File directory, final long sinceMs)
    {
        for (final File file : Objects.requireNonNullElse(directory.listFiles(), new File[0]))
        {
            if (file.isDirectory())
            {
                force(file, sinceMs);
            }
            else if (file.isFile() && file.lastModified() >= sinceMs)
            {
                force(file.toPath());
            }
        }
    }

    private static void force(final Path file)
    {
        try (FileChannel channel = FileChannel.open(file))
        {
            channel.force(false);
        }
        catch (final IOException ignored)
        {
            // The file is deleted, or its owner will meet the error too.
        }
    }
}
