package io.perigee.client.internal.subscribe;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeException;
import io.perigee.client.Processor;
import io.perigee.client.ProcessorListener;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Step;
import io.perigee.client.StepHandler;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.internal.StepSubscriber;
import io.perigee.client.internal.session.Deadline;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;

import java.time.Duration;
import java.util.Objects;

/**
 * The application's side of a processor: polls a subscriber with {@link StepCommits}, and gives each message the step.
 * The classic API uses the same parts as a {@link StepSubscriber}.
 */
public final class BrokerProcessor implements Processor, StepSubscriber
{
    private static final StepHandler NO_HANDLER = (input, step) -> {};

    private final ClientContext context;
    private final BrokerSubscriber subscriber;
    private final StepCommits commits;
    private final long commitIntervalNs;
    private final MessageHandler onMessage = this::onMessage;
    /** Null between polls. */
    private StepHandler handler;
    private long nextCommitNs;
    private PerigeeException lastRefusal;

    public BrokerProcessor(
        final ClientContext context, final Subscription subscription, final ProcessorListener listener)
    {
        if (subscription.isInLogOrder())
        {
            throw new PerigeeException(ErrorCode.CONFIGURATION_INVALID,
                "a processor keeps the order of each queue only: remove inLogOrder and from, or use addService");
        }
        if (!subscription.hasGroup())
        {
            throw new PerigeeException(ErrorCode.CONFIGURATION_INVALID, "a processor needs a group: call group(NAME)");
        }
        if (subscription.topics().stream().anyMatch((topic) -> topic.startOffset() >= 0 || topic.readsLastValues()))
        {
            throw new PerigeeException(ErrorCode.CONFIGURATION_INVALID,
                "a processor continues at the offsets of its group: remove fromOffset, fromLastValues and conflate");
        }
        final SubscriberSessions sessions = new SubscriberSessions(context, subscription, listener);
        this.context = context;
        this.subscriber = new BrokerSubscriber(context, subscription, sessions);
        this.commits = (StepCommits)sessions.commits;
        this.commitIntervalNs = context.get(ClientContext.COMMIT_INTERVAL);
        this.nextCommitNs = context.nanoClock().nanoTime();
    }

    @Override
    public PublishedTopic addTopic(final String name)
    {
        return commits.channel().addTopic(name);
    }

    @Override
    public int poll(final StepHandler stepHandler, final int limit)
    {
        if (null != handler)
        {
            throw new IllegalStateException("a step handler must not poll its processor");
        }

        final int count;
        handler = Objects.requireNonNull(stepHandler, "the handler is null");
        try
        {
            count = subscriber.poll(onMessage, isConnected() ? limit : 0);
        }
        finally
        {
            // The inputs before one that the handler has failed on are done.
            handler = null;
            commits.send();
        }
        commitPositions();
        throwRefusal();

        return count;
    }

    @Override
    public boolean isConnected()
    {
        return subscriber.isConnected() && null == commits.channel().unresolvedTopic();
    }

    @Override
    public boolean isClosed()
    {
        return subscriber.isClosed();
    }

    @Override
    public ErrorCode fault()
    {
        final PublishedTopic output = refusedOutput();
        return null != output ? output.fault() :
            null != commits.refusal() ? commits.refusal().code() : subscriber.fault();
    }

    @Override
    public String faultDetail()
    {
        final PublishedTopic output = refusedOutput();
        return null != output ? faultDetail(output) :
            null != commits.refusal() ? commits.refusal().getMessage() : subscriber.faultDetail();
    }

    @Override
    public String faultDetail(final PublishedTopic output)
    {
        return commits.channel().faultDetail(output);
    }

    @Override
    public BrokerInfo broker()
    {
        return subscriber.broker();
    }

    @Override
    public String topic(final int topicId)
    {
        return subscriber.topic(topicId);
    }

    @Override
    public int inFlight()
    {
        return commits.inFlight();
    }

    @Override
    public void awaitConnected(final Duration timeout)
    {
        final Deadline deadline = new Deadline(context, timeout);
        subscriber.awaitConnected(timeout);
        while (!isConnected())
        {
            deadline.check(fault(), faultDetail());
            deadline.idle(poll(NO_HANDLER, 0));
        }
    }

    @Override
    public boolean awaitStored(final Duration timeout)
    {
        final Deadline deadline = new Deadline(context, timeout);
        final long lossCount = commits.lossCount();
        while (!(commits.areStored() && subscriber.isConnected()) && !isClosed() && !deadline.isOver())
        {
            deadline.idle(poll(NO_HANDLER, 0));
        }
        return commits.areStored() && subscriber.isConnected() && lossCount == commits.lossCount();
    }

    @Override
    public void close()
    {
        subscriber.close();
    }

    @Override
    public Subscriber subscriber()
    {
        return subscriber;
    }

    @Override
    public Step beginInput()
    {
        if (commits.isFull())
        {
            commits.send();
        }
        return commits.isFull() ? null : commits.beginInput();
    }

    @Override
    public void endInput(final int topicId, final int queueId, final long firstOffset, final long nextOffset)
    {
        commits.endInput(topicId, queueId, firstOffset, nextOffset);
    }

    @Override
    public void sendStep()
    {
        commits.send();
    }

    private void onMessage(final RecordView input)
    {
        final int topicId = input.topicId();
        final int queueId = input.queueId();
        final long queueOffset = input.queueOffset();
        try
        {
            handler.onMessage(input, commits.beginInput());
        }
        catch (final Throwable failure)
        {
            commits.abortInput();
            throw failure;
        }
        commits.endInput(topicId, queueId, queueOffset, queueOffset + 1);
    }

    private void commitPositions()
    {
        final long nowNs = context.nanoClock().nanoTime();
        if (nowNs - nextCommitNs >= 0)
        {
            nextCommitNs = nowNs + commitIntervalNs;
            commits.commitPositions();
        }
    }

    /** A refusal that needs a change of the program or of the broker's setup must not look like an idle queue. */
    private void throwRefusal()
    {
        if (lastRefusal != commits.refusal())
        {
            lastRefusal = commits.refusal();
            if (null != lastRefusal && isLasting(lastRefusal.code()))
            {
                throw lastRefusal;
            }
        }
    }

    private static boolean isLasting(final ErrorCode code)
    {
        return switch (code)
        {
            case MESSAGE_TOO_LARGE, KEY_MISSING, VALUE_TOO_LARGE -> true;
            // A topic has changed under the step. The next session looks it up again.
            case TOPIC_NOT_FOUND, QUEUE_NOT_FOUND -> false;
            default -> PerigeeException.isFinal(code);
        };
    }

    private PublishedTopic refusedOutput()
    {
        final PublishedTopic output = commits.channel().unresolvedTopic();
        return null == output || ErrorCode.OK == output.fault() ? null : output;
    }
}
