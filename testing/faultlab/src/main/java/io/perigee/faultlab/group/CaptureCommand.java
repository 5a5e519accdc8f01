package io.perigee.faultlab.group;

import io.perigee.client.Admin;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.faultlab.experiment.SkippedException;
import io.perigee.process.ChildProcess;
import io.perigee.process.Shell;
import io.perigee.protocol.access.Principal.Kind;
import io.perigee.transport.aeron.AeronClientContext;
import org.agrona.concurrent.UnsafeBuffer;
import picocli.CommandLine.Command;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The experiment {@code capture}: the traffic of a secured group must not show the contents of messages.
 */
@Command(
    name = "capture",
    description = "Capture the traffic at the loopback ports of a Raft group under load, while it stores and " +
    "delivers messages with markers in body, key and property. With --secure the capture must contain no marker; " +
    "without, those of every hop. Needs root and tcpdump.",
    mixinStandardHelpOptions = true)
public final class CaptureCommand extends GroupFaultCommand
{
    private static final String TOPIC = "capture";
    private static final String BODY = "marker-of-body";
    private static final String KEY = "marker-of-key";
    private static final String PROPERTY = "marker-of-property";
    private static final int MESSAGES = 5_000;
    /** A marker may be divided between two datagrams. */
    private static final double MIN_VISIBLE_SHARE = 0.95;

    private int sent;
    private int received;

    @Override
    protected long count()
    {
        group.require(!group.links().isImpaired(), "links cannot be impaired, because the capture is of loopback");
        if (!Shell.isRoot() || !Shell.has("tcpdump"))
        {
            throw new SkippedException("root and tcpdump");
        }
        return 1;
    }

    @Override
    public void inject(final GroupRig rig, final ExperimentRun run)
    {
        final String traffic = capture(rig);
        // To the leader, to each follower, and to the subscriber.
        final long copies = (group.nodes(minNodes()) + 1L) * MESSAGES;
        run.counts().add("bytes captured", traffic.length());
        if (traffic.length() < copies * (BODY + KEY + PROPERTY).length())
        {
            throw new AssertionError("the capture is too short to hold the messages");
        }
        for (final String marker : List.of(BODY, KEY, PROPERTY))
        {
            final long count = Pattern.compile(marker).matcher(traffic).results().count();
            run.counts().add("times " + marker, count);
            if (group.isSecure() ? count > 0 : count < MIN_VISIBLE_SHARE * copies)
            {
                throw new AssertionError("the capture shows " + count + " of " + copies + " copies of " + marker);
            }
        }
    }

    private String capture(final GroupRig rig)
    {
        final Path file = rig.file("traffic.pcap");
        final List<String> command = List.of("tcpdump", "-i", "lo", "-n", "-p", "-B", "65536", "-w", "-",
            "host 127.0.0.1 and portrange " + rig.portRange());
        try (ChildProcess tcpdump = new ChildProcess("tcpdump", Shell.found(command), file, rig.file("tcpdump.out")))
        {
            tcpdump.await(() -> tcpdump.errors().contains("listening on"), GroupRig.TIMEOUT);
            exchangeMarkers(rig);
            rig.awaitRecovery();
            tcpdump.terminate();
            if (!tcpdump.errors().contains("\n0 packets dropped by kernel"))
            {
                throw new AssertionError("the capture is incomplete" + tcpdump.tail());
            }
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private void exchangeMarkers(final GroupRig rig)
    {
        final OutgoingMessage message = new OutgoingMessage()
            .keys(ascii(KEY), 0, KEY.length()).property("note", PROPERTY).body(ascii(BODY), 0, BODY.length());
        try (PerigeeClient client = PerigeeClient.connect(rig.newContext(Kind.USER, new AeronClientContext()));
            Admin admin = client.admin(GroupRig.NAME);
            Publisher publisher = client.addIdempotentPublisher(TOPIC, GroupRig.NAME, 0);
            Subscriber subscriber = client.addSubscriber(new Subscription().topic(TOPIC).fromEarliest()))
        {
            admin.timeout(GroupRig.TIMEOUT).createTopic(TOPIC, 1);
            rig.await(() ->
            {
                publisher.poll();
                while (sent < MESSAGES && publisher.offer(message) > 0)
                {
                    sent++;
                }
                received += subscriber.poll((record) -> {}, MESSAGES);
                return MESSAGES == received;
            }, "the marked messages do not arrive");
        }
    }

    private static UnsafeBuffer ascii(final String text)
    {
        return new UnsafeBuffer(text.getBytes(StandardCharsets.US_ASCII));
    }
}
