package io.perigee.client.internal.shared.warmup;

import io.perigee.client.AckHandler;
import io.perigee.client.MessageClaim;
import io.perigee.client.MessageHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.SystemTopics;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Scratch messages of the low-latency API. The JVM discards compiled code at the first branch or class that the code
 * has not met, so the traffic varies: lone messages and bursts, each way to send, keys, tags and properties, short and
 * long bodies, and a reader that falls back. Three classes of handlers take turns, so that the compiled code calls any
 * handler of the application too.
 */
public final class PolledTraffic implements WarmUpTraffic
{
    /** The window of the scratch publishers. It is less than a burst, so that offers are refused too. */
    public static final int MAX_IN_FLIGHT = 200;

    private static final String[] TAGS = {"a", "b", "c"};
    private static final DirectBuffer KEYS = new UnsafeBuffer("a.1b.2c.3".getBytes(StandardCharsets.US_ASCII));
    private static final int KEY_LENGTH = 3;
    /** Most bodies are short, because a client's warm-up stays in the real log. */
    private static final int[] LENGTHS = {16, 24, 16, 40, 16, 24, 100, 16, 24, 16, 300};
    /** Longer than a datagram of Ethernet. */
    private static final int LONG_LENGTH = 2048;
    private static final int SHORT_BURST = 6;
    private static final int BURST = 256;
    /** Less than a burst, so that polls also end at their limit. */
    private static final int POLL_LIMIT = 100;

    private static final int FIRST_REPLAY_ROUND = 4;
    private static final int FLOOD_STEPS_PER_POLL = 16;
    private static final int PAUSES_PER_CONNECTING_POLL = 16;

    private enum Form
    {
        BODY, CLAIM, KEYED, LABELLED
    }

    private static final Form[] FORMS = Form.values();

    private final DirectBuffer[] bodies = {
        new UnsafeBuffer(new byte[LONG_LENGTH]), new UnsafeBuffer(ByteBuffer.allocateDirect(LONG_LENGTH)),
        new ExpandableArrayBuffer(LONG_LENGTH)};
    private final MessageHandler[] messageHandlers = {this::read, (record) -> read(record), (record) -> read(record)};
    private final AckHandler[] ackHandlers = {
        (sequence, count, status, queueId, offset, position, length) -> onAck(status),
        (sequence, count, status, queueId, offset, position, length) -> onAck(status),
        (sequence, count, status, queueId, offset, position, length) -> onAck(status), null};
    private final OutgoingMessage message = new OutgoingMessage();
    private final MessageClaim claim = new MessageClaim();
    private final List<Publisher> publishers = new ArrayList<>();
    private final List<Subscriber> subscribers = new ArrayList<>();
    private final String broker;
    private final String topic;
    private final Function<Subscription, Subscriber> opener;
    private final WarmUpTime time;
    private final WarmUpWindow window;
    private final Runnable beforeRound;
    /** The offsets of the late subscriber at its last rewind; none before its first. */
    private long[] marks = {};
    /** Null without one. */
    private Subscriber late;
    private ErrorCode refusal = ErrorCode.OK;
    private int replayRound = FIRST_REPLAY_ROUND;
    private long storedCount;
    private long checksum;
    private int pollCount;

    /** @param beforeRound gives the clients a share of their periodic work. */
    public PolledTraffic(
        final String broker,
        final Function<Subscription, Subscriber> opener,
        final WarmUpTime time,
        final Runnable beforeRound)
    {
        this.broker = broker;
        this.opener = opener;
        this.time = time;
        this.beforeRound = beforeRound;
        window = new WarmUpWindow(time);
        topic = SystemTopics.warmUp(broker);
    }

    public String topic()
    {
        return topic;
    }

    /** A subscription to all new scratch messages. */
    public Subscription all()
    {
        return new Subscription().topic(topic).fromLatest();
    }

