package io.perigee.perf.load;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.Subscription;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.PeerPart;
import io.perigee.perf.scenario.UseCase;
import io.perigee.process.RunException;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * NATS JetStream through its Java client. Each queue is a stream in files, so that the queues are written and synced at
 * the same time. In place of watch lists, each venue of the {@link Market} has a stream for its prefix, which is faster
 * than filtered consumers of one stream. The consumers are the cheapest kind: pushed, in memory, without
 * acknowledgements, on one connection. Only those that start late have flow control.
 */
final class NatsTarget extends LoadTarget
{
    private static final String ACKS = "acks";
    private static final String SEQUENCE_FIELD = "\"seq\":";
    private static final Duration HEARTBEAT = Duration.ofSeconds(5);

    private final AtomicInteger producerCount = new AtomicInteger();
    private final boolean isMarket;
    private final int streams;
    private final String[] subjects;
    private final Connection receiver;

    NatsTarget(final LoadSettings settings)
    {
        super(settings);
        isMarket = UseCase.PUB_SUB != settings.get(LoadKey.USE_CASE);
        streams = isMarket ? Market.VENUES : traffic.topics() * traffic.queues();
        subjects = isMarket ? Market.keys(0, Market.KEYS) :
            IntStream.range(0, streams).mapToObj(NatsTarget::name).toArray(String[]::new);
        awaitServer();
        receiver = connect(PeerPart.CONSUMER);
        try
        {
            for (int i = 0; i < streams; i++)
            {
                receiver.jetStreamManagement().addStream(StreamConfiguration.builder().name(name(i))
                    .subjects(isMarket ? Market.prefixOf(i) : name(i)).storageType(StorageType.File).build());
            }
        }
        catch (final IOException | JetStreamApiException ex)
        {
            throw new RunException("NATS did not create the streams: " + ex.getMessage(), ex);
        }
    }

    /** The acknowledgements go to one subscription, which is cheaper than the future of {@code publishAsync}. */
    @Override
    public LoadPublisher newPublisher(final AckListener ackListener)
    {
        final Connection sender = connect(PeerPart.PRODUCER);
        final String prefix = ACKS + producerCount.incrementAndGet() + ".";
        final ThreadedPublisher publisher = new ThreadedPublisher(ackListener)
        {
            @Override
            void send(final long sequence, final byte[] body, final long stampNs)
            {
                final int subject = isMarket ? Market.instrument(sequence) :
                    traffic.topic(sequence) * traffic.queues() + traffic.queue(sequence);
                sender.publish(subjects[subject], prefix + sequence + "." + stampNs, body);
            }

            @Override
            public void close()
            {
                CloseHelper.quietClose(sender);
            }
        };
        sender.createDispatcher((ack) ->
        {
            final String text = new String(ack.getData(), StandardCharsets.US_ASCII);
            if (!text.startsWith("{\"stream\""))
            {
                publisher.onFailed(new RunException(ack.toString()));
                return;
            }
            final String subject = ack.getSubject();
            final int dot = subject.lastIndexOf('.');
            final long sequence = Long.parseLong(subject, prefix.length(), dot, 10);
            publisher.onStored(sequence, Long.parseLong(subject, dot + 1, subject.length(), 10),
                traffic.queue(sequence), offsetAt(text, text.indexOf(SEQUENCE_FIELD) + SEQUENCE_FIELD.length()));
        }).subscribe(prefix + ">");
        return publisher;
    }

    @Override
    public LoadSubscriber newSubscriber(final int index, final LoadHandler handler)
    {
        final ThreadedSubscriber subscriber = new ThreadedSubscriber(!isMarket ? handler :
            (venue, buffer, offset, length) -> Market.deliver(venue, buffer, offset, length, handler));
        final boolean isLate = index >= settings.get(LoadKey.SUBSCRIBERS) - settings.get(LoadKey.LATE_SUBSCRIBERS);
        final Dispatcher dispatcher = receiver.createDispatcher();
        // The library drops the messages beyond its limits.
        dispatcher.setPendingLimits(0, 0);
        return subscriber.open(streams, 1, (stream, member) ->
        {
            final ConsumerConfiguration.Builder config =
                ConsumerConfiguration.builder().ackPolicy(AckPolicy.None).memStorage(true);
            final String token = "." + name(stream) + ".";
            final Subscription subscription = receiver.jetStream().subscribe(
                isMarket ? Market.prefixOf(stream) : subjects[stream], dispatcher,
                (message) -> subscriber.deliver(stream, offsetOf(message.getReplyTo(), token), message.getData()),
                false, PushSubscribeOptions.builder().stream(name(stream))
                    .configuration((isLate ? config.flowControl(HEARTBEAT) : config).build()).build());
            return () -> dispatcher.unsubscribe(subscription);
        });
    }

    @Override
    public boolean needsCores()
    {
        return true;
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(receiver);
    }

    private Connection connect(final PeerPart part)
    {
        try
        {
            return Nats.connect(part.applyTo(Options.builder().maxMessagesInOutgoingQueue(0), settings)
                .server("nats://" + settings.get(LoadKey.NAMESERVER)).build());
        }
        catch (final IOException | InterruptedException ex)
        {
            throw new RunException("NATS took no connection: " + ex.getMessage(), ex);
        }
    }

    /** After the stream, a reply subject has consumer, deliveries and sequence. The library parses it slowly. */
    private static long offsetOf(final String reply, final String streamToken)
    {
        final int consumer = reply.indexOf(streamToken) + streamToken.length();
        return offsetAt(reply, reply.indexOf('.', reply.indexOf('.', consumer) + 1) + 1);
    }

    /** The sequences of a stream start at 1. */
    private static long offsetAt(final String text, final int start)
    {
        int end = start;
        while (Character.isDigit(text.charAt(end)))
        {
            end++;
        }
        return Long.parseLong(text, start, end, 10) - 1;
    }

    private static String name(final int stream)
    {
        return "perf-" + stream;
    }
}
