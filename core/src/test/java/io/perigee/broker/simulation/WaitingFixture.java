package io.perigee.broker.simulation;

import io.perigee.broker.LogAccess;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.client.TransactionDecision;
import io.perigee.client.TransactionHandler;
import io.perigee.client.TransactionInfo;
import io.perigee.client.TransactionPublisher;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ReplicaRole;
import io.perigee.sim.Simulation;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Replicas without a scrub, and a client of the test that sends one message at a time. */
abstract class WaitingFixture implements TransactionHandler, SubscriptionListener
{
    static final String TOPIC = "later";
    static final long SECOND_NS = ReplicationFixture.SECOND_NS;
    static final int SEGMENT_LENGTH = ReplicationFixture.SEGMENT_LENGTH;

    final List<String> errors = new ArrayList<>();
    final List<String> bodies = new ArrayList<>();
    SimulatedSet set;
    SimulatedReplica writer;
    SimulatedReplica other;
    PerigeeClient client;
    long transactionId;
    /** Of the last answer. */
    ErrorCode status;
    private long position;
    private long dueTime;
    private Publisher publisher;
    private Publisher filler;

    void start(final boolean isRaft)
    {
        set = isRaft ? new RaftSet(new Simulation(1), ReplicationFixture.CALM, 3, AckLevel.DURABLE) :
            new ReplicaSet(new Simulation(1), ReplicationFixture.CALM, 0);
        if (set instanceof ReplicaSet pair)
        {
            pair.add(ReplicaRole.SLAVE, (ctx) -> {});
        }
        set.settings = (ctx) -> ctx.initialTopic(TOPIC, 1).errorHandler((error) -> errors.add(error.getMessage()))
            .epochClock(() -> 1_800_000_000_000L + TimeUnit.NANOSECONDS.toMillis(set.simulation.nowNs()))
            .journal().set(JournalContext.SCRUB_RATE, 0L).set(JournalContext.DISK_DELETE_PERCENT, 85)
            .set(JournalContext.RETENTION_INTERVAL, SECOND_NS / 50);
        writer = set.awaitEqualLogs();
        other = set.replicas.stream().filter((replica) -> writer != replica).findFirst().orElseThrow();
        set.pass(SECOND_NS);
        client = set.client();
        publisher = newPublisher(TOPIC);
        filler = newPublisher(BrokerSwarm.topicName(0));
    }

