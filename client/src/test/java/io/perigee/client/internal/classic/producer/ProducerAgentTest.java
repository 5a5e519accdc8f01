package io.perigee.client.internal.classic.producer;

import io.perigee.client.ScriptedNameServers;
import io.perigee.client.common.ClientErrorCode;
import io.perigee.client.exception.MQBrokerException;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.lowlatency.session.RouteQueries;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.SendResult;
import io.perigee.client.producer.SendStatus;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageDecoder;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.OffsetMessageId;
import io.perigee.remoting.exception.RemotingConnectException;
import io.perigee.remoting.exception.RemotingTimeoutException;
import io.perigee.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ProducerAgentTest
{
    private static final int ANY_QUEUE = -1;
    private static final long TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(3000);

    private final DefaultMQProducer settings = new DefaultMQProducer();
    private long nowNs;
    private final FakePublisher publisher = new FakePublisher();
    private final ScriptedNameServers servers = new ScriptedNameServers();
    private final ProducerAgent agent = new ProducerAgent((name) -> publisher, (listener) ->
        new RouteQueries(servers.context.nanoClock(() -> nowNs).conclude(), listener),
        new LatencyFaults(settings), () -> nowNs);
    private final SendOrigin producer = new SendOrigin(Long.MAX_VALUE);
    private final ProducerRoute route = new ProducerRoute("TopicTest");
    private final ProducerRoute otherRoute = new ProducerRoute("Other");

    @BeforeEach
    void before()
    {
        publisher.queueCounts.put("TopicTest", 4);
        publisher.queueCounts.put("Other", 4);
        agent.follow(route);
        agent.follow(otherRoute);
        awaitRoutes();
    }

    @Test
    void shouldOfferInTheSendersThreadAfterSendsThatWereHandedOver() throws Exception
    {
        final SendOperation handedOver = send(route, 1, 1);
        assertTrue(agent.isExpecting());
        final SendOperation offered = operation(route, new byte[10], 2, 1);
        agent.offer(offered);
        publisher.answer(1, 1, ErrorCode.OK, 17, 4096);
        assertFalse(handedOver.isDone());
        publisher.answer(0, 1, ErrorCode.OK, 5, 2048);

        assertEquals(new MessageQueue("TopicTest", FakePublisher.BROKER, 1), handedOver.get().getMessageQueue());
        assertEquals(5, handedOver.get().getQueueOffset());
        assertEquals(17, offered.get().getQueueOffset());
    }

    @Test
    void shouldReturnLocationOfMessage() throws Exception
    {
        final SendOperation send = send(route, 2, 1);
        agent.doWork();
        assertTrue(agent.isExpecting());
        publisher.answer(0, 1, ErrorCode.OK, 17, 4096);
        agent.doWork();

        final SendResult result = send.get();
        assertEquals(SendStatus.SEND_OK, result.getSendStatus());
        assertEquals(new MessageQueue("TopicTest", FakePublisher.BROKER, 2), result.getMessageQueue());
        assertEquals(17, result.getQueueOffset());
        assertEquals(send.message().msgId(), result.getMsgId());
        assertEquals(4096, MessageDecoder.decodeMessageId(result.getOffsetMsgId()).getOffset());
        assertEquals(OffsetMessageId.of(FakePublisher.BROKER, 0, 4096), result.getOffsetMsgId());
        assertFalse(agent.isExpecting());
    }

    @Test
    void shouldCompleteAllSendsOfAnAck() throws Exception
    {
        final SendOperation first = send(route, 1, 1);
        final SendOperation second = send(route, 1, 1);
        final SendOperation third = send(route, 1, 1);
        agent.doWork();
        publisher.answer(0, 3, ErrorCode.OK, 10, 1000);

        assertEquals(10, first.get().getQueueOffset());
        assertEquals(11, second.get().getQueueOffset());
        assertEquals(12, third.get().getQueueOffset());
        assertEquals(1400, MessageDecoder.decodeMessageId(third.get().getOffsetMsgId()).getOffset());
    }

    @Test
    void shouldRetryInAnotherQueue() throws Exception
    {
        final SendOperation send = send(route, ANY_QUEUE, 3);
        agent.doWork();
        publisher.answer(0, 1, ErrorCode.STORAGE_FULL, -1, -1);
        agent.doWork();
        publisher.answer(1, 1, ErrorCode.OK, 5, 0);

        assertEquals(5, send.get().getQueueOffset());
        assertNotEquals(publisher.taken.get(0).queueId(), publisher.taken.get(1).queueId());
    }

    @Test
    void shouldRetryWhenTheChosenQueueWasRemoved() throws Exception
    {
        final SendOperation send = send(route, ANY_QUEUE, 3);
        agent.doWork();
        publisher.answer(0, 1, ErrorCode.QUEUE_NOT_FOUND, -1, -1);
        agent.doWork();
        publisher.answer(1, 1, ErrorCode.OK, 5, 0);

        assertEquals(5, send.get().getQueueOffset());
    }

    @Test
    void shouldNotRetryWhatMayBeStored()
    {
        final SendOperation send = send(route, ANY_QUEUE, 3);
        agent.doWork();
        publisher.answer(0, 1, ErrorCode.OUTCOME_UNKNOWN, -1, -1);
        agent.doWork();

        assertTrue(assertInstanceOf(MQBrokerException.class, failure(send)).getErrorMessage().contains("PG-2008"));
        assertEquals(1, publisher.taken.size());
    }

    @Test
    void shouldGiveUpAfterTheLastTry()
    {
        final SendOperation send = send(route, ANY_QUEUE, 2);
        agent.doWork();
        publisher.answer(0, 1, ErrorCode.STORAGE_FULL, -1, -1);
        agent.doWork();
        publisher.answer(1, 1, ErrorCode.STORAGE_FULL, -1, -1);

        final MQBrokerException ex = assertInstanceOf(MQBrokerException.class, failure(send));
        assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, ex.getResponseCode());
        assertEquals(FakePublisher.BROKER, ex.getBrokerAddr());
        assertTrue(ex.getErrorMessage().contains("PG-3003"));
        assertEquals(2, publisher.taken.size());
    }

    @Test
    void shouldNotRetryPermanentErrors()
    {
        final SendOperation send = send(route, 9, 3);
        agent.doWork();

        assertEquals(ResponseCode.INVALID_PARAMETER,
            assertInstanceOf(MQBrokerException.class, failure(send)).getResponseCode());
    }

    @Test
    void shouldReportTooLongMessage() throws Exception
    {
        final SendOperation send = operation(route, new byte[4 * 1024 * 1024], 0, 3);
        agent.submit(send);
        agent.doWork();

        final MQClientException ex = assertInstanceOf(MQClientException.class, failure(send));
        assertEquals(ResponseCode.MESSAGE_ILLEGAL, ex.getResponseCode());
        assertTrue(ex.getErrorMessage().contains("4 MiB"));
        assertTrue(ex.getErrorMessage().contains("has " + send.message().lengthBytes() + " bytes; broker b0 takes"));
    }

    @Test
    void shouldFailSendThatWasNotTakenInTime()
    {
        publisher.isTakingNothing = true;
        publisher.connectionFault = ErrorCode.BROKER_UNREACHABLE;
        final SendOperation send = send(route, 0, 1);
        agent.doWork();
        assertFalse(send.isDone());
        nowNs += TIMEOUT_NS;
        agent.doWork();

        final MQClientException ex = assertInstanceOf(MQClientException.class, failure(send));
        assertEquals(ClientErrorCode.CONNECT_BROKER_EXCEPTION, ex.getResponseCode());
        assertInstanceOf(RemotingConnectException.class, ex.getCause());
        assertTrue(ex.getMessage().contains("Send [1] times, still failed, cost [3000]ms, Topic: TopicTest"));
    }

    @Test
    void shouldNameTheAddressOfABrokerThatIsStillAwaited()
    {
        publisher.isTakingNothing = true;
        publisher.explanation = "no answer at 10.0.0.1:9000";
        final SendOperation send = send(route, 0, 1);
        agent.doWork();
        nowNs += TIMEOUT_NS;
        agent.doWork();

        final String message = failure(send).getMessage();
        assertTrue(message.contains("10.0.0.1:9000. " + ErrorCode.BROKER_UNREACHABLE.hint()), message);
    }

    @Test
    void shouldReportMissingNameServer()
    {
        publisher.isTakingNothing = true;
        publisher.connectionFault = ErrorCode.NAMESERVER_UNREACHABLE;
        final SendOperation send = send(route, 0, 1);
        agent.doWork();
        nowNs += TIMEOUT_NS;
        agent.doWork();

        final MQClientException ex = assertInstanceOf(MQClientException.class, failure(send));
        assertEquals(ClientErrorCode.NO_NAME_SERVER_EXCEPTION, ex.getResponseCode());
        assertTrue(ex.getMessage().contains("PG-1001"));
    }

    @Test
    void shouldIgnoreLateAnswer()
    {
        final SendOperation send = send(route, 0, 3);
        agent.doWork();
        nowNs += TIMEOUT_NS;
        agent.doWork();

        assertInstanceOf(RemotingTimeoutException.class, failure(send));
        assertEquals(List.of(1L), publisher.givenUp);
        publisher.answer(0, 1, ErrorCode.OK, 1, 1);
        agent.doWork();
        assertEquals(1, publisher.taken.size());
        assertFalse(agent.isExpecting());
    }

    @Test
    void shouldExpireShortSendQueuedAfterLongOne()
    {
        publisher.isTakingNothing = true;
        final SendOperation patient = send(route, 0, 1);
        nowNs -= TIMEOUT_NS / 2;
        final SendOperation impatient = send(route, 0, 1);
        nowNs += TIMEOUT_NS;
        agent.doWork();

        assertTrue(impatient.isCompletedExceptionally());
        assertFalse(patient.isDone());
    }

    @Test
    void shouldExpireSendsSoonAfterAPauseOfTheProcessDuringATick()
    {
        publisher.isTakingNothing = true;
        send(route, 0, 1).whenEnded((result, failure) -> nowNs += TimeUnit.SECONDS.toNanos(2));
        nowNs += TIMEOUT_NS;
        agent.doWork();

        final SendOperation later = send(route, 0, 1);
        nowNs += TIMEOUT_NS;
        agent.doWork();

        assertTrue(later.isCompletedExceptionally());
    }

    @Test
    void shouldNotCheckWaitingSendsBeforeOneTimesOut()
    {
        publisher.isTakingNothing = true;
        final SendOperation send = send(route, 0, 1);
        agent.doWork();

        assertFalse(agent.router.brokerOf(send).listOf(send).isToBeReviewed(nowNs + TIMEOUT_NS - 1));
        assertTrue(agent.router.brokerOf(send).listOf(send).isToBeReviewed(nowNs + TIMEOUT_NS));
    }

    @Test
    void shouldFailSendsToMissingTopic()
    {
        publisher.queueCounts.remove("TopicTest");
        final SendOperation first = send(route, 0, 3);
        final SendOperation second = send(route, 0, 3);
        agent.doWork();
        assertFalse(first.isDone());
        publisher.faults.put("TopicTest", ErrorCode.TOPIC_NOT_FOUND);
        agent.doWork();

        final MQClientException ex = assertInstanceOf(MQClientException.class, failure(first));
        assertEquals(ClientErrorCode.NOT_FOUND_TOPIC_EXCEPTION, ex.getResponseCode());
        assertTrue(ex.getMessage().startsWith("No route info of this topic: TopicTest"));
        assertTrue(ex.getMessage().contains("Create the topic first"));
        assertTrue(second.isCompletedExceptionally());
    }

    @Test
    void shouldNotBlockOtherTopics()
    {
        publisher.stuckTopics.add("TopicTest");
        final SendOperation stuck = send(route, 0, 1);
        final SendOperation accepted = send(otherRoute, 0, 1);
        agent.doWork();
        publisher.answer(0, 1, ErrorCode.OK, 0, 0);

        assertTrue(accepted.isDone());
        assertFalse(stuck.isDone());
        publisher.stuckTopics.clear();
        agent.doWork();
        assertEquals(2, publisher.taken.size());
    }

    @Test
    void shouldOfferInTheOrderOfTheSends()
    {
        publisher.isTakingNothing = true;
        send(route, 3, 1);
        send(route, 1, 1);
        agent.doWork();
        publisher.isTakingNothing = false;
        send(route, 2, 1);
        agent.doWork();

        assertEquals(List.of(3, 1, 2), publisher.taken.stream().map(FakePublisher.Taken::queueId).toList());
    }

    @Test
    void shouldReturnQueuesOnceKnown() throws Exception
    {
        final ProducerRoute unknown = new ProducerRoute("Unknown");
        assertEquals(List.of(), unknown.queues());
        agent.submit(unknown);
        awaitRoutes();

        assertEquals(4, unknown.await(Destination.ALL, 0, true).list().size());
    }

    @Test
    void shouldFailAllSendsOnClose()
    {
        final SendOperation sent = send(route, 0, 1);
        agent.doWork();
        publisher.isTakingNothing = true;
        final SendOperation waiting = send(route, 0, 1);
        agent.doWork();
        final SendOperation queued = send(route, 0, 1);
        agent.onClose();

        assertInstanceOf(RemotingTimeoutException.class, failure(sent));
        assertInstanceOf(MQClientException.class, failure(waiting));
        assertInstanceOf(MQClientException.class, failure(queued));
        assertTrue(publisher.isClosed);
    }

    /** Ask a NameServer for each topic, and the broker for its queues. */
    private void awaitRoutes()
    {
        for (int i = 0; i < 10; i++)
        {
            agent.doWork();
        }
        nowNs += TimeUnit.MILLISECONDS.toNanos(10);
        agent.doWork();
    }

    private SendOperation send(final ProducerRoute topic, final int queueId, final int maxAttempts)
    {
        final SendOperation operation = operation(topic, new byte[10], queueId, maxAttempts);
        agent.submit(operation);
        return operation;
    }

    private SendOperation operation(
        final ProducerRoute topic, final byte[] body, final int queueId, final int maxAttempts)
    {
        try
        {
            final EncodedMessage message = EncodedMessage.of(new Message(topic.topic(), "TagA", body), settings);
            return new SendOperation(
                producer, topic, message, ANY_QUEUE == queueId ? null :
                new MessageQueue(topic.topic(), FakePublisher.BROKER, queueId), 0, maxAttempts, nowNs,
                nowNs + TIMEOUT_NS);
        }
        catch (final MQClientException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    private static Throwable failure(final SendOperation operation)
    {
        return assertThrows(CompletionException.class, operation::join).getCause();
    }
}
