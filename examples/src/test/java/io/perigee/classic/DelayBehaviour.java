package io.perigee.classic;

import io.perigee.client.exception.MQBrokerException;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.SendResult;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;
import io.perigee.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Delayed messages and their recall. */
interface DelayBehaviour extends Behaviour
{
    @Test
    default void shouldDeliverEachKindOfDelayNotBeforeItsTime() throws Exception
    {
        final Application app = app();
        app.newConsumer("*").start();
        final long startMs = app.cluster.nowMs();
        final Map<String, Long> delaysMs = new HashMap<>();
        delaysMs.put(sendDelayed((message) -> message.setDelayTimeLevel(1)).getMsgId(), 10L);
        delaysMs.put(sendDelayed((message) -> message.setDelayTimeSec(1)).getMsgId(), 1_000L);
        delaysMs.put(sendDelayed((message) -> message.setDelayTimeMs(300)).getMsgId(), 300L);
        delaysMs.put(sendDelayed((message) -> message.setDeliverTimeMs(startMs + 600)).getMsgId(), 600L);
        delaysMs.put(sendDelayed((message) -> message.setDeliverTimeMs(1)).getMsgId(), 0L);

        while (!delaysMs.isEmpty())
        {
            final MessageExt message = app.inbox.next();
            assertTrue(app.cluster.nowMs() - startMs >= delaysMs.remove(message.getMsgId()), message::toString);
            assertEquals(List.of("tag", "key", "value", app.lastQueue().getQueueId(), 0, 0, 0L), List.of(
                message.getTags(), message.getKeys(), message.getUserProperty("name"), message.getQueueId(),
                message.getReconsumeTimes(), message.getDelayTimeLevel(), message.getDelayTimeMs()));
        }
    }

    @Test
    default void shouldRecallOnlyAMessageThatIsNotDue() throws Exception
    {
        final Application app = app();
        app.newConsumer("*").start();
        final DefaultMQProducer other = app.newProducer();
        other.start();
        other.fetchPublishMessageQueues(app.topic);
        final SendResult recalled = sendDelayed((message) -> message.setDelayTimeSec(3));
        final SendResult kept = sendDelayed((message) -> message.setDelayTimeSec(3));

        assertEquals(recalled.getMsgId(), other.recallMessage(app.topic, recalled.getRecallHandle()));
        assertEquals(recalled.getMsgId(), app.producer.recallMessage(app.topic, recalled.getRecallHandle()));

        assertEquals(kept.getMsgId(), app.inbox.next().getMsgId());
        assertEquals(1, app.producer.maxOffset(app.lastQueue()));
        assertEquals(ResponseCode.ILLEGAL_OPERATION, assertThrows(MQBrokerException.class,
            () -> app.producer.recallMessage(app.topic, kept.getRecallHandle())).getResponseCode());
    }

    @Test
    default void shouldDeliverOnceAcrossTheRestartOfABroker() throws Exception
    {
        final Application app = app();
        final List<String> bodies = new ArrayList<>();
        for (int i = 0; i < 20; i++)
        {
            final Message message = app.newMessage();
            message.setDelayTimeMs(100L * i);
            bodies.add(Inbox.text(message));
            sendDelayed(message, app.firstQueue());
        }

        app.cluster.restartBroker();
        app.newConsumer("*").start();

        app.inbox.expect(bodies);
        assertEquals(bodies.size(), app.producer.maxOffset(app.firstQueue()));
    }

    @Test
    default void shouldRefuseBadDelaysAndHandles() throws Exception
    {
        final Application app = app();
        final SendResult longest = sendDelayed((message) -> message.setDelayTimeMs(TimeUnit.DAYS.toMillis(40)));
        assertEquals(-1, longest.getQueueOffset());
        assertNull(app.producer.send(app.newMessage()).getRecallHandle());

        for (final Consumer<Message> tooLong : List.<Consumer<Message>>of(
            (message) -> message.setDelayTimeMs(TimeUnit.DAYS.toMillis(40) + 1),
            (message) -> message.setDelayTimeSec(Long.MAX_VALUE),
            (message) -> message.setDeliverTimeMs(Long.MAX_VALUE)))
        {
            assertTrue(assertThrows(MQBrokerException.class, () -> sendDelayed(tooLong))
                .getMessage().contains("more than 40 days"));
        }

        final Message inBatch = app.newMessage();
        inBatch.setDelayTimeLevel(2);
        assertThrows(MQClientException.class, () -> app.producer.send(List.of(app.newMessage(), inBatch)));
        for (final String handle : new String[]{null, "", "no handle", longest.getRecallHandle().substring(8)})
        {
            assertThrows(MQClientException.class, () -> app.producer.recallMessage(app.topic, handle));
        }
        assertThrows(MQClientException.class, () -> app.producer.recallMessage("other", longest.getRecallHandle()));
        app.producer.recallMessage(app.topic, longest.getRecallHandle());
    }

    private SendResult sendDelayed(final Consumer<Message> delay) throws Exception
    {
        final Message message = app().newMessage();
        message.setTags("tag");
        message.setKeys("key");
        message.putUserProperty("name", "value");
        delay.accept(message);
        return sendDelayed(message, app().lastQueue());
    }

    /** A broker that an earlier test has restarted may take some seconds until its log can have timers. */
    private SendResult sendDelayed(final Message message, final MessageQueue queue) throws Exception
    {
        final long deadlineMs = app().cluster.nowMs() + Application.TIMEOUT_MS;
        while (true)
        {
            try
            {
                return app().producer.send(message, queue);
            }
            catch (final MQBrokerException ex)
            {
                if (ResponseCode.VERSION_NOT_SUPPORTED != ex.getResponseCode() || app().cluster.nowMs() > deadlineMs)
                {
                    throw ex;
                }
                app().cluster.pause();
            }
        }
    }
}
