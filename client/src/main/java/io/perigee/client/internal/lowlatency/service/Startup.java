package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeException;
import io.perigee.client.QueueOffsets;
import io.perigee.client.Subscriber;
import io.perigee.client.TopicInfo;
import io.perigee.client.internal.lowlatency.admin.CallSession;
import io.perigee.client.internal.lowlatency.admin.QueueCalls;
import io.perigee.client.internal.lowlatency.admin.SetupNeeds;
import io.perigee.client.internal.lowlatency.admin.TopicCalls;
import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.PendingCall;
import io.perigee.client.internal.lowlatency.session.Result;
import io.perigee.client.internal.lowlatency.session.Retry;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ServiceNames;
import io.perigee.protocol.access.Right;
import org.agrona.CloseHelper;

import java.util.EnumSet;
import java.util.Set;
import java.util.function.Function;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** Finds the broker and an intact snapshot, and creates a {@link Replica} of it. Sets up a service that is new. */
final class Startup implements AutoCloseable
{
    private static final MessageHandler NO_HANDLER = (message) -> {};
    private static final long RETRY_NS = MILLISECONDS.toNanos(100);
    /** After a refusal that needs an operator. */
    private static final long REFUSED_RETRY_NS = MILLISECONDS.toNanos(1_000);
    /** A running instance replaces a snapshot that retention has removed, so a start queries again so often. */
    private static final int MAX_REMOVED_RETRIES = 20;
    /** After this time a topic of a new service counts as removed, and not as unknown to a NameServer. */
    private static final long MISSING_NS = MILLISECONDS.toNanos(3_000);
    private static final Set<ErrorCode> LOG_CHANGES = EnumSet.of(ErrorCode.BOOKMARK_LOST, ErrorCode.BOOKMARK_EXPIRED,
        ErrorCode.BOOKMARK_OF_OTHER_LOG, ErrorCode.PERIOD_INCOMPLETE, ErrorCode.TOPIC_DELETED);

    private final ServiceSetup setup;
    private final ServiceNames names;
    /** Null if a missing service is an error. */
    private final Function<String, ServicePublisher> founder;
    /** Queue offset of the oldest manifest to try; negative to try the newest first. */
    private final long oldestOffset;
    private Stage stage;
    private String broker;
    private Subscriber probe;
    private CallSession session;
    private PendingCall<Queues> query;
    private Queues queues;
    private ServicePublisher publisher;
    private SavedState initialState;
    /** Null unless a new service starts from last values. */
    private FirstValues values;
    private SnapshotPublisher writer;
    private SnapshotReader reader;
    /** Null unless the last reader was interrupted. */
    private SnapshotReader.Part part;
    private Replica replica;
    private long manifestOffset;
    private long retryNs;
    /** The last time at which the probe of a new service lacked no topic. */
    private long completeNs;
    private boolean hasLostTopics;
    private int damagedCount;
    private int removedRetries;
    /** Of the last query; null unless it was refused. */
    private PerigeeException refusal;

    private enum Stage
    {
        LOCATING, QUERYING, COLLECTING, FOUNDING, READING
    }

    private record Queues(QueueOffsets manifests, QueueOffsets progress)
    {
    }

    private Startup(
        final ServiceSetup setup,
        final String broker,
        final Function<String, ServicePublisher> founder,
        final long oldestOffset)
    {
        this.setup = setup;
        this.names = setup.names();
        this.broker = broker;
        this.founder = founder;
        this.oldestOffset = oldestOffset;
        retryNs = setup.context().nanoClock().nanoTime();
        enter(Stage.LOCATING);
    }

    /** @param publishers returns that of the instance, given the name of the broker. */
    static Startup first(final ServiceSetup setup, final Function<String, ServicePublisher> publishers)
    {
        return new Startup(setup, setup.inputs().broker(), publishers, -1);
    }

    /** For an instance whose service no longer has its initial state. */
    static Startup again(final ServiceSetup setup, final String broker)
    {
        return new Startup(setup, broker, null, -1);
    }

    static Startup oldest(final ServiceSetup setup, final long fromOffset)
    {
        return new Startup(setup, setup.inputs().broker(), null, fromOffset);
    }

    /** Call until there is a {@link #replica()}. */
    int poll(final long nowNs)
    {
        return switch (stage)
        {
            case LOCATING -> locate();
            case QUERYING -> query(nowNs);
            case COLLECTING, FOUNDING -> foundOrRepeat(nowNs);
            case READING -> read(nowNs);
        };
    }

    /** Null until it is loaded; the caller closes it. */
    Replica replica()
    {
        return replica;
    }

    long manifestOffset()
    {
        return manifestOffset;
    }

    int damagedCount()
    {
        return damagedCount;
    }

