package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.common.compression.CompressionType;

/** Sends compressed bodies. */
final class CompressedProducing extends AsyncProducing
{
    CompressedProducing(final World world)
    {
        super(world, World.ORDERS);
    }

    @Override
    DefaultMQProducer newProducer()
    {
        final DefaultMQProducer created = super.newProducer();
        created.setCompressMsgBodyOverHowmuch(64);
        created.setCompressType(random.nextBoolean() ? CompressionType.LZ4 : CompressionType.ZLIB);
        return created;
    }

    @Override
    Sent create()
    {
        final Sent sent = super.create();
        sent.isCompressible = true;
        return sent;
    }
}
