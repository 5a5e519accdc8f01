package io.perigee.client.consumer;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.internal.classic.consumer.RunningConsumer;
import io.perigee.client.internal.classic.consumer.dispatch.CachedMessage;
import io.perigee.client.internal.classic.consumer.dispatch.MessageDispatcher;
import io.perigee.client.internal.classic.consumer.dispatch.QueueWindow;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;

import java.time.Duration;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertTrue;

class FailingDispatcherTest implements MessageDispatcher
{
    private boolean isFailing = true;

    @PerigeeSimulation(replicas = 1)
    void shouldCloseWhileACallHangsAndEveryCycleThrows(final SimulatedCluster cluster) throws Exception
    {
        final RunningConsumer consumer = new RunningConsumer(
            new DefaultMQPushConsumer("g").options(), this, PerigeeClient.connect(new ClientContext()));
        consumer.start();
        cluster.schedule(Duration.ofSeconds(5), () -> isFailing = false);

        consumer.close();

        assertTrue(isFailing);
    }

    @Override
    public void submit(final QueueWindow window, final List<CachedMessage> messages)
    {
    }

    @Override
    public boolean mayHoldQueues()
    {
        return true;
    }

    @Override
    public int doWork()
    {
        if (isFailing)
        {
            throw new IllegalStateException("as the test wants");
        }
        return 0;
    }
}
