package io.perigee.client.internal.lowlatency.processor;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.FailedInput;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeException;
import io.perigee.client.Processor;
import io.perigee.client.ProcessorListener;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Step;
import io.perigee.client.StepHandler;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.session.Deadline;
import io.perigee.client.internal.lowlatency.subscribe.QueueSubscriber;
import io.perigee.client.internal.lowlatency.subscribe.queue.StepInput;
import io.perigee.client.internal.shared.CompressedRecords;
import io.perigee.client.internal.shared.FaultReporter;
import io.perigee.client.internal.shared.StepSubscriber;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorKind;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The application's side of a processor: polls a subscriber with {@link StepCommits}, and gives each message the step.
 * The classic API uses the same parts as a {@link StepSubscriber}.
 */
public final class DefaultProcessor implements Processor, StepSubscriber
{
    private static final StepHandler NO_HANDLER = (input, step) -> {};

    private final ClientContext context;
    private final QueueSubscriber subscriber;
    private final StepCommits commits;
    private final ProcessorListener listener;
    private final boolean decompresses;
    private final long commitIntervalNs;
    private final MessageHandler onMessage = this::onMessage;
    /** Null between polls. */
    private StepHandler handler;
    private long nextCommitNs;
    /** The input that has ended this poll; null if none has. */
    private FailedInput failed;

    public DefaultProcessor(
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
        this.context = context;
        this.decompresses = subscription.decompressesOr(true);
        this.subscriber = new QueueSubscriber(context, subscription, (connection, membership, topics, pulls) ->
            new StepCommits(context, connection, membership, topics, pulls, listener));
        this.commits = (StepCommits)subscriber.commits();
        this.listener = listener;
        this.commitIntervalNs = context.get(ClientContext.COMMIT_INTERVAL);
        this.nextCommitNs = context.nanoClock().nanoTime();
        commits.failures().listener(this::onWaiting);
    }

    @Override
    public PublishedTopic addTopic(final String name)
    {
        return commits.channel().addTopic(name, null != handler);
    }

    @Override
    public int poll(final StepHandler stepHandler, final int limit)
    {
        final long outer = subscriber.guard().enter();
        try
        {
            if (null != handler)
            {
                throw subscriber.guard().misuse(outer, "a step handler must not poll its processor");
            }
            return isClosed() ? subscriber.poll(onMessage, 0) : pollOpen(stepHandler, limit);
        }
        finally
        {
            subscriber.guard().leave(outer);
        }
    }

