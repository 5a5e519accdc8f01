package io.perigee.server.warmup;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.nameserver.RegistrationContext;
import io.perigee.protocol.access.Principal;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.protocol.access.SystemTopics;
import io.perigee.server.FreePorts;
import io.perigee.server.NameServerProcess;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.access.Authority;
import io.perigee.server.access.SecretFile;
import io.perigee.server.terminal.CommandException;
import io.perigee.transport.aeron.AeronServerContext;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import org.agrona.CloseHelper;

import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A small broker, or a Raft group of two: a leader and a follower. Nothing of it is in shared memory, which the clients
 * of the real server may need.
 */
final class ScratchServers implements AutoCloseable
{
    static final String BROKER = BrokerContext.NAME.defaultText();
    static final int SEGMENT_LENGTH = 4 * 1024 * 1024;
    /** Periodic work runs this often, so that the first compiler has taken it at the end. */
    static final long PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Not the usual loopback address, if there is another: a real server may be about to bind the same port there. */
    private static final String HOST = FreePorts.isLocal("127.0.0.2") ? "127.0.0.2" : "127.0.0.1";
    private static final String CLUSTER = "warm-up";
    private static final String ACCESS = "access";
    private static final int PORTS = 5;
    private static final long LOG_LENGTH = 8L * SEGMENT_LENGTH;
    private static final int MAX_MESSAGE_LENGTH = 64 * 1024;
    private static final int MAX_COUNT = 16;

    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final PerigeeServerContext real;
    private final Path directory;
    /** Null for plain UDP. */
    private Authority authority;
    private int port;

    ScratchServers(final PerigeeServerContext real, final Path directory)
    {
        this.real = real;
        this.directory = directory;
    }

    /** Start the servers, without waiting until they are ready. */
    void start(final boolean isGroup, final BooleanSupplier isOver)
    {
        authority = SecurityMode.OFF == real.securityMode() ? null : newAuthority();
        port = FreePorts.find(HOST, PORTS);
        if (!isGroup)
        {
            started.push(PerigeeServer.launch(broker(0).set(PerigeeServerContext.PORT, port)));
            return;
        }

        started.push(NameServerProcess.launch(
            context(Principal.Kind.NAMESERVER).set(PerigeeServerContext.PORT, port), Writer.nullWriter()));
        for (int id = 1; id <= 2 && !isOver.getAsBoolean(); id++)
        {
            started.push(PerigeeServer.launch(broker(id)
                .set(PerigeeServerContext.NAMESERVERS, nameServer())
                .set(BrokerContext.MEMBERS, "1=" + HOST + ":" + (port + 1) + ",2=" + HOST + ":" + (port + 3))
                .set(BrokerContext.MEMBER_ID, id)
                .set(BrokerContext.LEVEL, real.get(BrokerContext.LEVEL))));
        }
    }

    Path directory()
    {
        return directory;
    }

    /** Null for plain UDP. */
    Path clientCredentials()
    {
        return null == authority ? null : directory.resolve(ACCESS).resolve(Authority.ADMIN_FILE);
    }

    String nameServer()
    {
        return HOST + ":" + port;
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(started);
    }

    private PerigeeServerContext broker(final int id)
    {
        return context(Principal.Kind.BROKER)
            .topic(SystemTopics.warmUp(BROKER), SystemTopics.WARM_UP_QUEUES)
            .set(BrokerContext.FLUSH_MODE, real.get(BrokerContext.FLUSH_MODE))
            .set(BrokerContext.THREADING, real.get(BrokerContext.THREADING))
            .set(BrokerContext.KEEP_ALIVE_INTERVAL, PERIOD_NS)
            .set(BrokerContext.OFFSETS_INTERVAL, PERIOD_NS)
            .set(RegistrationContext.BEAT_INTERVAL, PERIOD_NS)
            .set(RegistrationContext.RESEND_INTERVAL, PERIOD_NS)
            .set(MediaDriverContext.TIMER_INTERVAL, PERIOD_NS)
            .set(BrokerContext.MAX_MESSAGE_LENGTH, MAX_MESSAGE_LENGTH)
            .set(BrokerContext.MAX_SESSIONS, MAX_COUNT)
            .set(BrokerContext.MAX_TOPICS, MAX_COUNT)
            .set(BrokerContext.MAX_QUEUES, MAX_COUNT)
            .set(BrokerContext.MAX_QUEUES_PER_TOPIC, MAX_COUNT)
            .set(JournalContext.DIRECTORY, directory.resolve("data-" + id))
            .set(JournalContext.IS_TRIAL, true)
            // With the same id, the follower need not restart to adopt the leader's log.
            .set(JournalContext.NEW_LOG_ID, 1L)
            .set(JournalContext.SEGMENT_LENGTH, SEGMENT_LENGTH)
            .set(JournalContext.RETENTION_LENGTH, LOG_LENGTH)
            .set(JournalContext.METADATA_RESERVE, SEGMENT_LENGTH)
            .set(JournalContext.DISK_RESERVE, 0L)
            .set(MediaDriverContext.DIRECTORY, directory.resolve("driver-" + id).toString());
    }

    /** With the real credentials, a scratch broker could be taken for the real one. */
    private Authority newAuthority()
    {
        try
        {
            return Authority.init(directory.resolve(ACCESS), CLUSTER);
        }
        catch (final CommandException ex)
        {
            real.warningHandler().accept("the warm-up leaves out TLS: " + ex.getMessage());
            return null;
        }
    }

    private String credentials(final Principal.Kind kind)
    {
        final Path file = directory.resolve(kind + ".pem");
        if (Files.notExists(file))
        {
            SecretFile.write(file, authority.issue(kind, BROKER).text());
        }
        return file.toString();
    }

    private PerigeeServerContext context(final Principal.Kind kind)
    {
        return new PerigeeServerContext().ignoreProperties()
            .set(PerigeeServerContext.CREDENTIALS, null == authority ? "" : credentials(kind))
            .set(RegistrationContext.CLUSTER, CLUSTER)
            .set(AeronServerContext.BIND_HOST, HOST)
            .set(PerigeeServerContext.HTTP_ADDRESS, "off");
    }
}
