package io.perigee.client.internal.lowlatency.publish;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.BoundCalls;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.RequestProxy;
import io.perigee.client.internal.lowlatency.session.SoleBroker;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FeedReplyDecoder;
import io.perigee.protocol.FeedRequestEncoder;
import org.agrona.CloseHelper;
import org.agrona.collections.LongArrayQueue;
import org.agrona.concurrent.NanoClock;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Makes an idempotent publisher an instance of a feed. Its sends have these steps:
 * <ol>
 * <li>They are held until the broker has opened the feed in this session. The first opening is the start.</li>
 * <li>Each has its position as the producer sequence, and the answers move {@link #position()}.</li>
 * <li>The first refusal or the end of the session holds them again, and their answers are ignored. After a pause the
 *     feed is opened again, and all unanswered sends are repeated.</li>
 * <li>A refusal that waiting cannot end stops the feed.</li>
 * <li>After {@link #leave()} and the last answer, a request closes the feed. The end of the link could overtake a
 *     CloseSession, so that cannot say it.</li>
 * </ol>
 */
final class FeedSession
{
    private static final long NOT_STARTED = -1;
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Of the sends in flight. */
    private final LongArrayQueue positions = new LongArrayQueue();
    private final PublisherSessions sessions;
    private final Connection connection;
    private final InFlightSends inFlight;
    private final BoundCalls<String> opening;
    private final NanoClock clock;
    private final String name;
    private final String topic;
    private final long instanceId;
    /** Null if the broker is named, and after the start. */
    private SoleBroker soleBroker;
    /** Null unless the feed has stopped. */
    private PerigeeException failure;
    private long position = NOT_STARTED;
    private long retryNs;
    private int epoch;
    private boolean isOpen;
    private volatile boolean isLeaving;
    /** Whether the last request was the one that closes the feed. */
    private boolean isClosing;

    FeedSession(
        final ClientContext context,
        final String name,
        final String topic,
        final String brokerName,
        final PublisherSessions sessions)
    {
        this.name = name;
        this.topic = topic;
        this.sessions = sessions;
        connection = sessions.connection;
        inFlight = sessions.inFlight;
        opening = connection.calls().bind((_, answer) -> onReply(answer));
        clock = context.nanoClock();
        instanceId = context.random().nextLong(1, Long.MAX_VALUE);
        // At another broker the feed would start from the beginning.
        soleBroker = brokerName.isEmpty() ? new SoleBroker(context, List.of(topic)) : null;
        retryNs = clock.nanoTime();
        inFlight.holdAtRefusals();
    }

    long position()
    {
        return position;
    }

    boolean isOpen()
    {
        return isOpen;
    }

    /** Null unless the feed has stopped. */
    PerigeeException failure()
    {
        return failure;
    }

    /** No further message is offered. Any thread. */
    void leave()
    {
        isLeaving = true;
    }

    void onSent(final long sentPosition)
    {
        positions.addLong(sentPosition);
    }

    /** Called after the answers of a poll are read. Returns how much was done. */
    int poll(final long nowNs)
    {
        if (inFlight.takeFailure())
        {
            stop(ErrorCode.OUTCOME_UNKNOWN, "");
        }
        if (null != failure)
        {
            return 0;
        }

        confirm();
        if (isOpen && ErrorCode.OK != inFlight.hold())
        {
            isOpen = false;
            onRefusal(inFlight.hold(), unansweredSubject());
        }
        if (isClosing || null != failure || !opening.isEmpty())
        {
            return 0;
        }
        if (isOpen)
        {
            isClosing = isLeaving && 0 == inFlight.size() && request(true);
            return isClosing ? 1 : 0;
        }
        return nowNs - retryNs >= 0 && mayOpen() && request(false) ? 1 : 0;
    }

    void onSessionEnded(final ErrorCode code)
    {
        if (ErrorCode.MESSAGE_TOO_LARGE == code)
        {
            // The broker's limit was lowered after the offer.
            stop(code, unansweredSubject());
        }
        isOpen = false;
        retryNs = clock.nanoTime();
        if (connection.isClosed())
        {
            closeSoleBroker();
        }
    }

    private void confirm()
    {
        if (positions.size() > inFlight.size())
        {
            while (positions.size() > inFlight.size())
            {
                position = positions.pollLong();
            }
            if (isOpen)
            {
                connection.clearFault();
            }
        }
    }

    private boolean mayOpen()
    {
        if (!connection.session().isOpen() || sessions.sends.hasParts() || sessions.topics.hasUnanswered())
        {
            return false;
        }
        // The copies of the sends have the ids of their topics.
        final String changed = sessions.topics.takeChangedTopic();
        if (null != changed && inFlight.size() > 0)
        {
            stop(ErrorCode.TOPIC_NOT_FOUND, "'" + changed + "' was deleted while feed '" + name + "' sent to it");
            return false;
        }
        return null == soleBroker || isAtSoleBroker();
    }

    private boolean isAtSoleBroker()
    {
        final String broker = connection.broker().name();
        if (!soleBroker.poll() || !soleBroker.hasAllRoutes())
        {
            connection.fault(soleBroker.fault(), topic);
            return false;
        }
        if (soleBroker.hasOtherThan(broker))
        {
            stop(ErrorCode.FEED_BROKER_NOT_NAMED, "feed '" + name + "' for '" + topic + "'");
        }
        return null == failure;
    }

    private boolean request(final boolean closes)
    {
        final RequestProxy out = connection.calls().requests();
        return opening.add(name, out.write(out.frame(new FeedRequestEncoder()::wrapAndApplyHeader)
            .instanceId(instanceId).position(position).epoch(epoch).isClosing(closes ? 1 : 0)
            .feedName(out.namespace().qualify(name)).topicName(out.namespace().qualify(topic)).encodedLength()));
    }

    private void onReply(final Answer answer)
    {
        final FeedReplyDecoder reply = answer.as(new FeedReplyDecoder()::wrapAndApplyHeader);
        if (isClosing)
        {
            isOpen = false;
        }
        else if (ErrorCode.TOPIC_NOT_FOUND == answer.status())
        {
            pause(answer.status(), topic);
        }
        else if (ErrorCode.OK != answer.status())
        {
            // This start is stored, so its repetition must not fence a later instance.
            epoch = ErrorCode.SLAVE_NOT_AVAILABLE == answer.status() ? reply.epoch() : epoch;
            onRefusal(answer.status(), "feed '" + name + "'");
        }
        else
        {
            position = NOT_STARTED == position ? reply.position() : position;
            epoch = reply.epoch();
            isOpen = true;
            closeSoleBroker();
            sessions.sends.feedEpoch(epoch);
            inFlight.resume();
            if (0 == inFlight.size())
            {
                connection.clearFault();
            }
        }
    }

    private void onRefusal(final ErrorCode code, final String subject)
    {
        // The copy of a send keeps its topic id and its queue, so only the next instance can choose others.
        if (code.kind().stopsClient() || ErrorCode.TOPIC_NOT_FOUND == code || ErrorCode.QUEUE_NOT_FOUND == code)
        {
            stop(code, subject);
        }
        else if (ErrorCode.FEED_HELD != code)
        {
            pause(code, ErrorCode.ACCESS_DENIED == code ? subject + " needs the right write for its topic" : subject);
        }
    }

    private void pause(final ErrorCode code, final String detail)
    {
        connection.fault(code, detail);
        retryNs = clock.nanoTime() + PAUSE_NS;
    }

    private void stop(final ErrorCode code, final String detail)
    {
        isOpen = false;
        if (null == failure)
        {
            failure = new PerigeeException(code, detail);
            connection.fault(code, detail);
        }
    }

    private String unansweredSubject()
    {
        return "a message after position " + position + " of feed '" + name + "'";
    }

    private void closeSoleBroker()
    {
        CloseHelper.close(soleBroker);
        soleBroker = null;
    }
}
