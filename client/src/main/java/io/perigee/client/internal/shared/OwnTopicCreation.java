package io.perigee.client.internal.shared;

import io.perigee.client.Admin;
import io.perigee.client.AdminRequest;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Creates a topic that the client needs for itself, without waiting: with one queue if the client may change topics, or
 * else by the broker's automatic creation. It has a session only during an attempt. Belongs to one thread.
 */
public final class OwnTopicCreation implements AutoCloseable
{
    /** Longest attempt, and the shortest time from the start of one to the next. */
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

    private final String topic;
    private final Function<String, Admin> admins;
    private final NanoClock clock;
    /** Null between attempts. */
    private Admin admin;
    private AdminRequest request;
    private long nextNs;
    private ErrorCode refusal = ErrorCode.OK;

    /**
     * @param admins opens an admin for the broker of a name.
     */
    public OwnTopicCreation(final String topic, final Function<String, Admin> admins, final NanoClock clock)
    {
        this.topic = topic;
        this.admins = admins;
        this.clock = clock;
        this.nextNs = clock.nanoTime();
    }

    /**
     * Call in each cycle.
     *
     * @param lackingBroker name of the broker that does not have the topic; null if none is known to lack it.
     * @return true once when the topic has been created.
     */
    public boolean poll(final String lackingBroker)
    {
        if (null == admin)
        {
            if (null == lackingBroker)
            {
                refusal = ErrorCode.OK;
            }
            else if (clock.nanoTime() - nextNs >= 0)
            {
                nextNs = clock.nanoTime() + INTERVAL_NS;
                admin = admins.apply(lackingBroker);
                request = admin.requestOwnTopic(topic);
            }
            return false;
        }

        admin.poll();
        if (request.isDone())
        {
            return onAnswer(request.status());
        }
        if (clock.nanoTime() - nextNs >= 0)
        {
            close();
        }
        return false;
    }

    /** Whether the broker has refused the last attempt, and only an operator can change that. */
    public boolean isRefused()
    {
        return ErrorCode.OK != refusal;
    }

    /** The reason and the fix, while it {@link #isRefused()}. */
    public String explanation()
    {
        return "this client cannot create " + topic + " (" + refusal.label() + ", " + refusal.sentence() +
            "); run 'perigee topics create " + topic + " --queues 1' once";
    }

    @Override
    public void close()
    {
        if (null != admin)
        {
            admin.close();
            admin = null;
        }
    }

    private boolean onAnswer(final ErrorCode status)
    {
        close();
        final boolean exists = ErrorCode.OK == status || ErrorCode.TOPIC_EXISTS == status;
        refusal = !exists && status.kind().endsWait() ? status : ErrorCode.OK;
        return exists;
    }
}
