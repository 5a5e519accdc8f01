package io.perigee.testkit;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.journal.JournalContext;
import io.perigee.journal.inspect.JournalBackup;
import io.perigee.journal.log.LogIdentity;
import io.perigee.journal.storage.FileStorageIo;
import io.perigee.pipeline.IdleStrategyKind;
import io.perigee.platform.thread.PlacementException;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.transport.TransportException;
import io.perigee.transport.aeron.AeronServerContext;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import org.agrona.IoUtil;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

import static io.perigee.protocol.ErrorCode.ADDRESS_IN_USE;
import static io.perigee.testkit.TestkitError.Code.BROKER_FAILED;

/**
 * A real broker with its NameServer in this JVM, on free ports of the loopback interface. All its files, also those of
 * Aeron, are in one temporary directory. Usually {@link PerigeeTest} starts and closes it. Thread-safe.
 */
public final class EmbeddedBroker implements AutoCloseable
{
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);
    private static final int PORT_ATTEMPTS = 5;
    private static final int MAX_RESTORED_LENGTH = 4 * 1024 * 1024;
    private static final int TERM_LENGTH = 128 * 1024;
    private static final int COUNTERS_LENGTH = 1024 * 1024;

    private final Path directory;
    private final PerigeeServer server;
    private final OpenClients clients;
    private boolean isClosed;

    EmbeddedBroker(final Setup setup)
    {
        this(setup, (data) -> {});
    }

    private EmbeddedBroker(final Setup setup, final Consumer<Path> fillData)
    {
        directory = newDirectory();
        try
        {
            fillData.accept(directory.resolve("data"));
            server = launch(setup);
        }
        catch (final RuntimeException | Error ex)
        {
            IoUtil.delete(directory.toFile(), true);
            throw ex;
        }
        // A client may name the host in another way.
        final Pattern port = Pattern.compile(nameServer().substring(nameServer().lastIndexOf(':')) + "\\b");
        clients = new OpenClients(
            (context) -> port.matcher(context.nameServers()).find(), () -> directory.resolve("clients"));
        try
        {
            setup.complete(nameServer());
        }
        catch (final RuntimeException ex)
        {
            close();
            throw failed(ex);
        }
    }

    /**
     * Start a broker without the annotation, for instance one for all tests of a class.
     *
     * @param topics as in {@link PerigeeTest#topics()}.
     * @return the broker, which is ready for clients.
     */
    public static EmbeddedBroker start(final String... topics)
    {
        return new EmbeddedBroker(new Setup(List.of(topics), List.of()));
    }

    /** The address to give to clients, as HOST:PORT. */
    public String nameServer()
    {
        return server.nameServer();
    }

    /** The directory of its files; the server's log is {@code data/logs/server.log}. */
    public Path directory()
    {
        return directory;
    }

    /**
     * Stop the broker and delete its directory. Idempotent.
     *
     * @throws TestkitError if one of its clients was still running, or the broker had failed.
     */
    @Override
    public synchronized void close()
    {
        if (isClosed)
        {
            return;
        }

        isClosed = true;
        final TestkitError leak;
        try (server)
        {
            leak = clients.close((context) -> false);
        }
        finally
        {
            IoUtil.delete(directory.toFile(), true);
        }

        if (null != server.fault() || null != leak)
        {
            throw null == server.fault() ? leak : failed(server.fault());
        }
    }

    /** Start with a copy of a backup or data directory, whatever its age. */
    static EmbeddedBroker restore(final Path backup)
    {
        final Setup setup = new Setup(List.of(), List.of());
        final FileStorageIo files = new FileStorageIo();
        final LogIdentity identity = LogIdentity.read(files, backup);
        if (null == identity)
        {
            throw new TestkitError(TestkitError.Code.SETUP_INVALID, backup + " is not a backup",
                "name a directory that 'perigee journal backup' has written");
        }
        setup.set(JournalContext.SEGMENT_LENGTH, identity.segmentLength()).set(JournalContext.RETENTION_TIME, 0L)
            .set(BrokerContext.MAX_MESSAGE_LENGTH, Math.min(MAX_RESTORED_LENGTH, identity.segmentLength() / 2));
        if (!identity.brokerName().isEmpty())
        {
            setup.set(BrokerContext.NAME, identity.brokerName());
        }

        return new EmbeddedBroker(setup, (data) -> new JournalBackup(files, backup, data, (done, all) -> true).run());
    }

    static Path newDirectory()
    {
        try
        {
            return Files.createTempDirectory("perigee-test-");
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("no directory can be created in " + System.getProperty("java.io.tmpdir") +
                ": name a writable one with -Djava.io.tmpdir", ex);
        }
    }

    /** Another JVM may bind a free port before this one does. */
    private PerigeeServer launch(final Setup setup)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return awaitReady(PerigeeServer.launch(context(setup)));
            }
            catch (final IllegalArgumentException ex)
            {
                throw Setup.refused(ex);
            }
            catch (final PlacementException ex)
            {
                throw failed(ex);
            }
            catch (final TransportException ex)
            {
                if (ADDRESS_IN_USE != ex.code() || PORT_ATTEMPTS == attempt)
                {
                    throw failed(ex);
                }
            }
        }
    }

    private static PerigeeServer awaitReady(final PerigeeServer launched)
    {
        if (!launched.awaitReady(START_TIMEOUT))
        {
            launched.close();
            throw failed(launched.fault());
        }

        return launched;
    }

    private PerigeeServerContext context(final Setup setup)
    {
        final PerigeeServerContext context = new PerigeeServerContext().ignoreProperties()
            .set(BrokerContext.FLUSH_MODE, FlushMode.ASYNC)
            .set(BrokerContext.IDLE_STRATEGY, IdleStrategyKind.BACKOFF)
            .setAll(setup)
            .set(PerigeeServerContext.PORT, 0)
            .set(PerigeeServerContext.HTTP_ADDRESS, "off")
            .set(JournalContext.DIRECTORY, directory.resolve("data"))
            .set(JournalContext.IS_TRIAL, true)
            .set(AeronServerContext.ACK_TERM_LENGTH, TERM_LENGTH)
            .set(AeronServerContext.DELIVERY_TERM_LENGTH, TERM_LENGTH)
            .set(MediaDriverContext.COUNTERS_LENGTH, COUNTERS_LENGTH)
            .set(MediaDriverContext.DIRECTORY, directory.resolve("aeron").toString());
        setup.topics.forEach(context::topic);

        return context;
    }

    private static TestkitError failed(final Throwable cause)
    {
        return new TestkitError(BROKER_FAILED,
            "The embedded broker " + (null == cause ? "did not get ready" : "has failed (" + cause.getMessage() + ")"),
            "check the settings of the test, and the free space in java.io.tmpdir", cause);
    }
}
