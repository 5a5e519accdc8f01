package io.perigee.faultlab.limits;

import io.perigee.broker.producer.ProducerTable;
import io.perigee.client.Admin;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.TransactionDecision;
import io.perigee.client.TransactionHandler;
import io.perigee.client.TransactionInfo;
import io.perigee.client.TransactionPublisher;
import io.perigee.faultlab.load.DelayedLoad;
import io.perigee.faultlab.process.BrokerSettings;
import io.perigee.journal.record.RecordView;
import io.perigee.process.RunException;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.UserRules;
import io.perigee.settings.Setting;
import io.perigee.transport.Lane;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static io.perigee.broker.config.BrokerContext.MAX_FILTERS_LENGTH;
import static io.perigee.broker.config.BrokerContext.MAX_GROUPS;
import static io.perigee.broker.config.BrokerContext.MAX_LAST_VALUES_LENGTH;
import static io.perigee.broker.config.BrokerContext.MAX_OFFSETS;
import static io.perigee.broker.config.BrokerContext.MAX_QUEUES;
import static io.perigee.broker.config.BrokerContext.MAX_QUEUES_PER_TOPIC;
import static io.perigee.broker.config.BrokerContext.MAX_SESSIONS;
import static io.perigee.broker.config.BrokerContext.MAX_TOPICS;
import static io.perigee.broker.config.BrokerContext.MAX_TRANSACTIONS;

/**
 * Fills the tables of an empty broker to a share of their default limits, in the shapes that take the most memory:
 * long names, short values, and many producers with few sends. Topics and groups are named by their ids.
 */
final class FullTables
{
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final int PLAIN_TOPIC = 1;
    private static final int VALUES_TOPIC = 2;
    private static final int VALUE_LENGTH = 8;
    /** What a topic reserves besides its values, as in docs/last-value.md. */
    private static final int VALUE_OVERHEAD = 160;
    private static final int SPARE_VALUES = 1024;
    private static final int SENDS_OF_A_PRODUCER = 4;
    private static final int DELAYED_MESSAGES = 100_000;
    /** The part of the key index that is in memory. */
    private static final int INDEXED_KEYS = 2_800_000;
    private static final int KEYS_OF_A_MESSAGE = 128;
    private static final long REFUSAL_LIMIT_MS = 5_000;
    private static final Pattern FIX = Pattern.compile("(?i)\\b(raise|remove|use|choose)\\b");
    /** The least length that a filter counts with, in many short terms. */
    private static final String FILTER = "a=1 OR ".repeat(36) + "a=10";
    /** Of a user with a name of six characters and no rights, and of a policy without users. */
    private static final int USER_LENGTH = policy(2).encode().length - policy(1).encode().length;
    private static final int EMPTY_POLICY_LENGTH = policy(0).encode().length;

    private final double share;
    private final int producerCount;
    private long lastSendOffset;

    FullTables(final double share)
    {
        this.share = share;
        producerCount = (int)(share * ProducerTable.MAX_SENDS / SENDS_OF_A_PRODUCER);
    }

    BrokerSettings limit(final BrokerSettings settings)
    {
        List.of(MAX_TOPICS, MAX_QUEUES, MAX_QUEUES_PER_TOPIC, MAX_GROUPS, MAX_OFFSETS, MAX_LAST_VALUES_LENGTH,
            MAX_TRANSACTIONS, MAX_SESSIONS, MAX_FILTERS_LENGTH)
            .forEach((setting) -> settings.property(setting.toString(), limit(setting)));
        return settings;
    }

    /** Take a measurement while all sessions and SQL filters are in use, and one more of each is refused. */
    long withAllSessions(final PerigeeClient client, final LongSupplier measurement)
    {
        try (FullSessions sessions = new FullSessions(client))
        {
            final FrameClient reader = sessions.open(Lane.DELIVERY);
            final int filterCount = limit(MAX_FILTERS_LENGTH) / FILTER.length();
            IntStream.rangeClosed(1, filterCount).forEach((id) -> reader.addFilter(id, FILTER));
            reader.awaitAnswers();
            checkRefused(MAX_FILTERS_LENGTH, () -> reader.addFilter(filterCount + 1, FILTER), reader::awaitAnswers);

            IntStream.range(1, limit(MAX_SESSIONS)).forEach((i) -> sessions.open(Lane.DELIVERY));
            IntStream.range(0, limit(MAX_SESSIONS)).forEach((i) -> sessions.open(Lane.REQUEST));
            checkRefused(MAX_SESSIONS, () -> sessions.open(Lane.DELIVERY));
            checkRefused(MAX_SESSIONS, () -> sessions.open(Lane.REQUEST));
            return measurement.getAsLong();
        }
    }

