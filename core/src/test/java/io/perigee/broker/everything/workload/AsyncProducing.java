package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;
import io.perigee.client.producer.SendCallback;
import io.perigee.client.producer.SendResult;

import java.util.List;

/** Sends with callbacks. */
class AsyncProducing extends Producing
{
    AsyncProducing(final World world, final String topic)
    {
        super(world, topic);
    }

    @Override
    void connect()
    {
        super.connect();
        if (random.nextBoolean())
        {
            call(List.of(), () -> producer.fetchPublishMessageQueues(topic));
        }
        burst();
    }

    @Override
    void send()
    {
        final Sent sent = create();
        final Callback callback = new Callback(this, List.of(sent));
        call(callback.messages, () -> send(sent, callback, random.nextLong(200, 2_000)));
    }

    void send(final Sent sent, final SendCallback callback, final long timeoutMs) throws Exception
    {
        producer.send(Messages.classic(sent), callback, timeoutMs);
    }

    private record Callback(Producing sender, List<Sent> messages) implements SendCallback
    {
        @Override
        public void onSuccess(final SendResult result)
        {
            sender.onResult(messages, result);
        }

        @Override
        public void onException(final Throwable failure)
        {
            sender.onFailure(messages, failure);
        }
    }
}
