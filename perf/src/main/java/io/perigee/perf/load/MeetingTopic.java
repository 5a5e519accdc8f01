package io.perigee.perf.load;

import io.perigee.client.Admin;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The topic at which the hosts of a run exchange their statuses and echoes. The first host creates it, and the others
 * wait for it. Used by one thread at a time.
 */
final class MeetingTopic implements AutoCloseable, MessageHandler
{
    private static final int POLL_LIMIT = 64;

    private final UnsafeBuffer echo = new UnsafeBuffer(new byte[Long.BYTES]);
    private final String name;
    private final Consumer<HostStatus> onStatus;
    private final LongConsumer onEcho;
    private final PerigeeClient client;

    private Publisher publisher;
    private Subscriber subscriber;

    MeetingTopic(final LoadSettings settings, final Consumer<HostStatus> onStatus, final LongConsumer onEcho)
    {
        this.onStatus = onStatus;
        this.onEcho = onEcho;
        name = settings.get(LoadKey.MEETING_TOPIC);
        client = PerigeeTarget.connect(settings);
    }

    void create()
    {
        try (Admin admin = PerigeeTarget.firstBroker(client))
        {
            admin.createTopic(name, 1);
        }
    }

    /** Start again with new sessions, which also finds a topic that has replaced that of an earlier run. */
    void reopen()
    {
        CloseHelper.closeAll(null == publisher ? null : publisher::closeNow, subscriber);
        try (Admin admin = PerigeeTarget.firstBroker(client))
        {
            final boolean exists = admin.listTopics().stream().anyMatch((topic) -> name.equals(topic.name()));
            publisher = exists ? client.addPublisher(name, 0) : null;
            subscriber = exists ? client.addSubscriber(new Subscription().topic(name).fromLatest()) : null;
        }
    }

    /** A status that finds no room is dropped, because the next one replaces it. */
    void send(final HostStatus status)
    {
        try
        {
            final byte[] bytes = status.toBytes();
            publisher.offer(new UnsafeBuffer(bytes), 0, bytes.length);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    boolean sendEcho(final long intendedNs)
    {
        echo.putLong(0, intendedNs);
        return publisher.offer(echo, 0, Long.BYTES) > 0;
    }

    int poll()
    {
        return null == publisher ? 0 : publisher.poll() + subscriber.poll(this, POLL_LIMIT);
    }

    @Override
    public void onMessage(final RecordView message)
    {
        if (Long.BYTES == message.bodyLength())
        {
            onEcho.accept(message.buffer().getLong(message.bodyOffset()));
            return;
        }
        final byte[] bytes = new byte[message.bodyLength()];
        message.buffer().getBytes(message.bodyOffset(), bytes);
        try
        {
            onStatus.accept(HostStatus.read(bytes));
        }
        catch (final IOException | IllegalArgumentException ignored)
        {
            // Another program has written to the topic.
        }
    }

    void delete()
    {
        PerigeeTarget.deleteAll(client, name);
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(publisher, subscriber, client);
    }
}
