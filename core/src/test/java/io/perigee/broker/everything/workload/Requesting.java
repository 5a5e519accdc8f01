package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sends;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.world.World;
import io.perigee.client.AckHandler;
import io.perigee.client.ReplyHandler;
import io.perigee.client.Requester;
import io.perigee.client.Responder;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** A {@link Requester}, and a {@link Responder} that echoes each request. */
final class Requesting extends Sender implements ReplyHandler
{
    private final String broker;
    private final Map<Long, Sent> pending = new HashMap<>();
    private Requester requester;

    Requesting(final World world)
    {
        super(world, "requests");
        broker = world.any(world.cluster.brokers);
        skipsGaps = true;
        world.operator.requireTopic(topic, 1);
        world.operator.requireTopic("%REPLY%", 1);
    }

    @Override
    public void onReply(final long requestId, final RecordView reply)
    {
        final Sent sent = checker.sends.identify(reply);
        checker.require(sent == pending.remove(requestId), Verdict.INVENTED, () -> "a wrong reply: " + sent);
        onAnswer(sent, ErrorCode.OK, Sends.NO_OFFSET);
    }

    @Override
    public void onFailure(final long requestId, final ErrorCode code)
    {
        onAnswer(pending.remove(requestId), code, Sends.NO_OFFSET);
    }

    @Override
    public int trips()
    {
        return 2;
    }

    @Override
    void connect()
    {
        echo(this, broker);
        requester = process.connect().addRequester(topic, broker, Duration.ofMillis(500));
        process.poll(() -> requester.poll(this, 8));
    }

    /** Add a responder to the process of a sender. */
    static void echo(final Sender sender, final String broker)
    {
        final Responder responder =
            sender.process.connect().addResponder(new Subscription().broker(broker).topic(sender.topic).fromLatest());
        final AckHandler answers =
            (sequence, count, status, queueId, offset, position, length) -> sender.checker.require(
            ErrorCode.BROKER_DRAINED.status() != status, Verdict.REFUSED, () -> "a reply at a drained broker");
        sender.process.poll(() -> responder.poll((request) ->
        {
            responder.publisher().ackHandler(answers);
            responder.reply(request, Messages.outgoing(sender.checker.sends.identify(request)));
        }, 8));
    }

    @Override
    void send()
    {
        final Sent sent = create();
        final long requestId = requester.request(Messages.outgoing(sent));
        if (requestId > 0)
        {
            pending.put(requestId, sent);
            unanswered.add(sent);
        }
    }
}
