package io.perigee.perf.load;

import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.perigee.journal.JournalContext;
import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.IdleStrategies;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.PeerPart;
import io.perigee.platform.thread.CoreLayout;
import io.perigee.platform.thread.ThreadPlacement;
import org.agrona.CloseHelper;
import org.agrona.collections.ArrayUtil;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentRunner;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/**
 * Aeron Archive in place of the broker, with Aeron's own media driver. Unless threads are dedicated, one thread runs
 * recorder, replayer and {@linkplain #driverThreading usually} the driver, which is fastest on two cores.
 */
final class ArchiveServer implements AutoCloseable
{
    /** The Archive and its clients share a media driver for requests, whatever carries the messages. */
    static final String CONTROL_CHANNEL = "aeron:ipc?term-length=64k";

    private final AtomicReference<AgentInvoker[]> guests = new AtomicReference<>(new AgentInvoker[0]);
    private final MediaDriver driver;
    private final Archive archive;
    private final AgentRunner runner;

    ArchiveServer(final LoadSettings settings)
    {
        this(settings, UnaryOperator.identity());
    }

    /** @param changes of the Archive's context. */
    ArchiveServer(final LoadSettings settings, final UnaryOperator<Archive.Context> changes)
    {
        final CoreLayout layout = settings.has(LoadKey.PLACED) ? ThreadPlacement.layout(CoreLayout.AUTO) : null;
        final boolean isDedicated = "dedicated".equals(settings.get(LoadKey.THREADING));
        // From level 1 on, the Archive forces each block before it publishes the recorded position.
        final int syncLevel = "sync".equals(settings.get(LoadKey.FLUSH)) ? 1 : 0;
        final ThreadingMode driverThreading = driverThreading(settings);
        driver = MediaDriver.launch(RawAeron.driverContext(settings)
            .threadingMode(driverThreading)
            .senderIdleStrategy(IdleStrategies.of(settings))
            .receiverIdleStrategy(IdleStrategies.of(settings)));
        try
        {
            archive = Archive.launch(PeerPart.ARCHIVE.applyTo(changes.apply(new Archive.Context()
                .aeronDirectoryName(driver.aeronDirectoryName())
                .mediaDriverAgentInvoker(ThreadingMode.INVOKER == driverThreading ? driver.sharedAgentInvoker() : null)
                .maxConcurrentReplays(settings.get(LoadKey.SUBSCRIBERS) + settings.get(LoadKey.WARMUP_REPLAYS))
                .archiveDir(settings.get(LoadKey.DATA_DIRECTORY).toFile())
                .segmentFileLength(new JournalContext().get(JournalContext.SEGMENT_LENGTH))
                .fileSyncLevel(syncLevel)
                .catalogFileSyncLevel(syncLevel)
                .threadingMode(isDedicated ? ArchiveThreadingMode.DEDICATED : ArchiveThreadingMode.INVOKER)
                .idleStrategySupplier(() -> IdleStrategies.of(settings))
                .controlChannelEnabled(false)
                .localControlChannel(CONTROL_CHANNEL)
                .archiveClientContext(new AeronArchive.Context().controlResponseChannel(CONTROL_CHANNEL))
                .replicationChannel(CONTROL_CHANNEL)
                .errorHandler(ArchiveServer::onError)), settings));
            runner = isDedicated ? null : start(settings, layout);
        }
        catch (final RuntimeException exception)
        {
            // The threads of the driver would keep this process alive.
            CloseHelper.quietClose(driver);
            throw exception;
        }
    }

    /**
     * The Archive invokes a driver three times for each block, and the driver reads one datagram of a socket each time.
     * If each block is forced, datagrams pile up in the sockets unless the driver has its own thread.
     */
    private static ThreadingMode driverThreading(final LoadSettings settings)
    {
        if ("dedicated".equals(settings.get(LoadKey.THREADING)))
        {
            return ThreadingMode.DEDICATED;
        }

        return Carrier.UDP == settings.get(LoadKey.CARRIER) && "sync".equals(settings.get(LoadKey.FLUSH)) ?
            ThreadingMode.SHARED : ThreadingMode.INVOKER;
    }

    /** From now on the one thread runs this too. It does not close it. */
    void alsoRun(final AgentInvoker guest)
    {
        guests.updateAndGet((others) -> ArrayUtil.add(others, guest));
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(runner, archive, driver);
    }

    /** Without a layout the thread is not placed. */
    private AgentRunner start(final LoadSettings settings, final CoreLayout layout)
    {
        final AgentRunner started = new AgentRunner(IdleStrategies.of(settings),
            ArchiveServer::onError, null, new ArchiveAgent(archive, driver, layout, guests));
        AgentRunner.startOnThread(started);
        return started;
    }

    private static void onError(final Throwable throwable)
    {
        System.err.println("archive: " + throwable);
    }

    // The conductor of the Archive may invoke the driver. Both must be closed by the thread that runs them.
    private record ArchiveAgent(
        Archive archive, MediaDriver driver, CoreLayout layout, AtomicReference<AgentInvoker[]> guests) implements Agent
    {
        @Override
        public void onStart()
        {
            if (null != layout)
            {
                ThreadPlacement.place(layout, layout.brokerCores(0));
            }
        }

        @Override
        public int doWork()
        {
            int workCount = archive.invoker().invoke();
            for (final AgentInvoker guest : guests.get())
            {
                workCount += guest.invoke();
            }

            return workCount;
        }

        @Override
        public void onClose()
        {
            CloseHelper.quietCloseAll(archive, driver);
        }

        @Override
        public String roleName()
        {
            return "archive";
        }
    }
}
