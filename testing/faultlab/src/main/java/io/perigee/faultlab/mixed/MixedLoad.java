package io.perigee.faultlab.mixed;

import io.perigee.client.MessageBatch;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Outputs;
import io.perigee.client.Processor;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.ReplyHandler;
import io.perigee.client.Requester;
import io.perigee.client.Responder;
import io.perigee.client.Service;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.TransactionDecision;
import io.perigee.client.TransactionHandler;
import io.perigee.client.TransactionInfo;
import io.perigee.client.TransactionPublisher;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** The kinds of messages of the low-latency API, each in a topic of its own. */
public final class MixedLoad
{
    static final Duration TIMEOUT = Duration.ofSeconds(30);
    static final int RATE = 100;

    private static final int LENGTH = 100;
    private static final int LARGE_LENGTH = 60 * 1024;
    private static final int BATCH_SIZE = 10;
    private static final int KEYS = 1_000;
    private static final int CHECKED_SHARE = 5;
    private static final long SHORT_DELAY_MS = 10_000;

    private final UnsafeBuffer body = new UnsafeBuffer(new byte[LARGE_LENGTH]);
    private final OutgoingMessage outgoing = new OutgoingMessage();
    private final Flows flows;

    private MixedLoad(final Flows flows)
    {
        this.flows = flows;
    }

    /** @param endMs the time by which all delayed messages are due, except for short delays. */
    public static void addTo(final Flows flows, final RandomGenerator random, final long endMs)
    {
        final MixedLoad load = new MixedLoad(flows);
        load.addLarge();
        load.addBatches();
        load.addDelays(random, endMs);
        load.addTransactions();
        load.addValues();
        load.addDerived();
        load.addRequests();
    }

    private OutgoingMessage message(final long number, final int length)
    {
        body.putLong(0, number);
        return outgoing.clear().body(body, 0, length);
    }

    /** Returns whether the offer was accepted. */
    private static boolean expect(final long result, final long number, final Tally... readers)
    {
        if (result > 0)
        {
            List.of(readers).forEach((reader) -> reader.expect(number));
        }
        return result > 0;
    }

    private void addLarge()
    {
        final String topic = flows.topic("large");
        final Publisher publisher = flows.publisher(topic);
        final Tally reader = flows.reader("large messages", new Subscription().topic(topic));
        flows.repeat(topic, RATE / 4.0,
            (number) -> expect(publisher.offer(message(number, LARGE_LENGTH)), number, reader));
    }

    /** Their reader is closed and replaced every few seconds, and continues at the offset of its group. */
    private void addBatches()
    {
        final String topic = flows.topic("batches");
        final Publisher publisher = flows.publisher(topic);
        final MessageBatch batch = new MessageBatch(2 * BATCH_SIZE * LENGTH);
        final Tally reader = flows.tally("messages of batches", true);
        flows.repeat(topic, (double)RATE / BATCH_SIZE, (number) ->
        {
            batch.clear();
            for (int i = 0; i < BATCH_SIZE; i++)
            {
                batch.add(message(number * BATCH_SIZE + i, LENGTH));
            }
            final long result = publisher.offerBatch(0, batch);
            for (int i = 0; i < BATCH_SIZE; i++)
            {
                expect(result, number * BATCH_SIZE + i, reader);
            }
            return result > 0;
        });

        final Subscriber[] member = {null};
        final int[] pollLimit = {0};
        flows.repeatAction("the replacements of the reader of " + topic, 0.2, (number) ->
        {
            if (null != member[0])
            {
                // A close during an election may give up its commit, and the next reader would repeat messages.
                // Each further message would need a further commit, so the reader takes none until it is replaced.
                pollLimit[0] = 0;
                member[0].flushCommits();
                if (!member[0].areCommitsStored())
                {
                    return false;
                }
                member[0].close();
            }
            member[0] = flows.client.addSubscriber(new Subscription().topic(topic).group(topic).commitsDelivered(true));
            pollLimit[0] = Flows.POLL_LIMIT;
            return true;
        });
        flows.poll(() -> member[0].poll(
            (message) -> reader.onArrived(Flows.number(message)), flows.isStopped() ? Flows.POLL_LIMIT : pollLimit[0]));
    }

    /** One in a hundred can wait for longer than retention keeps its segment. */
    private void addDelays(final RandomGenerator random, final long endMs)
    {
        final String topic = flows.topic("delays");
        final Publisher publisher = flows.publisher(topic);
        final Tally reader = flows.tally("delayed messages", false);
        flows.subscribe(new Subscription().topic(topic), (message) ->
        {
            if (System.currentTimeMillis() < message.buffer().getLong(message.bodyOffset() + Long.BYTES))
            {
                reader.fail("message " + Flows.number(message) + " is early");
            }
            reader.onArrived(Flows.number(message));
        });
        flows.repeat(topic, RATE, (number) ->
        {
            final long nowMs = System.currentTimeMillis();
            final long dueMs = nowMs + random.nextLong(Math.max(SHORT_DELAY_MS, 0 == number % 100 ? endMs - nowMs : 0));
            body.putLong(Long.BYTES, dueMs);
            return expect(publisher.offer(message(number, LENGTH).deliverAtMs(dueMs)), number, reader);
        });
    }