    ErrorCode fault()
    {
        return switch (stage)
        {
            case LOCATING, FOUNDING -> null == probe ? ErrorCode.OK : probe.fault();
            case COLLECTING -> values.subscriber().fault();
            case QUERYING -> null == session ? ErrorCode.OK :
                null == refusal || session.connection().isRefused() ? session.connection().fault() : refusal.code();
            case READING -> null == reader ? ErrorCode.OK : reader.fault();
        };
    }

    String faultDetail()
    {
        if (null != probe || Stage.COLLECTING == stage)
        {
            return (null == probe ? values.subscriber() : probe).faultDetail();
        }
        if (null != refusal && refusal.code() == fault())
        {
            return refusal.getMessage();
        }
        final String reason =
            null != reader ? reader.faultDetail() : null == session ? "" : session.connection().explanation();
        return "starting service '" + names.service() + "'" + (reason.isEmpty() ? "" : ": " + reason);
    }

    @Override
    public void close()
    {
        if (null != probe)
        {
            probe.closeNow();
        }
        if (null != session)
        {
            session.connection().close();
        }
        CloseHelper.closeAll(reader, values);
        probe = null;
        session = null;
        query = null;
        reader = null;
        writer = null;
    }

    private void enter(final Stage next)
    {
        close();
        stage = next;
        values = Stage.FOUNDING == next ? values : null;
        switch (next)
        {
            case LOCATING -> probe = setup.subscribe(setup.selection(broker).fromLatest());
            case QUERYING ->
                session = new CallSession(setup.context(), broker, Connection.MASTER, () -> {}, (ended) -> {});
            case COLLECTING -> values = new FirstValues(setup, broker);
            case FOUNDING -> probe = setup.subscribe(
                setup.firstInputs(broker, null == values ? setup.inputs().bookmark() : values.bookmark()));
            case READING ->
            {
                reader =
                    new SnapshotReader(setup, broker, manifestOffset, part, setup.context().nanoClock().nanoTime());
                part = null;
            }
        }
    }

    private int locate()
    {
        probe.poll(NO_HANDLER, 0);
        if (!probe.isConnected())
        {
            return 0;
        }
        broker = probe.broker().name();
        enter(Stage.QUERYING);
        return 1;
    }

    private int query(final long nowNs)
    {
        if (null == query && nowNs - retryNs >= 0)
        {
            query = session.connection().calls().start(this::describeQueues, Retry.NEVER, 0, 0);
        }
        final int workCount = session.poll(nowNs);
        if (null == query || !query.isDone())
        {
            return workCount;
        }

        final Result<Queues> result = query.result();
        query = null;
        refusal = result.isOk() ? null : result.failure();
        if (isRepeated(result.status()))
        {
            retryNs = nowNs + (result.status().kind().endsWait() ? REFUSED_RETRY_NS : RETRY_NS);
            enter(Stage.QUERYING);
            return 1;
        }

        queues = result.get();
        damagedCount = 0;
        if (null != founder && 0 == queues.manifests.maxOffset())
        {
            // The start of the inputs is chosen afterwards, so that it cannot expire during a slow save.
            initialState = null == initialState ? new StateMachine(setup).save() : initialState;
            publisher = founder.apply(broker);
            if (hasLostTopics)
            {
                publisher.refreshTopics();
            }
            completeNs = nowNs;
            enter(null == setup.valueSelection(broker) ? Stage.FOUNDING : Stage.COLLECTING);
        }
        else
        {
            initialState = null;
            choose(oldestOffset < 0 ?
                queues.manifests.maxOffset() - 1 : Math.max(oldestOffset, queues.manifests.minOffset()));
        }
        return 1;
    }

    private boolean isRepeated(final ErrorCode status)
    {
        final boolean isMissing = null == founder && ErrorCode.TOPIC_NOT_FOUND == status;
        return ErrorCode.OK != status && !isMissing && !status.kind().stopsClient();
    }

    private Call<Queues> describeQueues()
    {
        final SetupNeeds needs = new SetupNeeds();
        return topic(names.ticks(), 1, needs)
            .then((ticks) -> topic(names.snapshots(), 1, needs))
            .then((snapshots) -> topic(names.progress(), ServiceNames.PROGRESS_QUEUE_COUNT, needs))
            .then(needs::end)
            .then((topic) -> range(topic, ServiceNames.MANIFEST_QUEUE)
            .then((manifests) -> range(topic, ServiceNames.PROGRESS_QUEUE)
            .map((progress) -> new Queues(manifests, progress))));
    }

