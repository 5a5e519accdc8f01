package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.BrokerLog;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.world.World;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Outputs;
import io.perigee.client.ReplyAddress;
import io.perigee.client.Service;
import io.perigee.journal.record.RecordView;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A service that starts from the last values of some prices. It acknowledges each request, and sends the last reply at
 * its next input. At each request it must have exactly the prices that precede the request in the log.
 */
final class Venue implements Service
{
    static final String REQUESTS = "quote-requests";
    static final String PATTERN = "px.*.1*";

    private final Map<String, Long> offsets = new TreeMap<>();
    private final ReplyAddress resting = new ReplyAddress();
    private final World world;
    private final BrokerLog log;
    /** The id of the message that waits for its last reply. */
    private int restingId;

    Venue(final World world, final BrokerLog log)
    {
        this.world = world;
        this.log = log;
    }

    @Override
    public void onMessage(final RecordView message, final Outputs out)
    {
        final Sent sent = world.checker.sends.identify(message);
        onTime(out.timeMs(), out);
        if (World.PRICES.equals(out.inputTopic()))
        {
            world.checker.require(isWatched(sent.key), Verdict.UNSELECTED, () -> "the venue has got " + sent.key);
            offsets.compute(sent.key, (key, former) -> 0 == sent.length ? null : message.queueOffset());
        }
        else if (resting.readFrom(message))
        {
            checkPrices(message.position());
            restingId = sent.id;
            out.reply(resting, echo(), false);
            out.wakeAt(out.timeMs() + 20);
        }
    }

    @Override
    public void onTime(final long timeMs, final Outputs out)
    {
        if (resting.isOpen())
        {
            out.reply(resting, echo(), true);
        }
    }

    @Override
    public void save(final OutputStream state) throws IOException
    {
        final DataOutputStream out = new DataOutputStream(state);
        resting.save(out);
        out.writeInt(restingId);
        out.writeInt(offsets.size());
        for (final Map.Entry<String, Long> price : offsets.entrySet())
        {
            out.writeUTF(price.getKey());
            out.writeLong(price.getValue());
        }
    }

    @Override
    public void load(final InputStream state) throws IOException
    {
        final DataInputStream in = new DataInputStream(state);
        resting.load(in);
        restingId = in.readInt();
        offsets.clear();
        for (int i = in.readInt(); i > 0; i--)
        {
            offsets.put(in.readUTF(), in.readLong());
        }
    }

    private OutgoingMessage echo()
    {
        return Messages.outgoing(world.checker.sends.message(restingId));
    }

    private void checkPrices(final long position)
    {
        if (0 == log.takeBackCount && !world.checker.mayChangeQueues() &&
            log.records.stream().noneMatch((record) -> record.wasHit))
        {
            final Map<String, Long> expected = new TreeMap<>();
            IntStream.range(0, World.QUEUES).boxed().flatMap((id) -> log.values(World.PRICES, id).stream())
                .filter((price) -> price.position < position && isWatched(price.sent.key)).forEach((price) ->
                    expected.compute(price.sent.key, (key, former) -> 0 == price.sent.length ? null : price.offset));
            world.checker.require(expected.equals(offsets), Verdict.STALE,
                () -> "the venue has " + offsets + " at " + position + " in place of " + expected);
        }
    }

    private static boolean isWatched(final String key)
    {
        return key.matches("px[.][^.]+[.]1[^.]*");
    }
}