    /** Send a message whose key is its body, and return its position. */
    long send(final String body, final long delayMs)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(body.getBytes());
        final OutgoingMessage message =
            new OutgoingMessage().keys(bytes, 0, body.length()).body(bytes, 0, body.length());
        return store(publisher, 0 == delayMs ? message : message.delayMs(delayMs));
    }

    /** Kill the writer between the append of a message and its answer, so that the publisher repeats it. */
    void sendAcrossKill(final String body)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(body.getBytes());
        status = null;
        set.await(() -> publisher.poll() >= 0 && publisher.offer(bytes, 0, body.length()) > 0, "nothing is sent");
        final long endPosition = writer.endPosition();
        assertTrue(set.simulation.runUntil(() -> writer.endPosition() > endPosition, SECOND_NS));
        writer.die(false, 0);
        set.await(() -> publisher.poll() >= 0 && null != status, "a send has no answer");
        assertEquals(ErrorCode.OK, status);
    }

    long prepare(final String body)
    {
        final TransactionPublisher shop = client.addTransactionPublisher(TOPIC, "", "shop", this);
        shop.awaitConnected(Duration.ofSeconds(5));
        shop.prepare(0, new UnsafeBuffer(body.getBytes()), 0, body.length());
        assertTrue(shop.awaitAnswers(Duration.ofSeconds(5)));
        shop.close();
        return client.admin().halfMessage(transactionId).record().position();
    }

    static void damage(final SimulatedReplica replica, final long position)
    {
        flip(replica, position + 97);
    }

    static void flip(final SimulatedReplica replica, final long position)
    {
        replica.storage.flipBit(replica.log().segment(position & -SEGMENT_LENGTH), position % SEGMENT_LENGTH, 0);
    }

    static void lose(final SimulatedReplica replica, final String directory)
    {
        replica.storage.files().stream().filter((file) -> file.toString().contains('/' + directory + '/'))
            .forEach(replica.storage::lose);
    }

    void awaitNotice(final SimulatedReplica replica, final String text)
    {
        set.await(() -> replica.notices.toString().contains(text), "there is no report");
    }

    /** As {@code broker give-up} does, once the wait is reported. */
    void giveUp()
    {
        set.await(() -> set.replicas.stream().anyMatch((replica) -> replica.isReady() &&
            replica.context().replica().awaitsRepair), "no record is awaited");
        set.pass(2 * SECOND_NS);
        client.admin().giveUpDamage();
        set.replicas.stream().filter(SimulatedReplica::isReady)
            .forEach((replica) -> LogAccess.of(replica.broker()).repairs().giveUp());
        set.pass(2 * SECOND_NS);
    }

    /** Recall the message that was sent last, and return the position of the recall. */
    long recall()
    {
        status = null;
        set.await(() -> publisher.poll() >= 0 && publisher.recall(dueTime, position) > 0, "nothing is sent");
        set.await(() -> publisher.poll() >= 0 && null != status, "a recall has no answer");
        assertEquals(ErrorCode.OK, status);
        return position;
    }

    void fill(final int segmentCount)
    {
        for (int i = 0; i < 8 * segmentCount; i++)
        {
            store(filler, new OutgoingMessage().body(new UnsafeBuffer(new byte[3_900]), 0, 3_900));
            set.pass(SECOND_NS / 50);
        }
        set.pass(SECOND_NS / 2);
    }

    Subscriber expect(final Subscription subscription, final String... expected)
    {
        final Subscriber subscriber = client.addSubscriber(subscription.listener(this));
        bodies.clear();
        final long endNs = set.simulation.nowNs() + 20 * SECOND_NS;
        set.await(() -> poll(subscriber) && bodies.size() >= expected.length || set.simulation.nowNs() > endNs, "");
        assertEquals(List.of(expected), bodies, () -> errors + " " + set.replicas);
        return subscriber;
    }

    void expect(final String... expected)
    {
        expect(new Subscription().topic(TOPIC).queue(0).fromEarliest(), expected).close();
    }

    /** The reader skips the messages that no replica has, at which it would wait. */
    void expectAfterLost(final String... expected)
    {
        expect(new Subscription().topic(TOPIC).queue(0).fromEarliest().skipGaps(true), expected).close();
    }

    boolean poll(final Subscriber subscriber)
    {
        return subscriber.poll((record) ->
            bodies.add(record.buffer().getStringWithoutLengthAscii(record.bodyOffset(), record.bodyLength())), 16) >= 0;
    }

    @Override
    public TransactionDecision onPrepared(final long sequence, final long id)
    {
        transactionId = id;
        return TransactionDecision.UNKNOWN;
    }

    @Override
    public void onFailure(final long sequence, final ErrorCode code)
    {
        throw new AssertionError(code);
    }

    @Override
    public TransactionDecision onCheck(final TransactionInfo transaction, final RecordView message)
    {
        return TransactionDecision.UNKNOWN;
    }

    @Override
    public void onSentBack(final long sentPosition, final ErrorCode code)
    {
        status = code;
    }

    private Publisher newPublisher(final String topic)
    {
        return client.addIdempotentPublisher(topic, "", 0).ackHandler((sequence, count, code, queue, offset, at, n) ->
        {
            status = ErrorCode.of(code);
            position = at;
            dueTime = offset;
        });
    }

    private long store(final Publisher target, final OutgoingMessage message)
    {
        status = null;
        set.await(() -> target.poll() >= 0 && target.offer(message) > 0, "nothing is sent");
        set.await(() -> target.poll() >= 0 && null != status, "a send has no answer");
        assertEquals(ErrorCode.OK, status);
        return position;
    }
}