    /** The value is null if the topic is among the needs. */
    private Call<TopicInfo> topic(final String name, final int queueCount, final SetupNeeds needs)
    {
        final Call<TopicInfo> creation = needs.orRun(TopicCalls.create(name, queueCount, 0),
            "create " + name + " --queues " + queueCount).handle((created) ->
            ErrorCode.TOPIC_EXISTS == created.status() ? TopicCalls.describe(name) : Call.done(created.about(name)));

        return TopicCalls.describe(name).handle((known) ->
            null != founder && ErrorCode.TOPIC_NOT_FOUND == known.status() ?
            creation : needs.orNote(readOf(name, known)))
            .map((topic) -> null == topic ? null : withQueues(topic, queueCount, needs));
    }

    private TopicInfo withQueues(final TopicInfo topic, final int queueCount, final SetupNeeds needs)
    {
        final int usableCount = Math.min(topic.readQueueCount(), topic.writeQueueCount());
        if (usableCount < queueCount)
        {
            throw setup.failure(ErrorCode.QUEUE_NOT_FOUND, "needs " + queueCount + " queues in " + topic.name() +
                ", which has " + usableCount + "; run 'perigee topics alter " + topic.name() + " --queues " +
                queueCount + "'" + (needs.toString().isEmpty() ? "" : "; " + needs), null);
        }
        return topic;
    }

    private Call<QueueOffsets> range(final TopicInfo topic, final int queueId)
    {
        return QueueCalls.range(topic.name(), topic.topicId(), queueId).handle((range) -> readOf(topic.name(), range));
    }

    private <T> Call<T> readOf(final String topic, final Result<T> result)
    {
        return Call.done(result.ifDenied(session.connection().needs(Right.READ, topic)).about(topic));
    }

    /** No instance has applied the last values yet. If the log has changed, it is enough to read them again. */
    private int foundOrRepeat(final long nowNs)
    {
        try
        {
            return Stage.COLLECTING == stage ? collect(nowNs) : found(nowNs);
        }
        catch (final PerigeeException ex)
        {
            if (null == values || !LOG_CHANGES.contains(ex.code()))
            {
                throw ex;
            }

            return repeat(nowNs);
        }
    }

    private int repeat(final long nowNs)
    {
        retryNs = nowNs + RETRY_NS;
        enter(Stage.QUERYING);
        return 1;
    }

    private int collect(final long nowNs)
    {
        final int count = values.poll();
        if (null != values.bookmark())
        {
            completeNs = nowNs;
            enter(Stage.FOUNDING);
        }

        return count;
    }

    private int found(final long nowNs)
    {
        if (null == writer)
        {
            probe.poll(NO_HANDLER, 0);
            completeNs = ErrorCode.TOPIC_NOT_FOUND == probe.fault() ? completeNs : nowNs;
            if (nowNs - completeNs >= MISSING_NS)
            {
                // A restore, a crash or an operator has removed it since the query, which creates it again.
                hasLostTopics = true;
                enter(Stage.LOCATING);
                return 1;
            }
            if (null == ConfirmedTerm.of(probe) || !publisher.isReady())
            {
                return 0;
            }
            if (null != values && !values.fit(probe))
            {
                return repeat(nowNs);
            }
            writer = SnapshotPublisher.first(setup, publisher, probe, initialState, values);
        }

        final int workCount = writer.poll(nowNs);
        if (writer.isEnded())
        {
            retryNs = ErrorCode.OK == publisher.fault() ? nowNs : nowNs + RETRY_NS;
            enter(Stage.QUERYING);
        }
        return workCount;
    }

    private int read(final long nowNs)
    {
        final int workCount = reader.poll(nowNs);
        switch (reader.outcome())
        {
            case READING ->
            {
                return workCount;
            }
            case COMPLETE -> replica = new Replica(setup, broker, reader, queues.progress.maxOffset());
            case INTERRUPTED ->
            {
                part = reader.part();
                enter(Stage.QUERYING);
            }
            case DAMAGED, REMOVED ->
            {
                damagedCount += SnapshotReader.Outcome.DAMAGED == reader.outcome() ? 1 : 0;
                choose(manifestOffset + (oldestOffset < 0 ? -1 : 1));
            }
        }
        return 1;
    }

    private void choose(final long offset)
    {
        final long count = queues.manifests.maxOffset();
        if (offset >= queues.manifests.minOffset() && offset < count)
        {
            manifestOffset = offset;
            enter(Stage.READING);
        }
        else if (oldestOffset < 0 && 0 == damagedCount && removedRetries++ < MAX_REMOVED_RETRIES)
        {
            retryNs = setup.context().nanoClock().nanoTime() + RETRY_NS;
            enter(Stage.QUERYING);
        }
        else
        {
            throw setup.failure(ErrorCode.SNAPSHOT_MISSING, "has taken " + count + " at broker " + broker + ": " +
                damagedCount + " damaged, " + (count - damagedCount) + " removed by retention", null);
        }
    }
}
