package io.perigee.classic;

import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.SendResult;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Offsets, and messages by their ids and keys.
 */
interface QueryBehaviour extends Behaviour
{
    @Test
    default void shouldAnswerWithTheOffsetsOfEachQueue() throws Exception
    {
        final Application app = app();
        for (int i = 0; i < app.queues.size(); i++)
        {
            final MessageQueue queue = app.queues.get(i);
            assertEquals(0, app.producer.maxOffset(queue));
            final long beforeMs = app.cluster.nowMs();
            app.send(queue, 1 + i);

            assertEquals(0, app.producer.minOffset(queue));
            assertEquals(1 + i, app.producer.maxOffset(queue));
            assertEquals(0, app.producer.searchOffset(queue, 0));
            assertEquals(1 + i, app.producer.searchOffset(queue, Long.MAX_VALUE));
            assertEquals(beforeMs, app.producer.earliestMsgStoreTime(queue), TimeUnit.MINUTES.toMillis(1));
        }
    }

    @Test
    default void shouldFindMessagesByIdAndKeyAlsoAfterARestart() throws Exception
    {
        final Application app = app();
        final Map<String, SendResult> sent = new TreeMap<>();
        for (final MessageQueue queue : List.of(app.firstQueue(), app.lastQueue()))
        {
            final Message message = app.newMessage();
            message.setKeys("order-1");
            sent.put(Inbox.text(message), app.producer.send(message, queue));
        }

        find(sent);
        app.cluster.restartBroker();
        find(sent);
    }

    @Test
    default void shouldViewABatchByEachOffsetIdOfItsResult() throws Exception
    {
        final Application app = app();
        final List<Message> batch = List.of(app.newMessage(), app.newMessage(), app.newMessage());

        final String[] ids = app.producer.send(batch).getOffsetMsgId().split(",");

        for (int i = 0; i < ids.length; i++)
        {
            assertArrayEquals(batch.get(i).getBody(), app.producer.viewMessage(app.topic, ids[i]).getBody());
        }
    }

    private void find(final Map<String, SendResult> sent) throws MQClientException
    {
        final Application app = app();
        // The key index follows the log a little later.
        app.cluster.await("the key is found", () -> List.copyOf(sent.keySet()).equals(
            app.producer.queryMessage(app.topic, "order-1", 10, 0, Long.MAX_VALUE).getMessageList().stream()
            .map(Inbox::text).sorted().toList()));
        for (final Map.Entry<String, SendResult> entry : sent.entrySet())
        {
            final SendResult result = entry.getValue();
            assertEquals(entry.getKey(), Inbox.text(app.producer.viewMessage(result.getOffsetMsgId())));
            assertEquals(entry.getKey(), Inbox.text(app.producer.viewMessage(app.topic, result.getOffsetMsgId())));
            assertEquals(entry.getKey(), Inbox.text(app.producer.viewMessage(app.topic, result.getMsgId())));
        }
    }
}
