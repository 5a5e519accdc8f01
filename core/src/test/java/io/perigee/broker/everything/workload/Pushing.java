package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.MessageSelector;
import io.perigee.common.message.MessageExt;

/** A {@link DefaultMQPushConsumer}. */
abstract class Pushing extends Workload
{
    private final String topic;
    private final MessageSelector selector;

    Pushing(final World world, final String topic, final MessageSelector selector)
    {
        super(world);
        this.topic = topic;
        this.selector = selector;
    }

    @Override
    void open()
    {
        final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(name);
        consumer.setConsumeMessageBatchMaxSize(random.nextInt(1, 4));
        consumer.setPullThresholdForQueue(random.nextBoolean() ? 1_000 : random.nextInt(1, 20));
        consumer.setAwaitTerminationMillisWhenShutdown(300);
        consumer.setSuspendCurrentQueueTimeMillis(20);
        configure(consumer);
        process.start(consumer, () ->
        {
            consumer.subscribe(topic, selector);
            consumer.start();
        }, consumer::shutdown);
    }

    /** Register the listener of a new process. */
    abstract void configure(DefaultMQPushConsumer consumer);

    Sent identify(final MessageExt message)
    {
        return checker.sends.identify(message.getFlag(), message.getBody());
    }
}
