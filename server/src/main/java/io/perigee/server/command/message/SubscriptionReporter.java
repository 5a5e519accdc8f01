package io.perigee.server.command.message;

import io.perigee.client.PerigeeException;
import io.perigee.client.SubscriptionListener;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.WaitingQueue;
import io.perigee.server.terminal.Failures;

import java.io.PrintStream;

/**
 * Reports changes of a subscriber's connection.
 */
public final class SubscriptionReporter implements SubscriptionListener
{
    private final PrintStream err;
    private final String prefix;
    private boolean wasConnected;
    /** Null unless the subscriber is that of a reader at this broker. */
    private TopicReader reader;
    private String broker;
    private boolean hasSkipped;
    private boolean isStale;
    private ErrorCode lastEnd = ErrorCode.OK;

    /**
     * @param prefix of each line.
     */
    public SubscriptionReporter(final PrintStream err, final String prefix)
    {
        this.err = err;
        this.prefix = prefix;
    }

    /** Pass the events of queues on to the reader of the subscriber. */
    public SubscriptionReporter of(final TopicReader topicReader, final String brokerName)
    {
        reader = topicReader;
        broker = brokerName;
        return this;
    }

    /** Whether the subscriber has left out damaged or removed messages. */
    public boolean hasSkipped()
    {
        return hasSkipped;
    }

    /** The command starts without this broker, so the subscriber counts as one that has lost its connection. */
    public void onSilentAtStart()
    {
        wasConnected = true;
        lastEnd = ErrorCode.BROKER_UNREACHABLE;
        report("not connected yet, connecting again");
    }

    @Override
    public void onConnected()
    {
        if (wasConnected)
        {
            report("connected again");
        }
        wasConnected = true;
        lastEnd = ErrorCode.OK;
    }

    /** Also called for each failed attempt to connect: reports only the first for each reason. */
    @Override
    public void onDisconnected(final ErrorCode code, final String explanation)
    {
        if (wasConnected && lastEnd != code)
        {
            lastEnd = code;
            report("connection lost, connecting again: " + describe(code, explanation));
        }
    }

    @Override
    public void onStale(final ErrorCode code, final String explanation)
    {
        if (wasConnected && ErrorCode.OK == lastEnd)
        {
            isStale = true;
            report("new messages may be missing: " + describe(code, explanation));
        }
    }

    @Override
    public void onCurrent()
    {
        if (isStale)
        {
            isStale = false;
            report("reading from a current replica again");
        }
    }

    @Override
    public void onSessionEndExplained(final ErrorCode code)
    {
        report("the broker closed the connection: " + code.label() + " " + code.sentence());
    }

    @Override
    public void onOffsetMoved(
        final String name, final int queueId, final long fromOffset, final long toOffset, final ErrorCode code)
    {
        hasSkipped |= ErrorCode.OFFSET_TOO_SMALL == code || ErrorCode.LOG_CHANGED == code;
        if (ErrorCode.OFFSET_TOO_SMALL != code)
        {
            onQueueEnded(name, queueId, code);
        }
        report(name + "/" + queueId + " continues at offset " + toOffset +
            (fromOffset < 0 ? "" : " instead of " + fromOffset) + ": " + code.label() + " " + code.sentence());
    }

    @Override
    public void onMessageDamaged(
        final String name, final int queueId, final long queueOffset, final long position, final String file)
    {
        hasSkipped = true;
        report(name + "/" + queueId + " skips offset " + queueOffset + ": " + ErrorCode.CORRUPT.label() +
            " the message is damaged at position " + position + " in " + file + "; restore that file from a backup");
    }

    @Override
    public void onQueueEnded(final String name, final int queueId, final ErrorCode code)
    {
        if (null != reader)
        {
            reader.onMoved(new TopicReader.Queue(broker, queueId));
        }
    }

    @Override
    public void onQueueRefused(final String name, final int queueId, final ErrorCode code, final String explanation)
    {
        if (null != reader && WaitingQueue.isReason(code))
        {
            reader.onWait(new TopicReader.Queue(broker, queueId));
        }
        // The poll throws these.
        if (ErrorCode.MESSAGE_TOO_LARGE != code && !Failures.isRefusal(code))
        {
            report(name + "/" + queueId + " is not read for now: " + code.label() + " " + code.sentence() +
                (explanation.isEmpty() ? "" : ": " + explanation));
        }
    }

    @Override
    public void onWatching(final String name, final String pattern)
    {
        report("watching '" + pattern + "'");
    }

    @Override
    public void onWatchRefused(final String name, final String pattern, final ErrorCode code, final String explanation)
    {
        report("not watching '" + pattern + "': " + code.label() + " " + code.sentence() + ": " + explanation);
    }

    /** An explanation can be as short as the name of a topic, so it follows the sentence of its code. */
    private static String describe(final ErrorCode code, final String explanation)
    {
        return code.label() + " " + new PerigeeException(code, explanation).getMessage();
    }

    private void report(final String text)
    {
        err.println(prefix + text);
    }
}
