package io.perigee.classic;

import io.perigee.client.PerigeeClient;
import io.perigee.client.ReplyHandler;
import io.perigee.client.Requester;
import io.perigee.client.TraceParent;
import io.perigee.client.common.ClientErrorCode;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.exception.RequestTimeoutException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.MessageQueueSelector;
import io.perigee.client.producer.RequestCallback;
import io.perigee.client.producer.SendCallback;
import io.perigee.client.utils.MessageUtil;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

import static io.perigee.classic.Application.TIMEOUT_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Requests and their replies.
 */
interface RequestBehaviour extends Behaviour
{
    @Test
    default void shouldReplyToEachFormOfRequest() throws Exception
    {
        final Application app = app();
        final MessageQueueSelector selector = (queues, message, arg) -> queues.get((Integer)arg);
        startResponder();
        // The responder learns of the reply topic at one broker after the other.
        for (final MessageQueue queue : app.queues)
        {
            assertEquals("re a", Inbox.text(app.producer.request(message("a"), queue, TIMEOUT_MS)));
        }
        final Message traced = message("b");
        traced.putUserProperty(TraceParent.PROPERTY, "parent");
        assertEquals("parent", app.producer.request(traced, TIMEOUT_MS).getProperty(TraceParent.PROPERTY));
        assertEquals("re c", Inbox.text(app.producer.request(message("c"), selector, 1, TIMEOUT_MS)));

        final Outcomes outcomes = new Outcomes();
        app.producer.request(message("d"), outcomes, TIMEOUT_MS);
        app.producer.request(message("e"), app.lastQueue(), outcomes, TIMEOUT_MS);
        app.producer.request(message("f"), selector, 2, outcomes, TIMEOUT_MS);
        assertEquals(List.of("re d", "re e", "re f"), outcomes.await(app, 3));
    }

    @Test
    default void shouldReplyToALowLatencyRequesterAtEachBroker() throws Exception
    {
        final Application app = app();
        startResponder();
        for (final String broker : app.cluster.topology().brokerNames())
        {
            final Outcomes outcomes = new Outcomes();
            try (PerigeeClient client =
                PerigeeClient.connect(app.cluster.newContext(Users.OWNER));
                Requester requester = client.addRequester(app.topic, broker, Duration.ofMillis(TIMEOUT_MS)))
            {
                requester.awaitConnected(Duration.ofMillis(TIMEOUT_MS));
                assertEquals(1, requester.request(1, new UnsafeBuffer(new byte[]{'a'}), 0, 1));
                app.cluster.await("the reply", () -> requester.poll(outcomes, 1) >= 0 && 0 == requester.pending());
            }
            assertEquals(List.of("re a"), outcomes.await(app, 1));
        }
    }

    @Test
    default void shouldGiveEachRequesterItsRepliesAcrossTheRestartOfABroker() throws Exception
    {
        final Application app = app();
        final DefaultMQProducer other = app.newProducer();
        other.setMaxMessageSize(1024); // so that it shares no connections
        other.start();
        final Outcomes own = new Outcomes();
        final Outcomes others = new Outcomes();
        for (int i = 10; i < 40; i++)
        {
            app.producer.request(message("own " + i), own, 3 * TIMEOUT_MS);
            other.request(message("other " + i), others, 3 * TIMEOUT_MS);
        }

        app.cluster.restartBroker();
        startResponder();

        assertEquals(IntStream.range(10, 40).mapToObj((i) -> "re own " + i).toList(), own.await(app, 30));
        assertEquals(IntStream.range(10, 40).mapToObj((i) -> "re other " + i).toList(), others.await(app, 30));
    }