    void fill(final PerigeeClient client)
    {
        try (Admin admin = client.admin().timeout(TIMEOUT))
        {
            admin.applyPolicy(policy(userCount()));
        }
        fillTopics(client);
        fillGroups(client);
        // A group gets half of the free places.
        for (int free = limit(MAX_TRANSACTIONS); free > 0; free /= 2)
        {
            prepare(client, name(free), free - free / 2);
        }
        final long dueMs = System.currentTimeMillis() + TimeUnit.DAYS.toMillis(1);
        DelayedLoad.send(client, name(PLAIN_TOPIC), (long)(share * DELAYED_MESSAGES), (number) -> dueMs + number);
        fillMessages(client);
    }

    /** Check that each table is still full: one more is refused, quickly and with its limit and the fix. */
    void check(final PerigeeClient client)
    {
        final String topic = name(PLAIN_TOPIC);
        try (FrameClient frames = new FrameClient(client))
        {
            checkRefused(MAX_GROUPS, () -> frames.join("more", 0), frames::awaitAnswers);
            checkRefused("--max-keys", () -> frames.send(VALUES_TOPIC, 0, 0, false, "more"), frames::awaitAnswers);
            frames.send(PLAIN_TOPIC, producerCount, SENDS_OF_A_PRODUCER, true, "");
            frames.awaitAnswers();
            checkEqual("the offset of a repeated send", lastSendOffset, frames.queueOffset);
        }
        try (Admin admin = client.admin().timeout(TIMEOUT))
        {
            final int queues = admin.describeTopic(topic).queueCount() + 1;
            checkRefused(MAX_TOPICS, () -> admin.createTopic("more", 1));
            checkRefused(MAX_QUEUES, () -> admin.alterTopic(topic, queues, queues, Admin.UNCHANGED));
            checkRefused(MAX_QUEUES_PER_TOPIC, () -> admin.createTopic("more", limit(MAX_QUEUES_PER_TOPIC) + 1));
            checkRefused(MAX_OFFSETS, () -> admin.resetOffsets(name(limit(MAX_GROUPS)), topic, 0));
            checkRefused(MAX_LAST_VALUES_LENGTH, () -> admin.keepLastValues(name(VALUES_TOPIC), keyCount() + 1, 0));
            checkRefused(Policy.MAX_LENGTH_BYTES, () -> admin.applyPolicy(policy(userCount() + 1)));
            checkEqual("the digest of the policy", policy(userCount()).digest(), admin.accessStatus().policyDigest());
            checkEqual("the number of delayed messages",
                (long)(share * DELAYED_MESSAGES), admin.describeReplica().storage().delayedMessages());
        }
        checkRefused(MAX_TRANSACTIONS, () -> prepare(client, "more", 1));
    }

    private void fillTopics(final PerigeeClient client)
    {
        final int topicCount = limit(MAX_TOPICS) - VALUES_TOPIC;
        final int queueCount = limit(MAX_QUEUES) - VALUES_TOPIC;
        try (FrameClient frames = new FrameClient(client); Admin admin = client.admin().timeout(TIMEOUT))
        {
            frames.createTopic(name(PLAIN_TOPIC), 1);
            frames.createTopic(name(VALUES_TOPIC), 1);
            for (int id = 1; id <= topicCount; id++)
            {
                frames.createTopic(name(VALUES_TOPIC + id), (queueCount + id - 1) / topicCount);
            }
            frames.awaitAnswers();
            admin.keepLastValues(name(VALUES_TOPIC), keyCount(), VALUE_LENGTH);
        }
    }

    /** The first groups read all topics, so that each offset has a lease and a start too. */
    private void fillGroups(final PerigeeClient client)
    {
        int groupId = 1;
        for (int free = limit(MAX_OFFSETS); free > 0; free -= limit(MAX_TOPICS))
        {
            fillOffsets(client, groupId++, Math.min(free, limit(MAX_TOPICS)));
        }
        try (FrameClient frames = new FrameClient(client))
        {
            IntStream.rangeClosed(groupId, limit(MAX_GROUPS)).forEach((id) -> frames.join(name(id), 0));
            frames.awaitAnswers();
        }
    }

    private static void fillOffsets(final PerigeeClient client, final int groupId, final int topicCount)
    {
        try (FrameClient frames = new FrameClient(client))
        {
            frames.join(name(groupId), 1);
            frames.awaitAnswers();
            IntStream.rangeClosed(1, topicCount).forEach((topicId) -> frames.startAndLease(groupId, topicId));
            frames.awaitAnswers();
            IntStream.rangeClosed(1, topicCount)
                .forEach((topicId) -> frames.commit(groupId, topicId, frames.generations.getLong(topicId)));
            frames.awaitAnswers();
        }
    }

