package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sends;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.world.World;
import io.perigee.client.ReplyHandler;
import io.perigee.client.Requester;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

import static java.util.concurrent.TimeUnit.SECONDS;

/** A {@link Requester} of the {@link Venue}, which gets two replies for each request. */
final class Quoting extends Sender implements ReplyHandler
{
    private final String broker;
    private final Map<Long, Sent> pending = new HashMap<>();
    private final Set<Long> acknowledged = new HashSet<>();
    private Requester requester;

    Quoting(final World world, final String broker)
    {
        super(world, Venue.REQUESTS);
        this.broker = broker;
        skipsGaps = true;
        world.operator.requireTopic(topic, 1);
        world.operator.requireTopic("%REPLY%", 1);
    }

    @Override
    public void onReply(final long requestId, final RecordView reply)
    {
        final Sent sent = checker.sends.identify(reply);
        checker.require(sent == pending.get(requestId), Verdict.INVENTED, () -> "a wrong reply: " + sent);
        final boolean isFirst = acknowledged.add(requestId);
        checker.require(isFirst != Requester.isLast(reply) || checker.log(broker).hasLostMessages(),
            Verdict.REORDERED, () -> "the replies to " + sent);
        if (Requester.isLast(reply))
        {
            onAnswer(pending.remove(requestId), ErrorCode.OK, Sends.NO_OFFSET);
        }
        else
        {
            // A service that is given up sends no further reply.
            final Requester own = requester;
            process.schedule(SECONDS.toNanos(1), () ->
            {
                if (own.abandon(requestId))
                {
                    onFailure(requestId, ErrorCode.NO_REPLY);
                }
            });
        }
    }

    @Override
    public void onFailure(final long requestId, final ErrorCode code)
    {
        final ErrorCode outcome = ErrorCode.REPLY_MISSED == code ? ErrorCode.NO_REPLY : code;
        onAnswer(pending.remove(requestId), outcome, Sends.NO_OFFSET);
    }

    /** The last reply waits for a timer, and for the grace time of an instance. */
    @Override
    public int trips()
    {
        return 0;
    }

    @Override
    void connect()
    {
        pending.clear();
        acknowledged.clear();
        requester = process.connect().addRequester(topic, broker, Duration.ofMillis(500));
        process.poll(() -> requester.poll(this, 8));
    }

    @Override
    void send()
    {
        // Short replies rarely fill a step.
        final Sent sent = create(Long.BYTES);
        final long requestId = requester.request(Messages.outgoing(sent));
        if (requestId > 0)
        {
            pending.put(requestId, sent);
            unanswered.add(sent);
        }
    }
}