    @Test
    default void shouldDropRepliesThatAreLateOrRepeated() throws Exception
    {
        final Application app = app();
        final Outcomes outcomes = new Outcomes();
        app.newConsumer("*").start();
        app.producer.request(message("first"), app.firstQueue(), outcomes, TIMEOUT_MS);
        final MessageExt first = app.inbox.next();

        final RequestTimeoutException timeout = assertThrows(RequestTimeoutException.class,
            () -> app.producer.request(message("late"), app.firstQueue(), 1_000));
        assertEquals(ClientErrorCode.REQUEST_TIMEOUT_EXCEPTION, timeout.getResponseCode());
        assertTrue(MQClientException.isTemporary(timeout));
        app.producer.send(reply(app.inbox.next()));
        app.producer.send(reply(first));
        app.producer.send(reply(first));
        app.producer.request(message("unanswered"), app.firstQueue(), outcomes, 1_000);

        assertEquals(List.of("RequestTimeoutException", "re first"), outcomes.await(app, 2));
    }

    @Test
    default void shouldBoundRequestsAndFailThemAtAShutdown() throws Exception
    {
        final Application app = app();
        final Outcomes outcomes = new Outcomes();
        final DefaultMQProducer producer = app.newProducer();
        producer.setBackPressureForAsyncSendNum(1);
        producer.start();
        producer.request(message("a"), outcomes, TIMEOUT_MS);
        producer.request(message("b"), outcomes, 100);
        producer.shutdown();

        assertEquals(List.of("MQClientException", "RemotingTooMuchRequestException"), outcomes.await(app, 2));
    }

    @Test
    default void shouldExplainRequestsAndRepliesThatCannotBeSent() throws Exception
    {
        final Application app = app();
        final String missing = assertThrows(MQClientException.class,
            () -> app.producer.request(new Message("test-missing", new byte[1]), TIMEOUT_MS)).getMessage();
        assertTrue(missing.contains("No route info of this topic: test-missing"), missing);
        assertThrows(MQClientException.class, () -> app.producer.request(message("a"), 0));
        assertThrows(MQClientException.class, () -> app.producer.request(
            message("a"), new MessageQueue(app.topic, app.firstQueue().getBrokerName(), 99), TIMEOUT_MS));
        assertEquals(ClientErrorCode.CREATE_REPLY_MESSAGE_EXCEPTION, assertThrows(MQClientException.class,
            () -> MessageUtil.createReplyMessage(message("a"), new byte[1])).getResponseCode());
    }

    private Message message(final String text)
    {
        return new Message(app().topic, text.getBytes(StandardCharsets.UTF_8));
    }

    private static Message reply(final MessageExt request) throws MQClientException
    {
        final Message reply =
            MessageUtil.createReplyMessage(request, ("re " + Inbox.text(request)).getBytes(StandardCharsets.UTF_8));
        reply.setTags("of the application");
        return reply;
    }

    /** It replies to every second queue without waiting. */
    private void startResponder() throws MQClientException
    {
        final DefaultMQProducer producer = app().as(Users.RESPONDER, app().newProducer());
        producer.start();
        final DefaultMQPushConsumer consumer = app().newConsumer("*");
        consumer.registerMessageListener((MessageListenerConcurrently)(requests, context) ->
        {
            try
            {
                if (0 == requests.get(0).getQueueId() % 2)
                {
                    producer.send(reply(requests.get(0)), (SendCallback)null);
                }
                else
                {
                    producer.send(reply(requests.get(0)));
                }
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            }
            catch (final Exception ex)
            {
                throw new AssertionError(ex);
            }
        });
        consumer.start();
    }

    /** The bodies of replies, and the classes of failures. */
    final class Outcomes implements RequestCallback, ReplyHandler
    {
        private final List<String> texts = new CopyOnWriteArrayList<>();

        @Override
        public void onSuccess(final Message reply)
        {
            texts.add(Inbox.text(reply));
        }

        @Override
        public void onException(final Throwable failure)
        {
            texts.add(failure.getClass().getSimpleName());
        }

        @Override
        public void onReply(final long requestId, final RecordView reply)
        {
            texts.add(reply.buffer().getStringWithoutLengthUtf8(reply.bodyOffset(), reply.bodyLength()));
        }

        @Override
        public void onFailure(final long requestId, final ErrorCode code)
        {
            texts.add(code.name());
        }

        List<String> await(final Application app, final int count)
        {
            app.cluster.await(count + " outcomes have come", () -> texts.size() >= count);
            return texts.stream().sorted().toList();
        }
    }
}
