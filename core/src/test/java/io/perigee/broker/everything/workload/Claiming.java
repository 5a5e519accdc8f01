package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;
import io.perigee.client.MessageClaim;

import java.util.List;

/** Writes bodies without keys and properties into the transport's buffer. */
final class Claiming extends Publishing
{
    private final MessageClaim claim = new MessageClaim();

    Claiming(final World world)
    {
        super(world, World.ORDERS, false);
    }

    @Override
    boolean allowsLongMessages()
    {
        return false;
    }

    @Override
    void send()
    {
        final Sent sent = create();
        sent.key = "";
        sent.place = new Place(broker, topic, random.nextInt(World.QUEUES));
        if (publisher.tryClaim(sent.place.queueId(), sent.length, claim) > 0)
        {
            claim.userFlag(sent.id).tagHash(sent.tag().hashCode()).buffer().putBytes(claim.offset(), sent.body());
            onOffered(claim.commit(), List.of(sent));
        }
    }
}