    private int pollOpen(final StepHandler stepHandler, final int limit)
    {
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
            if (null != failed && (failed.attempts() > 1 || commits.isSlow()))
            {
                // After a first, quick failure an input stays where it is, and the next poll hands it out again.
                commits.retryInput(failed);
            }
            failed = null;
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
    public List<FailedInput> failedInputs()
    {
        return commits.failures().list();
    }

    @Override
    public boolean skip(final FailedInput input)
    {
        return subscriber.guard().run(() -> commits.failures().skip(input));
    }

    @Override
    public boolean deadLetter(final FailedInput input)
    {
        if (null != handler)
        {
            throw new IllegalStateException("a step handler must not call deadLetter: call it between two polls");
        }
        return subscriber.guard().run(() -> !isClosed() && commits.failures().deadLetter(input));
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
    public void listener(final Listener failureListener)
    {
        commits.failures().listener(failureListener);
    }

    @Override
    public boolean tryAdd(
        final int topicId,
        final int queueId,
        final long firstOffset,
        final long nextOffset,
        final Consumer<Step> outputs)
    {
        if (commits.isFull())
        {
            commits.send();
        }
        final Step step = commits.isFull() ? null : commits.beginInput(topicId, queueId, firstOffset, 0);
        if (null == step)
        {
            return false;
        }

        try
        {
            outputs.accept(step);
            commits.checkOutputs();
        }
        catch (final PerigeeException refusal)
        {
            commits.retryInput(commits.failInput(nextOffset, refusal));
            return false;
        }
        commits.endInput(nextOffset);
        return true;
    }

    @Override
    public ErrorCode routeFault()
    {
        return commits.channel().routeFault();
    }

    @Override
    public int maxLengthBytes()
    {
        return commits.channel().maxLengthBytes();
    }

    @Override
    public void sendStep()
    {
        commits.send();
    }

    @Override
    public int inputLimit(final int topicId, final int queueId)
    {
        final StepInput input = commits.input(topicId, queueId);
        if (null == input || !input.isSuspect(input.storedOffset()))
        {
            return Integer.MAX_VALUE;
        }
        return input.isStored() ? 1 : 0;
    }

    @Override
    public FailedInput failedInput(final int topicId, final int queueId)
    {
        final StepInput input = commits.input(topicId, queueId);
        return null == input ? null : commits.failures().of(input.queue());
    }

    private void onMessage(final RecordView input)
    {
        final long nextOffset = input.queueOffset() + 1;
        final Step step = commits.beginInput(input.topicId(), input.queueId(), input.queueOffset(), input.position());
        if (null == step)
        {
            return;
        }
        if (!commits.failures().isSkipped(input.position()))
        {
            callHandler(input, step, nextOffset);
            checkOutputs(nextOffset);
        }
        commits.endInput(nextOffset);
    }

    private void callHandler(final RecordView input, final Step step, final long nextOffset)
    {
        try
        {
            handler.onMessage(decompresses ? CompressedRecords.restore(input) : input, step);
        }
        catch (final Throwable thrown)
        {
            // The step itself throws at its limit. That is a refusal, which the check of the outputs reports.
            if (!step.isOverfull())
            {
                failed = commits.failInput(nextOffset, errorOf(thrown));
                throw thrown;
            }
        }
    }

    private void checkOutputs(final long nextOffset)
    {
        try
        {
            commits.checkOutputs();
        }
        catch (final RuntimeException ex)
        {
            final PerigeeException refusal = ex instanceof PerigeeException refused ?
                refused : new PerigeeException(ErrorCode.REQUEST_INVALID, ex.getMessage());
            failed = commits.failInput(nextOffset, refusal);
            listener.onRewind(failed.topic(), failed.queueId(), failed.queueOffset(), refusal.code());
            throw refusal == ex ? failed.error() : ex;
        }
    }

    private static PerigeeException errorOf(final Throwable thrown)
    {
        return thrown instanceof PerigeeException known && ErrorCode.MESSAGE_UNDECODABLE == known.code() ?
            known : new PerigeeException(ErrorCode.HANDLER_FAILED, thrown.toString(), thrown);
    }

    /** An input topic can have had the same fault, which would hide this one. */
    private void reportOutput(final PublishedTopic refused)
    {
        if (null != refused && subscriber.guard().reporter().isNew(refused.fault(), refused.name()))
        {
            subscriber.guard().reporter().log(refused.fault(), faultDetail(refused));
        }
    }

    private void onWaiting(final FailedInput input)
    {
        final FaultReporter reporter = subscriber.guard().reporter();
        final PerigeeException error = input.error();
        // The lasting fault with this code needs no further line, but each input does.
        reporter.isNew(error.code(), "");
        reporter.log(error.code(), error.getMessage());
    }

    private void commitPositions()
    {
        final long nowNs = context.nanoClock().nanoTime();
        if (nowNs - nextCommitNs >= 0)
        {
            nextCommitNs = nowNs + commitIntervalNs;
            commits.commitPositions();
            reportOutput(refusedOutput());
        }
    }

    /**
     * A refusal that needs a change of the program must not look like an idle queue. A denied output is thrown too, so
     * that the program can skip its input.
     */
    private void throwRefusal()
    {
        final PerigeeException refusal = commits.takeRefusal();
        if (null != refusal && (refusal.code().kind().stopsClient() || ErrorKind.DENIED == refusal.code().kind()))
        {
            throw refusal;
        }
    }

    private PublishedTopic refusedOutput()
    {
        final PublishedTopic output = commits.channel().unresolvedTopic();
        return null == output || ErrorCode.OK == output.fault() ? null : output;
    }
}