    /** A subscription to a part of them, which keeps its own pulls. */
    public Subscription byTag()
    {
        return all().tags(TAGS[0]);
    }

    /** The same with a watch list. */
    public Subscription byKey()
    {
        return all().keys("a.>");
    }

    /** Add a publisher of the topic, which is closed with this traffic. */
    public void add(final Publisher publisher)
    {
        publishers.add(publisher);
    }

    public void add(final Subscription subscription)
    {
        subscribers.add(opener.apply(subscription));
    }

    @Override
    public void round(final int number)
    {
        if (0 == number)
        {
            connect();
        }
        // The JVM notes the branches of a method only after its first 200 calls.
        if (1 == number && !subscribers.isEmpty())
        {
            openLate();
        }
        beforeRound.run();
        for (int step = 0; step < STEPS_PER_ROUND && !time.isOver(); step++)
        {
            final int variant = number + step;
            send(variant, 0 == variant % 5 ? SHORT_BURST : 1, LENGTHS[variant % LENGTHS.length]);
            time.pause();
            poll();
        }
        send(number, BURST, LENGTHS[0]);
        send(number, 1, LONG_LENGTH);
        awaitAnswers();
        // Each replay is twice as long as the last, so together they read all messages once. It would fill a slow link.
        if (number >= replayRound && window.isWide())
        {
            replayRound = 2 * number;
            rewind();
        }
    }

    /**
     * Traffic that costs these clients little, and gives a scratch broker much: many lone messages with few polls, and
     * long ones that fill its log.
     */
    public void flood(final int number, final int loneCount, final int lengthBytes)
    {
        for (int step = 0; step < loneCount && !time.isOver(); step++)
        {
            // Each session's sends are a run of their own.
            send(FORMS.length * step + number % FORMS.length, 1, LENGTHS[step % LENGTHS.length]);
            if (0 == step % publishers.size())
            {
                time.pause();
            }
            if (0 == step % FLOOD_STEPS_PER_POLL)
            {
                poll();
            }
        }
        send(number, 2 * lengthBytes / LONG_LENGTH, LONG_LENGTH / 2);
        awaitAnswers();
    }

    /**
     * Have a new late subscriber read what the last one has read. The first steps of a subscriber take branches of
     * their own, which would otherwise discard the compiled code at the start of a real replay.
     */
    public void rewind()
    {
        if (null == late || !late.isConnected())
        {
            return;
        }

        final long[] starts = marks;
        marks = IntStream.range(0, SystemTopics.WARM_UP_QUEUES)
            .mapToLong((queueId) -> late.nextOffset(late.topicId(topic), queueId)).toArray();
        subscribers.remove(late);
        late.closeNow();
        openLate();
        awaitConnections();
        for (int queueId = 0; queueId < starts.length && late.isConnected(); queueId++)
        {
            if (starts[queueId] >= 0)
            {
                late.seek(late.topicId(topic), queueId, starts[queueId]);
            }
        }
    }

    @Override
    public long storedCount()
    {
        return storedCount;
    }

    @Override
    public void close()
    {
        publishers.forEach((publisher) -> CloseHelper.quietClose(publisher::closeNow));
        subscribers.forEach((subscriber) -> CloseHelper.quietClose(subscriber::closeNow));
    }

    private void openLate()
    {
        late = opener.apply(all().broker(broker).directRead(false));
        subscribers.add(late);
    }

    /** The polls are few, because code that is compiled now would know no connected client. */
    private void awaitConnections()
    {
        while (!areConnectedOrRefused() && !time.isOver())
        {
            IntStream.range(0, PAUSES_PER_CONNECTING_POLL).forEach((i) -> time.pause());
            poll();
        }
    }

    private void connect()
    {
        awaitConnections();
        if (!time.isCancelled())
        {
            // These calls throw the reason.
            publishers.forEach((publisher) -> publisher.awaitConnected(time.remaining()));
            subscribers.forEach((subscriber) -> subscriber.awaitConnected(time.remaining()));
        }
    }

