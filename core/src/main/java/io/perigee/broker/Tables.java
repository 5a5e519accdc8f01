package io.perigee.broker;

import io.perigee.broker.access.PolicyTable;
import io.perigee.broker.append.ClockTable;
import io.perigee.broker.config.RowCost;
import io.perigee.broker.feed.FeedTable;
import io.perigee.broker.group.GroupTable;
import io.perigee.broker.lastvalue.LastValueKeys;
import io.perigee.broker.lastvalue.LastValueTable;
import io.perigee.broker.member.MembersTable;
import io.perigee.broker.metadata.Metadata;
import io.perigee.broker.metadata.RecordVersions;
import io.perigee.broker.placement.PlacementTable;
import io.perigee.broker.producer.ProducerTable;
import io.perigee.broker.retry.OldRetryTable;
import io.perigee.broker.timer.TimerTable;
import io.perigee.broker.topic.TopicTable;
import io.perigee.broker.transaction.TransactionTable;
import io.perigee.journal.queue.ConsumeQueueStore;
import io.perigee.protocol.access.SystemTopics;

/** One instance of each replicated table. */
final class Tables
{
    final ClockTable clock = new ClockTable();
    final MembersTable members = new MembersTable();
    final PolicyTable policy = new PolicyTable();
    final PlacementTable placements = new PlacementTable();
    final FeedTable feeds = new FeedTable();
    final ProducerTable producers;
    final TopicTable topics;
    final GroupTable groups;
    final OldRetryTable oldRetries;
    final TimerTable timers;
    final TransactionTable transactions;
    /** Only the sequencer's tables have keys in the place of values. */
    final LastValueKeys lastValues = new LastValueKeys();
    final Metadata all;

    /**
     * @param isServed true for the sequencer's tables, false for those of the next snapshot.
     */
    Tables(
        final ConsumeQueueStore consumeQueues,
        final RecordVersions versions,
        final int segmentLength,
        final double producersShare,
        final boolean isServed)
    {
        producers = new ProducerTable((int)(producersShare * ProducerTable.MAX_SENDS));
        topics = new TopicTable(consumeQueues, isServed);
        lastValues.feedsTopic((topicId) -> SystemTopics.FEEDS.equals(topics.nameOf(topicId)));
        groups = new GroupTable(topics);
        oldRetries = new OldRetryTable(topics);
        timers = new TimerTable(topics, segmentLength);
        transactions = new TransactionTable(topics);
        all = new Metadata(versions, clock, members, topics, groups, producers, oldRetries, timers, transactions,
            isServed ? lastValues : new LastValueTable(), policy, placements, feeds);
    }

    /** The rows that take heap, or will at their commit. The sequencer only. */
    long rowCount(final RowCost table)
    {
        return switch (table)
        {
            case TOPIC -> topics.count() + topics.created().count() + topics.deletedCount() +
                placements.store().committed().count();
            case QUEUE -> topics.queueCount() + topics.created().queueCount();
            case GROUP -> groups.count() + groups.created().count();
            case OFFSET -> Math.max(groups.offsetCount(), groups.startCount());
            case LAST_VALUE_BYTE -> lastValues.reservedBytes();
            case TRANSACTION -> transactions.count();
        };
    }

    /** Delayed messages and retries that wait for a topic. Any thread. */
    long waiting(final int topicId)
    {
        return oldRetries.count(topicId) + timers.count(topicId);
    }

    /** The same for all topics, without the recalled messages. */
    long waiting()
    {
        return oldRetries.count() + timers.count();
    }
}
