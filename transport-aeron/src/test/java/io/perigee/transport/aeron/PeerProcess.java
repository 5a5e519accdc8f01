package io.perigee.transport.aeron;

import io.perigee.process.ChildProcess;
import io.perigee.process.JavaCommand;
import io.perigee.process.TemporaryDirectory;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.Lane;
import io.perigee.transport.LinkAcceptor;
import io.perigee.transport.aeron.driver.DriverDirectories;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import static io.perigee.transport.aeron.AeronClientContext.CHANNEL;
import static io.perigee.transport.aeron.AeronServerContext.REQUEST_PORT;
import static io.perigee.transport.aeron.driver.MediaDriverContext.CLIENT_LIVENESS_TIMEOUT;
import static io.perigee.transport.aeron.driver.MediaDriverContext.DIRECTORY;
import static io.perigee.transport.aeron.driver.MediaDriverContext.IMAGE_LIVENESS_TIMEOUT;

/**
 * A client or a server in a process of its own, to be stopped and killed. The client says hello about every
 * millisecond, and opens another link whenever one has ended, of which it writes a line. The server just listens.
 */
public final class PeerProcess extends ChildProcess
{
    static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final String SERVER = "SERVER";

    private final TemporaryDirectory directory;

    private PeerProcess(final List<String> prefix, final String classPath, final String... args)
    {
        this(new TemporaryDirectory("peer"), Stream.concat(prefix.stream(), JavaCommand.of(classPath,
            List.of("-XX:TieredStopAtLevel=1", "-Xmx64m"), PeerProcess.class.getName(), List.of(args)).stream()));
    }

    private PeerProcess(final TemporaryDirectory directory, final Stream<String> command)
    {
        super("the peer", command.toList(), directory.resolve("output"));
        this.directory = directory;
    }

    static PeerProcess launchClient(final BrokerAddress address, final ChannelPreference preference)
    {
        return launchClient(address, preference, List.of(), CLASS_PATH);
    }

    /**
     * @param prefix    command that runs the one of the client, such as {@code setpriv}.
     * @param classPath that its user can read.
     */
    static PeerProcess launchClient(
        final BrokerAddress address,
        final ChannelPreference preference,
        final List<String> prefix,
        final String classPath)
    {
        return new PeerProcess(
            prefix,
            classPath,
            preference.name(),
            String.valueOf(address.bootIdHigh()),
            String.valueOf(address.bootIdLow()),
            address.driverDirectory(),
            address.host(),
            String.valueOf(address.requestPort()),
            String.valueOf(address.controlPort()));
    }

    static PeerProcess launchServer(final int port, final String driverDirectory)
    {
        return launchServer(port, driverDirectory, List.of());
    }

    static PeerProcess launchServer(final int port, final String driverDirectory, final List<String> prefix)
    {
        return new PeerProcess(prefix, CLASS_PATH, SERVER, String.valueOf(port), driverDirectory);
    }

    /** Where a server of this host is found. */
    static BrokerAddress addressOfServer(final int port, final String driverDirectory)
    {
        final BootId bootId = BootId.current();
        return new BrokerAddress(bootId.high(), bootId.low(), driverDirectory, "127.0.0.1", port, port + 1);
    }

    /**
     * The client or the server.
     *
     * @param args preference and address, or {@code SERVER}, port and directory.
     * @throws InterruptedException never.
     */
    public static void main(final String[] args) throws InterruptedException
    {
        if (SERVER.equals(args[0]))
        {
            serve(Integer.parseInt(args[1]), args[2]);
        }
        else
        {
            sayHello(args);
        }
    }

    private static void serve(final int port, final String driverDirectory) throws InterruptedException
    {
        final AeronServerContext context = new AeronServerContext()
            .set(REQUEST_PORT, port)
            .errorHandler((throwable) -> System.out.println("error: " + throwable))
            .driverLostHandler(() -> System.out.println("lost"));
        context.driver()
            .set(DIRECTORY, driverDirectory)
            .set(CLIENT_LIVENESS_TIMEOUT, TimeUnit.SECONDS.toNanos(2))
            .set(IMAGE_LIVENESS_TIMEOUT, TimeUnit.SECONDS.toNanos(2));
        final TransportPair.Recorder recorder = new TransportPair.Recorder();
        try (AeronServerTransport transport = AeronServerTransport.launch(context);
            LinkAcceptor acceptor = transport.listen(Lane.REQUEST))
        {
            System.out.println("ready");
            boolean isSilent = true;
            while (true)
            {
                acceptor.poll(recorder, 10);
                if (isSilent && !recorder.frames.isEmpty())
                {
                    isSilent = false;
                    System.out.println("first frame");
                }
                recorder.frames.clear();
                Thread.sleep(1);
            }
        }
    }

    private static void sayHello(final String[] args) throws InterruptedException
    {
        final BrokerAddress address = new BrokerAddress(
            Long.parseLong(args[1]), Long.parseLong(args[2]), args[3], args[4],
            Integer.parseInt(args[5]), Integer.parseInt(args[6]));
        final AeronClientContext context = new AeronClientContext()
            .set(CHANNEL, ChannelPreference.valueOf(args[0]));
        context.driver().set(CLIENT_LIVENESS_TIMEOUT, TimeUnit.SECONDS.toNanos(2));
        final UnsafeBuffer hello = TransportPair.bytes("hello");
        final UnsafeBuffer empty = new UnsafeBuffer(new byte[0]);
        try (AeronClientTransport transport = AeronClientTransport.launch(context))
        {
            ClientLink link = transport.connect(address, Lane.REQUEST);
            while (true)
            {
                link.poll(TransportPair.IGNORE, 10);
                link.offer(hello, 0, 5, empty, 0, 0);
                if (link.isClosed())
                {
                    link.poll(TransportPair.IGNORE, 10);
                    System.out.println("ended: " + link.explanation());
                    link = transport.connect(address, Lane.REQUEST);
                }

                Thread.sleep(1);
            }
        }
    }

    /** A prefix may have started it as a child. */
    @Override
    public long pid()
    {
        return ProcessHandle.of(super.pid()).flatMap((first) -> first.descendants().reduce((parent, child) -> child))
            .map(ProcessHandle::pid).orElse(super.pid());
    }

    @Override
    public void close()
    {
        if (isAlive())
        {
            ProcessHandle.of(pid()).ifPresent(ProcessHandle::destroyForcibly);
        }
        kill();
        directory.close();
        DriverDirectories.sweep(DriverDirectories.newDirectory((throwable) -> {}));
    }
}
