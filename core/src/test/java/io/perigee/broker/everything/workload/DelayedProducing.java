package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;
import io.perigee.client.producer.SendResult;
import io.perigee.client.producer.SendStatus;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Sends delayed messages with the classic API, and recalls some. */
final class DelayedProducing extends Producing
{
    private final List<Map.Entry<Sent, String>> handles = new ArrayList<>();

    DelayedProducing(final World world)
    {
        super(world, World.ORDERS);
    }

    @Override
    void sendAndWait()
    {
        final Sent sent = create();
        sent.delayMs = drawDelayMs();
        call(List.of(sent), () ->
        {
            final SendResult result = producer.send(Messages.classic(sent));
            onResult(List.of(sent), result);
            if (SendStatus.SEND_OK == result.getSendStatus())
            {
                handles.add(Map.entry(sent, result.getRecallHandle()));
            }
        });
        if (!handles.isEmpty() && 0 == random.nextInt(5))
        {
            final Map.Entry<Sent, String> handle = world.any(handles);
            checker.sends.onRecallSent(handle.getKey());
            call(List.of(), () ->
            {
                producer.recallMessage(topic, handle.getValue());
                checker.sends.onRecalled(handle.getKey());
            });
        }
    }
}