    private void fillMessages(final PerigeeClient client)
    {
        final String keys =
            IntStream.range(0, KEYS_OF_A_MESSAGE).mapToObj(Integer::toString).collect(Collectors.joining(" "));
        final int keyCount = keyCount();
        try (FrameClient frames = new FrameClient(client))
        {
            for (int i = 0; i < producerCount * SENDS_OF_A_PRODUCER; i++)
            {
                frames.send(i < keyCount ? VALUES_TOPIC : PLAIN_TOPIC, 1 + i / SENDS_OF_A_PRODUCER,
                    1 + i % SENDS_OF_A_PRODUCER, false, i < keyCount ? Integer.toString(i) : "");
            }
            frames.awaitAnswers();
            lastSendOffset = frames.queueOffset;

            for (int i = 0; i < share * INDEXED_KEYS / KEYS_OF_A_MESSAGE; i++)
            {
                frames.send(PLAIN_TOPIC, 0, 0, false, keys);
            }
            frames.awaitAnswers();
        }
    }

    private static void prepare(final PerigeeClient client, final String group, final int count)
    {
        final OutgoingMessage message = new OutgoingMessage().body(new UnsafeBuffer(new byte[1]), 0, 1);
        final Undecided handler = new Undecided();
        try (TransactionPublisher publisher = client.addTransactionPublisher(name(PLAIN_TOPIC), "", group, handler))
        {
            publisher.awaitConnected(TIMEOUT);
            final long endNs = System.nanoTime() + TIMEOUT.toNanos();
            int sent = 0;
            while (handler.preparedCount < count && null == handler.failure && System.nanoTime() - endNs < 0)
            {
                if (sent < count && publisher.prepare(message) > 0)
                {
                    sent++;
                }
                else if (0 == publisher.poll())
                {
                    Thread.yield();
                }
            }
        }
        if (handler.preparedCount < count)
        {
            throw new RunException("a half message was not stored: " +
                (null == handler.failure ? "no answer" : FrameClient.describe(handler.failure)));
        }
    }

    private static void checkRefused(final Object limit, final Runnable... steps)
    {
        final long startNs = System.nanoTime();
        String outcome = "it was accepted";
        try
        {
            List.of(steps).forEach(Runnable::run);
        }
        catch (final PerigeeException refusal)
        {
            outcome = refusal.getMessage() + ". " + refusal.code().hint();
        }
        catch (final RunException | IllegalArgumentException refusal)
        {
            outcome = refusal.getMessage();
        }

        final long durationMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
        if (!outcome.contains(limit.toString()) || !FIX.matcher(outcome).find() || durationMs > REFUSAL_LIMIT_MS)
        {
            throw new RunException("one more than " + limit + ", after " + durationMs + " ms: " + outcome);
        }
    }

    private static void checkEqual(final String subject, final long expected, final long actual)
    {
        if (expected != actual)
        {
            throw new RunException(subject + " is " + actual + " instead of " + expected);
        }
    }

    private static int userCount()
    {
        return (Policy.MAX_LENGTH_BYTES - EMPTY_POLICY_LENGTH) / USER_LENGTH;
    }

    private static Policy policy(final int userCount)
    {
        final UserRules none = new UserRules(List.of(), List.of(), List.of(), List.of(), false, Quotas.NONE);
        return new Policy(IntStream.range(0, userCount).boxed()
            .collect(Collectors.toMap((i) -> "u" + (10_000 + i), (i) -> none)), Quotas.NONE, Set.of());
    }

    private int keyCount()
    {
        return limit(MAX_LAST_VALUES_LENGTH) / (VALUE_LENGTH + VALUE_OVERHEAD) - SPARE_VALUES;
    }

    private int limit(final Setting<Integer> setting)
    {
        return (int)(share * setting.parse(setting.defaultText()));
    }

    private static String name(final int id)
    {
        return "n".repeat(110) + id;
    }

    /** Leaves every transaction open. */
    private static final class Undecided implements TransactionHandler
    {
        private int preparedCount;
        private ErrorCode failure;

        @Override
        public TransactionDecision onPrepared(final long sequence, final long id)
        {
            preparedCount++;
            return TransactionDecision.UNKNOWN;
        }

        @Override
        public void onFailure(final long sequence, final ErrorCode code)
        {
            failure = code;
        }

        @Override
        public TransactionDecision onCheck(final TransactionInfo transaction, final RecordView message)
        {
            return TransactionDecision.UNKNOWN;
        }
    }
}
