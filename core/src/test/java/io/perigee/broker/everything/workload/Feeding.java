package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.BrokerLog;
import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.Sends;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.world.Application;
import io.perigee.broker.everything.world.World;
import io.perigee.client.Feed;
import io.perigee.client.FeedStatus;
import io.perigee.client.MessageBatch;
import io.perigee.client.PerigeeException;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A feed whose lives copy one source, with gaps, batches and long messages. Each entry must be stored once and in order
 * whatever happens, even after a restore, and only while the statuses show its instance as open.
 */
final class Feeding extends Workload implements BrokerLog.Tap
{
    private static final String FEED = "source";

    /** The messages of each position. */
    private final TreeMap<Long, List<Sent>> source = new TreeMap<>();
    private final Map<Sent, Long> positions = new HashMap<>();
    /** By log position: the statuses, and the positions of the stored messages. */
    private final TreeMap<Long, FeedStatus> statuses = new TreeMap<>();
    private final TreeMap<Long, Long> stored = new TreeMap<>();
    private final String broker;
    private Feed feed;
    private long offered;
    private long confirmed;
    private int lifeCount;

    Feeding(final World world)
    {
        super(world);
        broker = world.any(world.cluster.brokers);
        checker.log(broker).taps.add(this);
    }

    @Override
    public void burst()
    {
        for (int i = random.nextInt(1, 6); i > 0 && !world.isHealed && null != process && process.isRunning(); i--)
        {
            sendOnce();
        }
    }

    @Override
    public void sendOnce()
    {
        final long position = (source.isEmpty() ? 0 : source.lastKey()) + (0 == random.nextInt(3) ? 1_000 : 1);
        final Place place = new Place(broker, World.ORDERS, random.nextInt(World.QUEUES));
        final List<Sent> messages = new ArrayList<>();
        final int count = 0 == random.nextInt(6) ? random.nextInt(2, 4) : 1;
        final int maxLength = world.hasLongMessages && 1 == count ? 3_000 : 300;
        while (messages.size() < count)
        {
            final Sent sent = checker.sends.create(FEED, World.ORDERS, random.nextInt(Long.BYTES, maxLength));
            sent.place = place;
            sent.previous = messages.isEmpty() ? null : messages.getLast();
            messages.add(sent);
            positions.put(sent, position);
        }
        source.put(position, messages);
        process.actor.wake();
    }

    @Override
    public Stream<String> waiting()
    {
        return null == feed || !feed.isConnected() ?
            Stream.of("the feed is not open: " + (null == feed ? null : feed.fault())) : pending();
    }

    @Override
    public Stream<String> pending()
    {
        return source.entrySet().stream()
            .filter((entry) -> entry.getKey() > confirmed || !entry.getValue().getFirst().isStored())
            .map((entry) -> "the feed lacks position " + entry.getKey() + ": " + feed.fault());
    }

    @Override
    public boolean onMessage(final String topic, final RecordView message, final long position)
    {
        final FeedStatus status = FeedStatus.of(message);
        final long last = stored.isEmpty() ? 0 : stored.lastEntry().getValue();
        if (null != status)
        {
            checker.require(last == status.position(), Verdict.MISPLACED, () -> status + " follows position " + last);
            statuses.put(position, status);
        }
        else if (0 != FeedStatus.epochOf(message))
        {
            final Sent sent = checker.sends.identify(message);
            final FeedStatus open = statuses.isEmpty() ? null : statuses.lastEntry().getValue();
            checker.require(null != open && open.isOpen() && open.epoch() == FeedStatus.epochOf(message),
                Verdict.UNWANTED, () -> sent + " follows " + open);
            checker.require(positions.get(sent).equals(null == sent.previous ? source.higherKey(last) : last),
                Verdict.REORDERED, () -> sent + " follows position " + last);
            stored.put(position, positions.get(sent));
        }
        return null != status;
    }

    @Override
    public void onTakenBack(final long position)
    {
        statuses.tailMap(position).clear();
        stored.tailMap(position).clear();
    }

    @Override
    void open()
    {
        final Application life = process;
        final Feed own = life.connect().addFeed(FEED, World.ORDERS, broker);
        feed = own;
        offered = 0;
        confirmed = 0;
        lifeCount++;
        life.poll(() -> life.isAlive() ? poll(life) : 0);
        life.onExit(own::close);
        life.repeat(500, this::burst);
    }

    private int poll(final Application life)
    {
        try
        {
            int workCount = feed.poll();
            if (feed.position() > confirmed)
            {
                source.subMap(confirmed, false, feed.position(), true).values().stream().flatMap(List::stream)
                    .forEach((sent) -> checker.sends.onAcknowledged(sent, Sends.NO_OFFSET));
                confirmed = feed.position();
                progress++;
            }
            while (feed.position() >= 0 && tryOffer(source.higherEntry(Math.max(offered, confirmed))))
            {
                workCount++;
            }
            return workCount;
        }
        catch (final PerigeeException ex)
        {
            life.report(ex.getMessage());
            checker.require(mayStopWith(ex.code()), Verdict.REFUSED, ex::getMessage);
            life.kill();
            return 0;
        }
    }

    private boolean tryOffer(final Map.Entry<Long, List<Sent>> entry)
    {
        if (null == entry)
        {
            return false;
        }

        final Sent first = entry.getValue().getFirst();
        final MessageBatch batch = new MessageBatch(8_192 * entry.getValue().size());
        entry.getValue().forEach((sent) -> batch.add(Messages.outgoing(sent)));
        final long result = 1 == batch.messageCount() ? feed.tryOffer(entry.getKey(), Messages.outgoing(first)) :
            feed.tryOfferBatch(entry.getKey(), feed.topic(), first.place.queueId(), batch);
        offered = Math.max(offered, result);
        return result > 0;
    }

    private boolean mayStopWith(final ErrorCode code)
    {
        return switch (code)
        {
            case FEED_POSITION_LOST, FEED_NOT_FOUND ->
                checker.log(broker).takeBackCount > 0 || checker.sends.isAckEarly;
            // The start of a killed life can arrive after that of the next one.
            case PRODUCER_REPLACED -> lifeCount > 1;
            case TOPIC_NOT_FOUND, QUEUE_NOT_FOUND -> checker.mayLoseQueues();
            default -> false;
        };
    }
}
