package io.perigee.faultlab.memory;

import io.perigee.client.Admin;
import io.perigee.client.AdminRequest;
import io.perigee.client.GroupAssignment;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.faultlab.experiment.Counts;
import io.perigee.faultlab.load.LoadClient;
import io.perigee.faultlab.load.LoadSetup;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.storage.StorageIo;
import io.perigee.protocol.ErrorCode;

import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * One life of a broker, with clients that send, read, commit and create topics at random. Agents are stepped one by one
 * in any order, as threads would run them.
 */
final class Workload
{
    /** A durable position that stands still is written within 250 ms, and in any case after 1 s. */
    private static final long MARKED_AFTER_NS = TimeUnit.MILLISECONDS.toNanos(1100);
    private static final int MEMBER_SEED = 1;
    private static final long[] PAUSES_NS =
    {
        TimeUnit.MILLISECONDS.toNanos(25), TimeUnit.MILLISECONDS.toNanos(70), TimeUnit.MILLISECONDS.toNanos(1200),
        TimeUnit.SECONDS.toNanos(11)
    };

    private final MemoryCluster cluster;
    private final Promises promises;
    private final RandomGenerator random;
    private final LoadClient load;
    private final Subscriber member;
    private final Admin admin;
    private final long[] committed = new long[LoadSetup.QUEUE_COUNT];
    private boolean isFlushing;
    private AdminRequest creation;
    private int created;
    private long markedPosition;
    private long lastRecordMark;

    /**
     * Start a broker.
     *
     * @param storage  to recover.
     * @param settings of the broker.
     * @param promises of the lives before; this one adds to them.
     * @param random   decides everything.
     * @param nowNs    that the broker's clock begins with.
     * @throws io.perigee.journal.storage.JournalException if the broker does not start.
     */
    Workload(
        final StorageIo storage,
        final MemorySettings settings,
        final Promises promises,
        final RandomGenerator random,
        final long nowNs)
    {
        this.promises = promises;
        this.random = random;
        cluster = new MemoryCluster(storage, settings, nowNs);
        load = new LoadClient(
            List.of(cluster.client()), settings.loadSetup(promises.history(), new Counts()), random);
        final Subscription subscription =
            new Subscription().topic(LoadSetup.TOPIC).group(Promises.GROUP).fromEarliest();
        // The same member in all lives: another one would have to wait for its queues.
        member = cluster.client().addSubscriber(subscription.assignment(new GroupAssignment(
            "one broker", subscription, GroupAssignment::averagely, new SplittableRandom(MEMBER_SEED))));
        admin = cluster.client().admin();
    }

    MemoryCluster cluster()
    {
        return cluster;
    }

    /** Wait for the clients to connect; false if the broker ends its process meanwhile. */
    boolean begin()
    {
        return cluster.await(() -> poll() >= 0 && load.isConnected() && member.isConnected());
    }

    /**
     * Do one random action, then step some agents.
     *
     * @return false if the broker has ended its process.
     */
    boolean step()
    {
        act();
        final int steps = random.nextInt(1, 24);
        for (int i = 0; i < steps && cluster.isAlive(); i++)
        {
            final long durable = cluster.broker().commitPosition();
            final long end = cluster.appendPosition();
            cluster.step(random.nextInt(cluster.broker().agentCount()));
            lastRecordMark = cluster.appendPosition() > end ? durable : lastRecordMark;
            poll();
        }

        return cluster.isAlive();
    }

    /** The log before this position was durable for so long that the durable mark on the disk covers it. */
    long markedPosition()
    {
        return markedPosition;
    }

    /**
     * The log before this position was durable when the last record was appended in a step; the record contains this
     * mark.
     */
    long lastRecordMark()
    {
        return lastRecordMark;
    }

    /** Let every agent finish its work, and take the answers. */
    void settle()
    {
        cluster.runUntilIdle();
        poll();
    }

    /** Take what the broker has written. */
    int poll()
    {
        int workCount = load.poll() + admin.poll() + member.poll(this::onMessage, 16);
        if (isFlushing && member.areCommitsStored())
        {
            isFlushing = false;
            promises.onCommitted(committed);
        }
        else if (isFlushing)
        {
            member.flushCommits();
        }
        if (null != creation && creation.isDone())
        {
            if (ErrorCode.OK == creation.status())
            {
                promises.onTopic(creation.topic());
            }
            creation = null;
            workCount++;
        }

        return workCount;
    }

    private void onMessage(final RecordView message)
    {
        if (random.nextBoolean())
        {
            committed[message.queueId()] = message.queueOffset() + 1;
            member.commit(message.topicId(), message.queueId(), message.queueOffset() + 1);
        }
    }

    private void act()
    {
        final int choice = random.nextInt(40);
        if (choice < 30)
        {
            int left = random.nextInt(1, 9);
            while (left > 0 && load.send())
            {
                left--;
            }
        }
        else if (choice < 34)
        {
            isFlushing = true;
        }
        else if (choice < 36)
        {
            settle();
        }
        else if (choice < 39)
        {
            pause(PAUSES_NS[0 == random.nextInt(6) ? 3 : random.nextInt(3)]);
        }
        else if (null == creation && created < MemorySettings.MAX_TOPICS)
        {
            creation = admin.requestCreateTopic("topic-" + created++, random.nextInt(1, 4));
        }
    }

    private void pause(final long durationNs)
    {
        final long durable = cluster.broker().commitPosition();
        cluster.pass(durationNs);
        poll();
        if (durationNs >= MARKED_AFTER_NS && cluster.isAlive())
        {
            markedPosition = durable;
        }
    }
}