    /** A third is rolled back, and a fifth is left to the broker's check. */
    private void addTransactions()
    {
        final String topic = flows.topic("transactions");
        final Tally reader = flows.tally("committed transactions", false);
        final Map<Long, Long> numberBySequence = new HashMap<>();
        flows.subscribe(new Subscription().topic(topic), (message) -> reader.onArrived(Flows.number(message)));
        final TransactionPublisher publisher = flows.own(flows.client.addTransactionPublisher(topic, "", topic,
            new TransactionHandler()
            {
                @Override
                public TransactionDecision onPrepared(final long sequence, final long transactionId)
                {
                    final long number = numberBySequence.remove(sequence);
                    return 0 == number % CHECKED_SHARE ? TransactionDecision.UNKNOWN : decision(number);
                }

                @Override
                public void onFailure(final long sequence, final ErrorCode status)
                {
                    reader.fail("a half message has failed with " + status);
                }

                @Override
                public TransactionDecision onCheck(final TransactionInfo transaction, final RecordView message)
                {
                    return decision(Flows.number(message));
                }
            }));
        flows.poll(publisher::poll);
        flows.repeat(topic, RATE, (number) ->
        {
            final long sequence = publisher.prepare(message(number, LENGTH));
            if (sequence > 0)
            {
                numberBySequence.put(sequence, number);
            }
            return TransactionDecision.COMMIT == decision(number) ? expect(sequence, number, reader) : sequence > 0;
        });
    }

    private static TransactionDecision decision(final long number)
    {
        return 0 == number % 3 ? TransactionDecision.ROLLBACK : TransactionDecision.COMMIT;
    }

    /** Tags, a SQL filter and a watch list each select the even numbers. */
    private void addValues()
    {
        final String topic = flows.topic("values");
        flows.admin.keepLastValues(topic, KEYS, 2 * LENGTH);
        final Publisher publisher = flows.publisher(topic);
        final Tally[] readers = {
            flows.reader("last values", new Subscription().topic(topic).fromLastValues()),
            flows.reader("messages by tag", new Subscription().topic(topic).tags("even")),
            flows.reader("messages by SQL", new Subscription().topic(topic).sql("n % 2 = 0")),
            flows.reader("messages by key", new Subscription().topic(topic).keys("even.>"))};
        final Tally conflated = flows.tally("conflated values", false);
        final long[] newest = new long[KEYS];
        flows.subscribe(new Subscription().topic(topic).conflate(), (message) ->
        {
            final long number = Flows.number(message);
            for (long skipped = Math.max(number % KEYS, newest[(int)(number % KEYS)]); skipped < number;
                skipped += KEYS)
            {
                conflated.onArrived(skipped);
            }
            conflated.onArrived(number);
            newest[(int)(number % KEYS)] = number + KEYS;
        });
        flows.repeat(topic, RATE, (number) ->
        {
            final String kind = 0 == number % 2 ? "even" : "odd";
            final UnsafeBuffer key = new UnsafeBuffer((kind + "." + number % KEYS).getBytes(StandardCharsets.UTF_8));
            final long result = publisher.offer(
                message(number, LENGTH).keys(key, 0, key.capacity()).tag(kind).property("n", Long.toString(number)));
            expect(result, number, conflated);
            return 0 == number % 2 ? expect(result, number, readers) : expect(result, number, readers[0]);
        });
    }

    /** A processor copies each input in a step, and a service with a standby copies that in log order. */
    private void addDerived()
    {
        final String inputs = flows.topic("inputs");
        final String steps = flows.topic("steps");
        final String outputs = flows.topic("outputs");
        final Processor processor = flows.own(flows.client.addProcessor(new Subscription().topic(inputs).group(steps)));
        final PublishedTopic copies = processor.addTopic(steps);
        flows.poll(() -> processor.poll(
            (input, step) -> step.send(copies, 0, input.buffer(), input.bodyOffset(), LENGTH), Flows.POLL_LIMIT));
        for (int i = 0; i < 2; i++)
        {
            flows.poll(flows.own(
                flows.client.addService("copier", new Subscription().topic(steps), new Copier(outputs)))::poll);
        }

        final Publisher publisher = flows.publisher(inputs);
        final Tally[] readers = {
            flows.reader("outputs of steps", new Subscription().topic(steps).inLogOrder()),
            flows.reader("outputs of a service", new Subscription().topic(outputs))};
        flows.repeat(inputs, RATE, (number) -> expect(publisher.offer(message(number, LENGTH)), number, readers));
    }

    private void addRequests()
    {
        final String topic = flows.topic("requests");
        final Tally replies = flows.tally("replies", true);
        final Responder responder = flows.own(flows.client.addResponder(new Subscription().topic(topic)));
        responder.awaitConnected(TIMEOUT);
        flows.poll(() -> responder.poll(
            (request) -> responder.reply(request, request.buffer(), request.bodyOffset(), LENGTH), Flows.POLL_LIMIT));
        final Requester requester = flows.own(flows.client.addRequester(topic, "", TIMEOUT));
        final ReplyHandler handler = new ReplyHandler()
        {
            @Override
            public void onReply(final long id, final RecordView reply)
            {
                replies.onArrived(Flows.number(reply));
            }

            @Override
            public void onFailure(final long id, final ErrorCode status)
            {
                replies.fail("a request has failed with " + status);
            }
        };
        flows.poll(() -> requester.poll(handler, Flows.POLL_LIMIT));
        flows.repeat(topic, RATE, (number) -> expect(requester.request(message(number, LENGTH)), number, replies));
    }

    private record Copier(String topic) implements Service
    {
        @Override
        public void onMessage(final RecordView message, final Outputs out)
        {
            out.send(topic, 0, message.buffer(), message.bodyOffset(), LENGTH);
        }

        @Override
        public void save(final OutputStream state)
        {
        }

        @Override
        public void load(final InputStream state)
        {
        }
    }
}
