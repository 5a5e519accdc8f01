package io.perigee.perf.load;

import io.perigee.client.ClientContext;
import io.perigee.client.LinkSharing;
import io.perigee.client.MessageHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.common.message.MessageConst;
import io.perigee.perf.process.BrokerMetrics;
import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.UseCase;
import io.perigee.process.RunException;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.ChannelPreference;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Publishes the {@link Market} to one queue. Each message is wanted by exactly one subscriber.
 */
final class WatchTarget extends PerigeeTarget
{
    private static final int IDLE_SUBSCRIBERS = 500;
    /** By the clock, because the number of the reader's polls falls to a few hundred a second on busy cores. */
    private static final long IDLE_ROUND_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int MAX_CONNECTING = 16;
    private static final MessageHandler UNEXPECTED = (message) ->
    {
        throw new RunException("a subscriber has received a message that it did not select: " + message);
    };

    /** Of the many subscribers. */
    private final PerigeeClient crowd;

    WatchTarget(final LoadSettings settings)
    {
        super(settings);
        final AeronClientContext aeron = new AeronClientContext().set(AeronClientContext.CHANNEL,
            Carrier.UDP == settings.get(LoadKey.CARRIER) ? ChannelPreference.UDP : ChannelPreference.IPC);
        crowd = !settings.has(LoadKey.SHARED_LINKS) ? client() : PerigeeClient.connect(new ClientContext()
            .nameServers(settings.get(LoadKey.NAMESERVER)).set(ClientContext.LINKS, LinkSharing.SHARED)
            .aeronContext(aeron));
    }

    @Override
    public LoadSubscriber newSubscriber(final int index, final LoadHandler handler)
    {
        return switch (settings.get(LoadKey.USE_CASE))
        {
            case KEYS -> venues((venue) -> market().keys(Market.keysOf(venue)), handler);
            case TAGS -> venues((venue) -> market().tags(Market.keysOf(venue)), handler);
            case PREFIXES -> venues((venue) -> market().keys(Market.prefixOf(venue)), handler);
            case STARS -> venues((venue) -> market().keys(Market.starsOf(venue)), handler);
            case MATCH_ALL -> subscribe(market().keys(Market.ALL), handler);
            case MATCH_NOTHING -> besideIdle(subscribe(market(), handler));
            default -> subscribe(market(), handler);
        };
    }

    @Override
    public void endMeasurement(final LoadResult result, final long messages)
    {
        super.endMeasurement(result, messages);
        final BrokerMetrics metrics = BrokerMetrics.read(settings.get(LoadKey.NAMESERVER));
        final long sent = metrics.sum("perigee_topic_sent_messages_total", '"' + topic() + '"');
        final long wanted = metrics.sum("perigee_topic_stored_messages_total", '"' + topic() + '"');
        if (sent < wanted || 0 == wanted)
        {
            throw new RunException("the broker reports only " + sent + " of " + wanted + " messages as sent");
        }
        result.json().put("unwanted", sent - wanted);
    }

    @Override
    public void close()
    {
        crowd.close();
        super.close();
    }

    @Override
    Attributes attributesOf(final Publisher publisher)
    {
        final OutgoingMessage message = new OutgoingMessage();
        if (UseCase.TAGS == settings.get(LoadKey.USE_CASE))
        {
            final String[] tags = Market.keys(0, Market.KEYS);
            return (buffer, offset, length) ->
            {
                final String tag = tags[instrument(buffer, offset)];
                return message.clear().tagHash(tag.hashCode()).property(MessageConst.PROPERTY_TAGS, tag)
                    .body(buffer, offset, length);
            };
        }

        final UnsafeBuffer key = Market.newKeyBuffer();
        return (buffer, offset, length) -> message.body(buffer, offset, length)
            .keys(Market.putKey(instrument(buffer, offset), key), 0, key.capacity());
    }

    private static int instrument(final DirectBuffer buffer, final int offset)
    {
        return Market.instrument(buffer.getLong(offset + Traffic.SEQUENCE_OFFSET));
    }

    private Subscription market()
    {
        return new Subscription().topic(topic());
    }

    /** A subscriber for each venue. */
    private LoadSubscriber venues(final IntFunction<Subscription> subscriptions, final LoadHandler handler)
    {
        final Subscriber[] subscribers = connect(IntStream.range(0, Market.VENUES).mapToObj(subscriptions));
        final PerigeeSubscriber venues = new PerigeeSubscriber(false);
        IntStream.range(0, Market.VENUES).forEach((venue) -> venues.add(subscribers[venue], (message) ->
            Market.deliver(venue, message.buffer(), message.bodyOffset(), message.bodyLength(), handler)));
        return venues;
    }

    /** A key and a prefix in the shape of the market's, so that the broker must look both up for each message. */
    private Subscription matchingNothing(final int index)
    {
        return market().keys(Market.key(index).replace('I', 'X'), String.format(Locale.ROOT, "eq.%03d.>", index));
    }

    private LoadSubscriber besideIdle(final LoadSubscriber reader)
    {
        return new BesideIdle(connect(IntStream.range(0, IDLE_SUBSCRIBERS).mapToObj((index) ->
        {
            reader.poll(1); // The topic is still empty, and the session needs its keep-alives.
            return matchingNothing(index);
        })), reader);
    }

    private Subscriber[] connect(final Stream<Subscription> subscriptions)
    {
        final List<Subscriber> subscribers = new ArrayList<>();
        subscriptions.forEach((subscription) ->
        {
            subscribers.add(crowd.addSubscriber(subscription));
            await(() -> countConnecting(subscribers) < MAX_CONNECTING, "a subscriber did not connect");
        });
        await(() -> 0 == countConnecting(subscribers), "the last subscribers did not connect");
        return subscribers.toArray(Subscriber[]::new);
    }

    private static long countConnecting(final List<Subscriber> subscribers)
    {
        subscribers.forEach((subscriber) -> subscriber.poll(UNEXPECTED, 1));
        return subscribers.stream().filter((subscriber) -> !subscriber.isConnected()).count();
    }

    /** The polls of the reader also poll the idle subscribers that are due, which keeps their sessions alive. */
    private static final class BesideIdle implements LoadSubscriber
    {
        private final Subscriber[] idle;
        private final LoadSubscriber reader;
        private long dueNs = System.nanoTime();
        private int turn;

        BesideIdle(final Subscriber[] idle, final LoadSubscriber reader)
        {
            this.idle = idle;
            this.reader = reader;
        }

        @Override
        public int poll(final int limit)
        {
            for (final long nowNs = System.nanoTime(); nowNs - dueNs >= 0; dueNs += IDLE_ROUND_NS / idle.length)
            {
                turn = (turn + 1) % idle.length;
                idle[turn].poll(UNEXPECTED, 1);
                if (!idle[turn].isConnected())
                {
                    throw new RunException("an idle subscriber has lost its session: " + idle[turn].lastSessionEnd());
                }
            }
            return reader.poll(limit);
        }

        @Override
        public void close()
        {
            reader.close();
            CloseHelper.closeAll(idle);
        }
    }
}