    private boolean areConnectedOrRefused()
    {
        return publishers.stream().allMatch((it) -> it.isConnected() || PerigeeException.isFinal(it.fault())) &&
            subscribers.stream().allMatch((it) -> it.isConnected() || PerigeeException.isFinal(it.fault()));
    }

    private void send(final int variant, final int count, final int length)
    {
        final Publisher publisher = publishers.get(variant / FORMS.length % publishers.size());
        final Form form = FORMS[variant % FORMS.length];
        for (int i = 0; i < count;)
        {
            final long result =
                window.hasRoom() ? offer(publisher, form, variant + i, length) : Publisher.BACK_PRESSURED;
            if (result > 0)
            {
                i++;
                window.onSend();
            }
            else if (Publisher.BACK_PRESSURED != result && Publisher.NOT_CONNECTED != result)
            {
                throw new PerigeeException(ErrorCode.OK == publisher.topic().fault() ?
                    ErrorCode.REQUEST_INVALID : publisher.topic().fault(), topic);
            }
            else if (time.isOver())
            {
                return;
            }
            else if (0 == poll())
            {
                time.pause();
            }
        }
    }

    private long offer(final Publisher publisher, final Form form, final int variant, final int maxLength)
    {
        final DirectBuffer body = bodies[variant % bodies.length];
        final int length = Math.min(maxLength, publisher.maxMessageLengthBytes());
        if (Form.CLAIM == form && length <= publisher.maxClaimLengthBytes())
        {
            final long result = publisher.tryClaim(length, claim);
            if (result > 0)
            {
                claim.buffer().putBytes(claim.offset(), body, 0, length);
                claim.commit();
            }
            return result;
        }
        if (Form.BODY == form || Form.CLAIM == form)
        {
            return publisher.offer(body, 0, length);
        }

        final int label = variant % TAGS.length;
        message.clear().queueId(variant / 2 % Math.max(1, publisher.topic().queueCount()))
            .keys(KEYS, label * KEY_LENGTH, KEY_LENGTH).body(body, 0, length - label);
        return publisher.offer(Form.KEYED == form ? message : message.tag(TAGS[label]).property("n", TAGS[label]));
    }

    private void awaitAnswers()
    {
        for (poll(); 0 != inFlight() && !time.isOver(); poll())
        {
            time.pause();
        }
        if (ErrorCode.OK != refusal)
        {
            throw new PerigeeException(refusal, topic);
        }
        // Some polls have no ack handler that could count.
        storedCount = window.sentCount() - inFlight();
        for (final Subscriber subscriber : subscribers)
        {
            if (null != subscriber.refusal(topic))
            {
                throw subscriber.refusal(topic);
            }
        }
    }

    private int inFlight()
    {
        int count = 0;
        for (final Publisher publisher : publishers)
        {
            count += publisher.inFlight();
        }
        return count;
    }

    private int poll()
    {
        int workCount = 0;
        pollCount = pollCount + 1 & Integer.MAX_VALUE;
        for (int i = 0; i < publishers.size(); i++)
        {
            workCount += publishers.get(i).ackHandler(ackHandlers[pollCount / 3 % ackHandlers.length]).poll();
        }
        window.onAnswers(window.sentCount() - inFlight());
        for (int i = 0; i < subscribers.size(); i++)
        {
            workCount += subscribers.get(i).poll(messageHandlers[pollCount % messageHandlers.length], POLL_LIMIT);
        }
        return workCount;
    }

    private void onAck(final int status)
    {
        refusal = 0 == status ? refusal : ErrorCode.of(status);
    }

    /** Calls what the handlers of applications usually call. */
    private void read(final RecordView record)
    {
        checksum += record.queueId() + record.queueOffset() + record.tagHash() + record.keysLength() +
            record.bodyLength() + (record.bodyLength() < Long.BYTES ? 0 : record.buffer().getLong(record.bodyOffset()));
    }
}
