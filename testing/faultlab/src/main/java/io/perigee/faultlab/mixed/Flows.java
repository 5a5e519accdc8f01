package io.perigee.faultlab.mixed;

import io.perigee.client.Admin;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.function.LongPredicate;

/** Senders of numbered messages at fixed rates, and their readers. One thread steps them, and another one checks. */
public final class Flows implements Agent
{
    static final int POLL_LIMIT = 64;

    final PerigeeClient client;
    final Admin admin;

    private final List<Tally> tallies = new ArrayList<>();
    private final List<IntSupplier> duties = new ArrayList<>();
    private final List<AutoCloseable> clients = new ArrayList<>();
    private final Tally errors = new Tally("a client", false);
    private volatile boolean isStopped;

    /** @param admin creates the topics, and is not needed once the flows run. */
    public Flows(final PerigeeClient client, final Admin admin)
    {
        this.client = client;
        this.admin = admin;
    }

    /** The number is the first eight bytes of the body. */
    static long number(final RecordView message)
    {
        return message.buffer().getLong(message.bodyOffset());
    }

    @Override
    public int doWork()
    {
        return duties.stream().mapToInt(IntSupplier::getAsInt).sum();
    }

    @Override
    public String roleName()
    {
        return "flows";
    }

    @Override
    public void onClose()
    {
        CloseHelper.quietCloseAll(clients);
    }

    public void onError(final Throwable error)
    {
        errors.fail(error.toString());
    }

    public void stopSending()
    {
        isStopped = true;
    }

    /** Throws if a send has failed, or a reader has got a wrong message. */
    public void check()
    {
        errors.check();
        tallies.forEach(Tally::check);
    }

    /** How many messages each reader still lacks, if any. */
    public Map<String, Integer> missing()
    {
        final Map<String, Integer> missing = new TreeMap<>();
        tallies.forEach((tally) -> missing.put(tally.name(), tally.missing()));
        missing.values().removeIf((count) -> 0 == count);
        return missing;
    }

    /** How many messages each reader has got. */
    public Map<String, Long> counts()
    {
        final Map<String, Long> counts = new TreeMap<>();
        tallies.forEach((tally) -> counts.put(tally.name(), tally.count()));
        return counts;
    }

    Tally tally(final String name, final boolean isOrdered)
    {
        tallies.add(new Tally(name, isOrdered));
        return tallies.get(tallies.size() - 1);
    }

    <T extends AutoCloseable> T own(final T owned)
    {
        clients.add(owned);
        return owned;
    }

    void poll(final IntSupplier duty)
    {
        duties.add(duty);
    }

    boolean isStopped()
    {
        return isStopped;
    }

    /** @param send gets the numbers from 0, and each again until it returns true. */
    void repeat(final String topic, final double perSecond, final LongPredicate send)
    {
        repeatAction("the sends to " + topic, perSecond, send);
    }

    /** @param actions names the repeated calls in a failure. */
    void repeatAction(final String actions, final double perSecond, final LongPredicate send)
    {
        final long[] next = {0};
        final long[] startNs = {0};
        poll(() ->
        {
            startNs[0] = 0 == next[0] ? System.nanoTime() : startNs[0];
            final double last = (System.nanoTime() - startNs[0]) / 1e9 * perSecond;
            int count = 0;
            while (!isStopped && count < POLL_LIMIT / 8 && next[0] <= last && send.test(next[0]))
            {
                next[0]++;
                count++;
            }
            if (!isStopped && (last - next[0]) / perSecond > MixedLoad.TIMEOUT.toSeconds())
            {
                errors.fail(actions + " are " + MixedLoad.TIMEOUT.toSeconds() + " s late");
            }
            return count;
        });
    }

    /** Create a topic with one queue. */
    String topic(final String name)
    {
        return admin.createTopic(name, 1).name();
    }

    Publisher publisher(final String topic)
    {
        final Publisher publisher = own(client.addIdempotentPublisher(topic, "", 0));
        publisher.ackHandler((sequence, count, status, queueId, offset, position, length) ->
        {
            if (ErrorCode.OK != ErrorCode.of(status))
            {
                errors.fail("a send to " + topic + " has failed with " + ErrorCode.of(status));
            }
        });
        poll(publisher::poll);
        return publisher;
    }

    /** A reader that must get its messages in order. */
    Tally reader(final String name, final Subscription subscription)
    {
        final Tally tally = tally(name, true);
        subscribe(subscription, (message) -> tally.onArrived(number(message)));
        return tally;
    }

    void subscribe(final Subscription subscription, final MessageHandler handler)
    {
        final Subscriber subscriber = own(client.addSubscriber(subscription));
        subscriber.awaitConnected(MixedLoad.TIMEOUT);
        poll(() -> subscriber.poll(handler, POLL_LIMIT));
    }
}
