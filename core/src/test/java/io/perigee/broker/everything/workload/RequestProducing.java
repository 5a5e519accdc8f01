package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sends;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.world.World;
import io.perigee.common.message.Message;
import io.perigee.protocol.ErrorCode;

import java.util.List;

/** Requests of the classic API, which a {@link Responder} at each broker echoes. */
final class RequestProducing extends Producing
{
    RequestProducing(final World world)
    {
        super(world, "questions");
        skipsGaps = true;
        world.operator.requireTopic(topic, 1);
        world.operator.requireTopic("%REPLY%", 1);
    }

    @Override
    public int trips()
    {
        return 2;
    }

    @Override
    void connect()
    {
        nameBrokers().forEach((broker) -> Requesting.echo(this, broker));
        super.connect();
    }

    @Override
    void sendAndWait()
    {
        final Sent sent = create();
        call(List.of(sent), () ->
        {
            final Message reply = producer.request(Messages.classic(sent), 300);
            checker.require(sent == checker.sends.identify(reply.getFlag(), reply.getBody()),
                Verdict.INVENTED, () -> "a wrong reply to " + sent);
            onAnswer(sent, ErrorCode.OK, Sends.NO_OFFSET);
        });
    }
}
