package io.perigee.testkit;

import io.perigee.client.Admin;
import io.perigee.client.Bookmark;
import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Service;
import io.perigee.client.StoredMessage;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.TopicInfo;
import io.perigee.client.internal.lowlatency.relay.OriginMark;
import io.perigee.client.internal.lowlatency.relay.RelaySetup;
import io.perigee.client.internal.lowlatency.service.ArchiveReplay;
import io.perigee.client.internal.lowlatency.service.Replay;
import io.perigee.client.internal.lowlatency.service.ServiceSetup;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.Permission;
import io.perigee.protocol.ServiceNames;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.IdleStrategy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Runs a new build of a {@link Service} over recorded inputs, from the oldest usable snapshot, and compares its outputs
 * with the recorded ones. It publishes nothing. An exception of the service is thrown as in production.
 * <pre>{@code
 * ServiceReplay.ofBackup(backup, "matcher", new Subscription().topic("orders"), new Matcher()).assertSame();
 * }</pre>
 *
 * @param inputs     that were replayed.
 * @param outputs    that are equal to the recorded ones.
 * @param difference the first one; null if there is none.
 */
public record ServiceReplay(long inputs, long outputs, Difference difference)
{
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int TOPICS_AT_ONCE = 64;
    private static final int POLL_LIMIT = 256;

    /**
     * An output that differs.
     *
     * @param position of its input in the log.
     * @param input    a message, or a tick.
     * @param recorded null if the new build has an additional output.
     * @param replayed null if the new build omits the output.
     */
    public record Difference(long position, Content input, Content recorded, Content replayed)
    {
    }

    /**
     * A message. In its texts, bytes other than printable ASCII are written as {@code \xNN}.
     *
     * @param topic      of its queue.
     * @param queueId    within the topic.
     * @param flag       that its sender has set.
     * @param keys       may be empty.
     * @param properties as they are encoded.
     * @param body       in full.
     */
    public record Content(String topic, int queueId, int flag, String keys, String properties, String body)
    {
    }

    /** Replay the log of a running broker, real or simulated, up to the outputs that it has now. */
    public static ServiceReplay of(
        final PerigeeClient client, final String name, final Subscription inputs, final Service build)
    {
        return explain(client, Replay.run(setup(client, name, inputs, build), TIMEOUT));
    }

    /**
     * Replay the copies that {@code perigee relay --archive} has made of a service's inputs, its outputs and its own
     * three topics, under the same names. The service sees the positions and store times of the originals.
     *
     * @param client of the archive.
     */
    public static ServiceReplay ofArchive(
        final PerigeeClient client, final String name, final Subscription inputs, final Service build)
    {
        return explain(client, ArchiveReplay.run(setup(client, name, inputs, build), TIMEOUT));
    }

    /** Replay a backup or data directory. An embedded broker serves a temporary copy, so the original is unchanged. */
    public static ServiceReplay ofBackup(
        final Path backup, final String name, final Subscription inputs, final Service build)
    {
        try (EmbeddedBroker broker = EmbeddedBroker.restore(backup);
            PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(broker.nameServer())))
        {
            return of(client, name, inputs, build);
        }
    }

    /**
     * Fail a test if an output differs.
     *
     * @throws AssertionError with the input and both outputs.
     */
    public void assertSame()
    {
        if (null != difference)
        {
            throw new AssertionError(String.format(
                "After %d equal outputs, one differs at position %d%n  input:    %s%n  recorded: %s%n  replayed: %s",
                outputs, difference.position, difference.input, Objects.toString(difference.recorded, "none"),
                Objects.toString(difference.replayed, "none")));
        }
    }

    private static ServiceSetup setup(
        final PerigeeClient client, final String name, final Subscription inputs, final Service build)
    {
        return new ServiceSetup(client.context(), new ServiceNames(name), inputs, build, client::addSubscriber);
    }

    private static ServiceReplay explain(final PerigeeClient client, final Replay replay)
    {
        final Replay.Difference found = replay.difference();
        if (null == found)
        {
            return new ServiceReplay(replay.inputs(), replay.outputs(), null);
        }

        try (Admin admin = client.admin(found.broker()).timeout(TIMEOUT))
        {
            final StoredMessage input = admin.messageAt(found.position());
            return new ServiceReplay(replay.inputs(), replay.outputs(), new Difference(found.position(), content(input),
                0 == found.distance() ? null : recorded(client, admin, found, input.record().term()),
                null == found.message() ? null : content(found.topic(), found.message())));
        }
    }

    /** The outputs of a step directly precede its progress message, in whichever topics they are. */
    private static Content recorded(
        final PerigeeClient client, final Admin admin, final Replay.Difference found, final long inputTerm)
    {
        final TreeMap<Long, StoredMessage> last = new TreeMap<>();
        final List<String> topics = admin.listTopics().stream()
            .filter((topic) -> Permission.isReadable(topic.permission())).map(TopicInfo::name)
            .filter((topic) -> !topic.endsWith(RelaySetup.BOOKMARK_SUFFIX)).toList();
        for (int i = 0; i < topics.size(); i += TOPICS_AT_ONCE)
        {
            final Subscription subscription = new Subscription().broker(found.broker())
                .from(new Bookmark(found.logId(), inputTerm, found.position(), 0));
            topics.stream().skip(i).limit(TOPICS_AT_ONCE).forEach(subscription::topic);
            try (Subscriber subscriber = client.addSubscriber(subscription))
            {
                read(client.context(), subscriber, found, last);
            }
        }
        return last.isEmpty() ? null : content(last.firstEntry().getValue());
    }

    private static void read(
        final ClientContext context,
        final Subscriber subscriber,
        final Replay.Difference found,
        final TreeMap<Long, StoredMessage> last)
    {
        final IdleStrategy idle = context.idleStrategy().get();
        final MessageHandler handler = (message) ->
        {
            if (message.position() < found.step())
            {
                last.put(message.position(),
                    new StoredMessage(subscriber.topic(message.topicId()), subscriber.broker(), message));
            }
            if (last.size() > found.distance())
            {
                last.pollFirstEntry();
            }
        };
        while (subscriber.bookmarkPosition() < found.step() && 0 != subscriber.lagBytes())
        {
            subscriber.awaitConnected(TIMEOUT);
            idle.idle(subscriber.poll(handler, POLL_LIMIT));
        }
    }

    private static Content content(final StoredMessage stored)
    {
        final RecordView message = Objects.requireNonNullElse(OriginMark.original(stored.record()), stored.record());
        final DirectBuffer bytes = message.buffer();
        return new Content(stored.topic(), message.queueId(), message.userFlag(),
            text(bytes, message.keysOffset(), message.keysLength()),
            text(bytes, message.propertiesOffset(), message.propertiesLength()),
            text(bytes, message.bodyOffset(), message.bodyLength()));
    }

    private static Content content(final String topic, final OutgoingMessage message)
    {
        final ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
        message.copyPayload(bytes, 0);
        return new Content(topic, message.queueId(), message.userFlag(), text(bytes, 0, message.keysLength()),
            text(bytes, message.keysLength(), message.propertiesLength()),
            text(bytes, message.keysLength() + message.propertiesLength(), message.bodyLength()));
    }

    private static String text(final DirectBuffer bytes, final int offset, final int length)
    {
        final StringBuilder text = new StringBuilder();
        for (int i = offset; i < offset + length; i++)
        {
            final byte value = bytes.getByte(i);
            final boolean isPrintable = value >= ' ' && value <= '~';
            text.append(isPrintable ? Character.toString(value) : "\\x" + HexFormat.of().toHexDigits(value));
        }
        return text.toString();
    }
}
